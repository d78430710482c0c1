import { once } from 'node:events';
import http2, { type ClientHttp2Session, type Http2Server, type ServerHttp2Stream } from 'node:http2';
import { portOf } from '../../../support/servers/ports.ts';

/** A fault that the proxy applies to all open streams, and to the next stream of every method. */
export interface StreamFault {
  cut(stream: ServerHttp2Stream): void;
  answer(stream: ServerHttp2Stream): void;
}

/** Streams that never finish on their own. If the proxy ends such a response, it has no trailers to send. */
const ENDLESS = new Set(['/etcdserverpb.Watch/Watch', '/etcdserverpb.Lease/LeaseKeepAlive']);

/** A plaintext HTTP/2 proxy in front of one member. */
export class FaultyProxy {
  /** The time of the last fault, by `performance.now()`. */
  spoiledAtMs = Number.POSITIVE_INFINITY;
  readonly #server: Http2Server = http2.createServer();
  readonly #upstream: string;
  readonly #open = new Map<ServerHttp2Stream, string>();
  readonly #spoiled = new Map<string, StreamFault>();
  #member: ClientHttp2Session | undefined;

  private constructor(upstream: string) {
    this.#upstream = upstream;
    this.#server.on('session', (session) => session.on('error', () => undefined));
    this.#server.on('stream', (stream: http2.ServerHttp2Stream, headers) => this.#take(stream, headers));
  }

  /** @param upstream as host:port */
  static async before(upstream: string): Promise<FaultyProxy> {
    const proxy = new FaultyProxy(upstream);
    proxy.#server.listen(0, '127.0.0.1');
    await once(proxy.#server, 'listening');
    return proxy;
  }

  get endpoint(): string {
    return `127.0.0.1:${portOf(this.#server)}`;
  }

  spoil(fault: StreamFault): void {
    this.spoiledAtMs = performance.now();
    for (const path of [...this.#open.values(), '/etcdserverpb.Maintenance/Snapshot']) this.#spoiled.set(path, fault);
    for (const stream of this.#open.keys()) fault.cut(stream);
  }

  stop(): void {
    for (const stream of this.#open.keys()) stream.session?.destroy();
    this.#member?.destroy();
    this.#server.close();
  }

  #take(stream: ServerHttp2Stream, { ':path': path = '', ...headers }: http2.IncomingHttpHeaders): void {
    stream.on('error', () => undefined);
    const fault = this.#spoiled.get(path);
    if (fault !== undefined) {
      this.#spoiled.delete(path);
      return fault.answer(stream);
    }
    this.#open.set(stream, path);
    stream.once('close', () => this.#open.delete(stream));
    this.#forward(stream, { ...headers, ':path': path });
  }

  #forward(stream: ServerHttp2Stream, headers: http2.IncomingHttpHeaders): void {
    if (this.#member === undefined || this.#member.destroyed || this.#member.closed) {
      this.#member = http2.connect(`http://${this.#upstream}`).on('error', () => undefined);
    }
    const call = this.#member.request(headers).on('error', () => stream.close(http2.constants.NGHTTP2_INTERNAL_ERROR));
    let trailers: http2.IncomingHttpHeaders = {};
    call.on('trailers', (received) => (trailers = received));
    call.on('response', (received) => {
      if (stream.closed || stream.destroyed || stream.headersSent) return;
      stream.respond(received, { waitForTrailers: !ENDLESS.has(headers[':path'] ?? '') });
      call.pipe(stream);
    });
    stream.on('wantTrailers', () => stream.sendTrailers(trailers));
    stream.pipe(call);
    stream.once('close', () => call.close(http2.constants.NGHTTP2_CANCEL));
  }
}
