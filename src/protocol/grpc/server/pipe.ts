import { Duplex } from 'node:stream';
import { Timer } from '../../../base/index.ts';
import type { Transport } from '../transport.ts';

/** Creates an in-memory connection: data written to one end is read from the other. Closing either end closes both. */
export function openPipe(): { readonly near: Transport; readonly far: Transport } {
  const near = new PipeEnd();
  const far = new PipeEnd();
  near.join(far);
  far.join(near);
  return { near, far };
}

class PipeEnd extends Duplex implements Transport {
  bytesRead = 0;
  #other: PipeEnd | undefined;
  /**
   * The callback of a write that the other end of the pipe is waiting to complete. It is called when this end is read.
   */
  #waiting: (() => void) | undefined;
  #holdsProcess: Timer | undefined;

  constructor() {
    // As with sockets, the end of one direction also ends the other.
    super({ allowHalfOpen: false });
  }

  join(other: PipeEnd): void {
    this.#other = other;
  }

  /** Unlike a socket, an in-memory pipe does not keep the process alive, so a timer does that instead. */
  ref(): void {
    if (!this.destroyed) this.#holdsProcess ??= new Timer(Number.POSITIVE_INFINITY, () => undefined);
  }

  unref(): void {
    this.#holdsProcess?.cancel();
    this.#holdsProcess = undefined;
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    const other = this.#other;
    if (other === undefined || other.destroyed) return done();
    // The writer may reuse its buffer after the write, so pass on a copy.
    if (other.#deliver(Buffer.from(chunk))) done();
    else other.#waiting = done;
  }

  override _final(done: () => void): void {
    this.#other?.push(null);
    done();
  }

  override _read(): void {
    const done = this.#waiting;
    this.#waiting = undefined;
    done?.();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.unref();
    this._read();
    const other = this.#other;
    // After a normal close, the other end may still have data to read, so leave it open. After any other close, destroy
    // the other end too, asynchronously as a socket would.
    if (other !== undefined && !this.writableFinished) setImmediate(() => other.destroy());
    done(error);
  }

  /** Returns false if the reader's buffer is full. */
  #deliver(chunk: Buffer): boolean {
    this.bytesRead += chunk.byteLength;
    return this.push(chunk);
  }
}
