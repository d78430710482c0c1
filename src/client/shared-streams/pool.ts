import type { CallBounds } from '../api.ts';
import type { Caller } from '../caller.ts';
import type { Node } from '../endpoints/node.ts';
import { boundsError } from '../pause.ts';
import type { DuplexStream } from '../stream-source.ts';
import type { SharedStream } from './shared-stream.ts';

const MAX_OLD_STREAMS = 4;

/**
 * Chooses the shared gRPC stream for a new watch or lease renewal. A stream keeps the endpoint and token that it was
 * opened with, so a new stream is needed when the endpoint or the token changes. Existing watches stay on their old
 * stream if possible, because moving a watch fails if its revision has been compacted.
 */
export class StreamPool<Req, Res> {
  readonly #caller: Pick<Caller, 'ready' | 'token'>;
  readonly #create: () => SharedStream<Req, Res>;
  readonly #maxOldStreams: number;
  #current: { readonly stream: SharedStream<Req, Res>; readonly node: Node; readonly token: string } | undefined;
  #streams: SharedStream<Req, Res>[] = [];

  constructor(
    caller: Pick<Caller, 'ready' | 'token'>,
    create: () => SharedStream<Req, Res>,
    maxOldStreams = MAX_OLD_STREAMS,
  ) {
    this.#caller = caller;
    this.#create = create;
    this.#maxOldStreams = maxOldStreams;
  }

  /**
   * Opens a substream for one watch or lease. The deadline limits only the wait for a connection, but the signal also
   * ends the open substream. @throws GrpcError
   */
  async open(bounds: CallBounds): Promise<DuplexStream<Req, Res>> {
    const node = await this.#caller.ready(bounds);
    const over = boundsError(bounds);
    if (over !== undefined) throw over;
    const { token } = this.#caller;
    if (this.#current?.stream.isRetired) this.#current = undefined;
    if (this.#current?.node !== node || this.#current.token !== token || this.#current.stream.size === 0) {
      this.#streams = this.#streams.filter(({ size }) => size > 0).sort((a, b) => b.size - a.size);
      for (const smallest of this.#streams.splice(this.#maxOldStreams)) smallest.end();
      this.#current = { stream: this.#create(), node, token };
      this.#streams.push(this.#current.stream);
    }
    return this.#current.stream.add(bounds.signal);
  }

  /** Keeps later substreams away from the stream of a substream that gets no response. */
  retire(substream: DuplexStream<Req, Res>): void {
    if (this.#current?.stream.substreams.has(substream)) this.#current = undefined;
  }
}
