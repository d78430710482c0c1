import type { Warning } from '../../base/index.ts';
import type { Backlog } from '../../operations/backlog/backlog.ts';
import type { PendingOutput } from './io.ts';

/** The queue lets other work run after it has written this much without waiting. */
const BURST_BYTES = 256 * 1024;

/** A pipe, a socket or a terminal. Both methods may write fewer bytes than they get, and return their number. */
export interface Sink {
  /** The size up to which the system does not mix a write with the writes of another process. */
  readonly atomicBytes: number;
  /** Returns 0 if the write would have to wait. */
  tryWrite(bytes: Uint8Array): number;
  write(bytes: Uint8Array): Promise<number>;
}

/**
 * Writes in order, and never blocks. Output that the reader does not take at once waits in a backlog. Another process may
 * write to the same pipe, so a chunk that could be written atomically is never torn by joining it with other chunks.
 */
export class OutputQueue implements PendingOutput {
  isAwaited = false;
  readonly #sink: Sink;
  readonly #backlog: Backlog;
  readonly #onFailure: (error: unknown) => void;
  /** The rest of the write that is under way. */
  #current: Uint8Array = new Uint8Array();
  #progressAtMs = 0;
  readonly #waiters = new Set<() => void>();

  /** @param onFailure called if a write fails after `write` has returned. The waiting output is then discarded. */
  constructor(sink: Sink, backlog: Backlog, onFailure: (error: unknown) => void) {
    this.#sink = sink;
    this.#backlog = backlog;
    this.#onFailure = onFailure;
  }

  get bytes(): number {
    return this.#current.length + this.#backlog.bytes;
  }

  get isFull(): boolean {
    return this.#backlog.isFull;
  }

  get warning(): Warning {
    return this.#backlog.space.warning;
  }

  /** Copies what it cannot write at once, so the caller may reuse the bytes. @throws the errors of `Sink.tryWrite` */
  write(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    if (this.bytes > 0) return this.#backlog.push(Buffer.from(bytes));
    const written = this.#sink.tryWrite(bytes);
    if (written === bytes.length) return;
    this.#current = Buffer.from(bytes.subarray(written));
    this.#progressAtMs = performance.now();
    void this.#drain();
  }

  progress(): Promise<void> {
    return new Promise((resolve) => this.#waiters.add(resolve));
  }

  /** Waits until all output is written, but only while the reader takes some output within each `patienceMs`. */
  async drained(patienceMs = Infinity): Promise<void> {
    while (this.bytes > 0) {
      const leftMs = this.#progressAtMs + patienceMs - performance.now();
      if (leftMs <= 0) return;
      const timer = Number.isFinite(leftMs) ? setTimeout(() => this.#wake(), leftMs) : undefined;
      await this.progress();
      clearTimeout(timer);
    }
  }

  /** Gives the reader its full time again. While this process was computing, no progress could be seen. */
  renewPatience(): void {
    this.#progressAtMs = performance.now();
  }

  async #drain(): Promise<void> {
    try {
      while (this.#current.length > 0) {
        let written = await this.#sink.write(this.#current);
        for (let burst = 0; written > 0; burst += written) {
          this.#advance(written);
          written = this.#current.length > 0 && burst < BURST_BYTES ? this.#sink.tryWrite(this.#current) : 0;
        }
        this.#progressAtMs = performance.now();
        this.#wake();
      }
    } catch (error) {
      this.#current = new Uint8Array();
      this.#backlog.clear();
      this.#onFailure(error);
      this.#wake();
    }
  }

  #advance(written: number): void {
    const rest = this.#current.subarray(written);
    this.#current = rest.length > 0 ? rest : this.#backlog.shiftJoined(this.#sink.atomicBytes);
  }

  #wake(): void {
    for (const waiter of this.#waiters) waiter();
    this.#waiters.clear();
  }
}
