import type { ICallable, Services } from './etcd3-adapter.ts';
import { GrpcError, type Metadata, type Method } from '../protocol/grpc/index.ts';
import type { CallBounds } from './api.ts';
import type { Caller, StreamBounds } from './caller.ts';
import type { Node } from './endpoints/node.ts';
import { Attempts } from './retry.ts';
import { RpcStream } from './rpc-stream.ts';

type ServiceName = keyof typeof Services;

/** The codecs of each service are loaded at its first call, to keep start-up fast. */
const services: Readonly<Record<ServiceName, () => Promise<object>>> = {
  KV: async () => (await import('../protocol/wire/services/kv.ts')).kv,
  Watch: async () => (await import('../protocol/wire/services/watch.ts')).watch,
  Lease: async () => (await import('../protocol/wire/services/lease.ts')).lease,
  Cluster: async () => (await import('../protocol/wire/services/cluster.ts')).cluster,
  Maintenance: async () => (await import('../protocol/wire/services/maintenance.ts')).maintenance,
  Auth: async () => (await import('../protocol/wire/services/auth.ts')).auth,
};

const loadedServices: Partial<Record<ServiceName, object>> = {};

/** The connection object that etcd3's clients pass to the function that opens their stream. */
type StreamConnection = Parameters<Parameters<ICallable<Node>['withConnection']>[1]>[0];

/**
 * Converts the internal error of a failed call to the error that is thrown to the client's user. `rpc` is the path of
 * the method, if known.
 */
export type Fail = (error: unknown, bounds: CallBounds, rpc?: string, attempts?: Attempts) => Promise<unknown>;

/**
 * The adapter for the etcd3 package: its typed RPC clients make their calls through this class, which sends them over
 * our own channels. Neither etcd3's connection pool nor grpc-js is loaded.
 */
export class Callable implements ICallable<Node> {
  readonly callOptionsFactory = undefined;
  readonly #caller: Caller;
  readonly #fail: Fail;
  readonly #bounds: StreamBounds;
  readonly #metadata: Metadata;
  readonly #streamMethod: Method<unknown, unknown> | undefined;

  /**
   * @param bounds the deadline and signal of the streams that this object opens. Each unary call has its own bounds.
   * @param metadata sent with streams, in addition to the metadata of every call
   * @param streamMethod replaces the service's method definition, in order to decode the responses differently
   */
  constructor(
    caller: Caller,
    fail: Fail,
    bounds: StreamBounds = {},
    metadata: Metadata = {},
    streamMethod?: Method<unknown, unknown>,
  ) {
    this.#streamMethod = streamMethod;
    this.#caller = caller;
    this.#fail = fail;
    this.#bounds = bounds;
    this.#metadata = metadata;
  }

  /** Returns an adapter for one stream, with its own bounds and metadata. */
  forStream(bounds: StreamBounds, metadata: Metadata = {}, method?: Method<unknown, unknown>): Callable {
    return new Callable(this.#caller, this.#fail, bounds, metadata, method);
  }

  /** @throws ClientError */
  async exec<T>(service: ServiceName, method: string, params: unknown, options: object = {}): Promise<T> {
    // etcd3's clients pass their `options` argument through unchanged, so we use it to carry the deadline and signal.
    const bounds: CallBounds = options;
    const methods = (loadedServices[service] ??= await services[service]());
    // etcd3's clients declare T as the response type; etcd3-clients.ts describes the actual type.
    return this.unary<T>(Reflect.get(methods, method), params, bounds);
  }

  /** @throws ClientError */
  async unary<T>(rpc: Method<unknown, T>, params: unknown, bounds: CallBounds): Promise<T> {
    const attempts = new Attempts(rpc.path, bounds);
    try {
      return await this.#caller.unary(rpc, params, bounds, attempts);
    } catch (error) {
      const failure = await this.#fail(error, bounds, rpc.path, attempts);
      if (!(error instanceof GrpcError)) throw failure;
      const { mayConcernResponse, unprovenRefusals } = await import('./outcome.ts');
      if (attempts.hasUnknownOutcome || mayConcernResponse(error, () => rpc.encode(params).length))
        unprovenRefusals.add(error);
      throw failure;
    }
  }

  /** @throws GrpcError if no endpoint is reached before the deadline passes or the signal fires */
  async withConnection<R>(service: ServiceName, open: (connection: StreamConnection) => Promise<R> | R): Promise<R> {
    const [node, methods] = await Promise.all([this.#caller.ready(this.#bounds), services[service]()]);
    const start = (name: string, request: unknown): RpcStream<unknown, unknown> => {
      const method: Method<unknown, unknown> = this.#streamMethod ?? Reflect.get(methods, name);
      const stream = new RpcStream(this.#caller.open(node, method, this.#bounds, this.#metadata));
      if (request !== undefined) {
        // A failed write also fails the stream, and its reader gets that error.
        stream.write(request).catch(() => undefined);
        stream.end();
      }
      return stream;
    };
    return open(connectionFor(node, start));
  }

  markFailed(node: Node, error: Error): void {
    if (error instanceof GrpcError) this.#caller.failed(node, error);
  }
}

/** Imitates a grpc-js client: one method per RPC, called with metadata, options and, for some RPCs, the request. */
function connectionFor(node: Node, start: (name: string, request: unknown) => unknown): StreamConnection {
  const client = new Proxy(Object.create(null), {
    get: (_, name) => (_metadata: unknown, _options: unknown, request?: unknown) => start(String(name), request),
  });
  return { resource: node, client, metadata: Object.create(null) };
}
