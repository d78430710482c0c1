/**
 * Traces what happens on a channel, for --debug. A trace names endpoints, methods, revisions and errors. It never has
 * metadata, or any text of a request or response, because those hold tokens, passwords, keys and values.
 */
import type { Call, CallOptions, Channel, Connection, Method, RetiredCall } from '../../protocol/grpc/index.ts';
import type { Init, WatchRequest } from '../../protocol/wire/index.ts';
import type { Endpoint } from './endpoints.ts';
import type { Link } from './node.ts';

const WATCH = '/etcdserverpb.Watch/Watch';

/** Returns a function that makes the same channels as `makeChannel`, but with a trace. */
export function tracing(
  makeChannel: (endpoint: Endpoint, onConnectivity: () => void) => Channel,
  onConnectivity: (() => void) | undefined,
  trace: (text: string) => void,
): (endpoint: Endpoint) => Link {
  return (endpoint) =>
    new TracedLink(endpoint, trace, (changed) =>
      makeChannel(endpoint, () => {
        changed();
        onConnectivity?.();
      }),
    );
}

class TracedLink implements Link {
  readonly #channel: Channel;
  readonly #isSecure: boolean;
  readonly #trace: (text: string) => void;
  #state: 'idle' | 'connecting' | 'connected' = 'idle';

  /** @param makeChannel returns a channel that calls `changed` when a connection has been established or has ended */
  constructor(endpoint: Endpoint, trace: (text: string) => void, makeChannel: (changed: () => void) => Channel) {
    this.#isSecure = endpoint.secure;
    this.#trace = (text) => trace(`${endpoint.text}: ${text}`);
    this.#channel = makeChannel(() => this.#changed());
  }

  get connected(): boolean {
    return this.#channel.connected;
  }

  get connectionId(): symbol | undefined {
    return this.#channel.connectionId;
  }

  get bytesRead(): number {
    return this.#channel.bytesRead;
  }

  connect(options: CallOptions = {}): Promise<void> {
    this.#beforeUse(options);
    return this.#channel.connect(options);
  }

  /** The Caller reports a failure, because only the Caller knows the number of the attempt. */
  async unary<Req, Res>(method: Method<Req, Res>, request: Req, options: CallOptions = {}): Promise<Res> {
    this.#beforeUse(options);
    this.#trace(`calling ${method.path}`);
    const startMs = performance.now();
    const response = await this.#channel.unary(method, request, options);
    this.#trace(`${method.path} answered after ${Math.round(performance.now() - startMs)}ms`);
    return response;
  }

  open<Req, Res>(method: Method<Req, Res>, options: CallOptions = {}): Call<Req, Res> {
    this.#beforeUse(options);
    this.#trace(`opening the stream ${method.path}`);
    const encode = (request: Req): Uint8Array => {
      if (method.path === WATCH) this.#traceWatch(Object(request));
      return method.encode(request);
    };
    const call = this.#channel.open({ ...method, encode }, options);
    void call.status.then(({ details }) => this.#trace(`the stream ${method.path} ended: ${details || 'OK'}`));
    return call;
  }

  retire(): RetiredCall[] {
    if (this.#state !== 'idle') this.#trace('giving up the connection');
    this.#state = 'idle';
    return this.#channel.retire();
  }

  handOver(): Connection | undefined {
    return this.#channel.handOver();
  }

  adopt(connection: Connection): void {
    this.#channel.adopt(connection);
  }

  close(): void {
    this.#channel.close();
  }

  #traceWatch({ create_request: created }: Init<WatchRequest>): void {
    if (created === undefined) return;
    this.#trace(`watching from ${created.start_revision ? `revision ${created.start_revision}` : 'now'}`);
  }

  #beforeUse({ deadline }: CallOptions): void {
    if (this.connected || this.#state === 'connecting' || deadline?.hasPassed) return;
    this.#state = 'connecting';
    this.#trace(`connecting ${this.#isSecure ? 'with' : 'without'} TLS`);
  }

  #changed(): void {
    const failure = this.#channel.lastFailure;
    const event = this.#state === 'connected' ? 'connection lost' : 'cannot connect';
    this.#trace(failure ? `${event} (${failure.phase}, ${failure.code}): ${failure.message}` : 'connected');
    this.#state = failure ? 'idle' : 'connected';
  }
}
