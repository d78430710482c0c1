import { GrpcError, StatusCode } from '../../protocol/grpc/index.ts';
import type { DuplexStream } from '../stream-source.ts';

interface Owner<Req, Res> {
  send(from: Substream<Req, Res>, request: Req): void;
  remove(substream: Substream<Req, Res>): void;
}

/** The part of a shared stream that belongs to one watch or lease. It has a single reader. */
export class Substream<Req, Res> implements DuplexStream<Req, Res> {
  /** The size of the responses that have not been read. */
  queuedBytes = 0;
  readonly #owner: Owner<Req, Res>;
  readonly #signal: AbortSignal | undefined;
  #queue: { readonly response: Res; readonly bytes: number }[] = [];
  #end: { readonly error: GrpcError | undefined } | undefined;
  #wake: (() => void) | undefined;

  constructor(owner: Owner<Req, Res>, signal: AbortSignal | undefined) {
    this.#owner = owner;
    this.#signal = signal;
    signal?.addEventListener('abort', this.cancel);
  }

  get hasEnded(): boolean {
    return this.#end !== undefined;
  }

  async write(request: Req): Promise<void> {
    if (!this.hasEnded) this.#owner.send(this, request);
  }

  readonly cancel = (): void => {
    this.#queue = [];
    if (!this.hasEnded) this.end(new GrpcError(StatusCode.Canceled, 'context canceled'));
  };

  push(response: Res, bytes = 0): void {
    if (this.hasEnded) return;
    this.#queue.push({ response, bytes });
    this.queuedBytes += bytes;
    this.#wake?.();
  }

  /** The reader gets the queued responses, then the end or the error. */
  end(error?: GrpcError): void {
    if (this.hasEnded) return;
    this.#end = { error };
    this.#signal?.removeEventListener('abort', this.cancel);
    this.#owner.remove(this);
    this.#wake?.();
  }

  [Symbol.asyncIterator](): AsyncIterator<Res, undefined> {
    return { next: () => this.#next() };
  }

  async #next(): Promise<IteratorResult<Res, undefined>> {
    while (this.#queue.length === 0 && !this.hasEnded) await new Promise<void>((resolve) => (this.#wake = resolve));
    const first = this.#queue.shift();
    if (first !== undefined) {
      this.queuedBytes -= first.bytes;
      return { done: false, value: first.response };
    }
    if (this.#end?.error !== undefined) throw this.#end.error;
    return { done: true, value: undefined };
  }
}
