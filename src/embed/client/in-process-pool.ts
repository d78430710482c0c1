import { type CallContext, type CallOptionsFactory, castGrpcError, type ICallable } from 'etcd3';
import { Deadline, isError, withinLimits } from '../../base/index.ts';
import { isRepeatable, RpcStream, hasReason } from '../../client/index.ts';
import {
  type CallOptions,
  type Channel,
  GrpcError,
  type Metadata,
  type Method,
  StatusCode,
  statusName,
} from '../../protocol/grpc/index.ts';
import { etcd3Method, type ServiceName } from './stub-codecs.ts';

/** The part of grpc-js's call options that applies to a call within the process. */
interface Etcd3CallOptions {
  /** A date, or milliseconds since 1970. */
  readonly deadline?: Date | number | undefined;
}

export interface Login {
  readonly username: string;
  readonly password: string;
  readonly callOptions?: CallOptionsFactory;
}

/** Returns the channels to the running members, in the order in which calls try them. */
export type Channels = () => readonly Channel[];

/** Replaces etcd3's Host. etcd3 calls these methods when a stream fails. */
interface Host {
  resetAllServices(): void;
  readonly faultHandling: { execute(): Promise<void> };
}

/** The connection that etcd3 passes to the function that opens a stream. */
type StreamConnection = Parameters<Parameters<ICallable<Host>['withConnection']>[1]>[0];

/**
 * Replaces etcd3's connection pool for a cluster without a TCP listener. Like that pool, it tries the next member if a
 * member is unreachable, and signs in again if the token is invalid. It also retries reads when the leader changes or
 * an attempt exceeds its deadline.
 */
export class InProcessPool implements ICallable<Host> {
  readonly callOptionsFactory: CallOptionsFactory | undefined;
  readonly #channels: Channels;
  readonly #login: Login | undefined;
  readonly #host: Host = {
    resetAllServices: () => this.markFailed(),
    faultHandling: { execute: () => Promise.resolve() },
  };
  #token: Promise<string> | undefined;
  #turn = 0;

  constructor(channels: Channels, login: Login | undefined, defaults?: CallOptionsFactory) {
    this.callOptionsFactory = defaults;
    this.#channels = channels;
    this.#login = login;
  }

  async exec<T>(service: ServiceName, name: string, payload: unknown, options?: Etcd3CallOptions): Promise<T> {
    // The response comes from etcd3's own codec, so it has the type `T` that etcd3 declares.
    const method = await etcd3Method<T>(service, name);
    return this.#authorized(method.path, async (channel) => {
      // As in etcd3's pool, each attempt asks for the default options again.
      const deadline = deadlineOf(resolveOptions(this.callOptionsFactory, unaryCall(service, name, payload)), options);
      const metadata = await before(deadline, this.#metadata(channel));
      return channel.unary(method, payload, { metadata, deadline });
    });
  }

  async withConnection<R>(service: ServiceName, open: (connection: StreamConnection) => Promise<R> | R): Promise<R> {
    const channel = this.#next();
    const metadata = await this.#metadata(channel).catch((error: unknown) => Promise.reject(asEtcd3Error(error)));
    const client = await this.#stub(service, channel, metadata);
    return open({ resource: this.#host, client, metadata: Object.create(null) });
  }

  markFailed(): void {
    this.#turn += 1;
    this.#token = undefined;
  }

  async #authorized<T>(path: string, call: (channel: Channel) => Promise<T>): Promise<T> {
    const attempts = Math.max(1, this.#channels().length) + 1;
    for (let attempt = 1; ; attempt++) {
      const channel = this.#next();
      try {
        return await call(channel);
      } catch (error) {
        if (!(error instanceof GrpcError) || attempt >= attempts || !this.#mayTryAgain(error, path))
          throw asEtcd3Error(error);
      }
    }
  }

  #mayTryAgain(error: GrpcError, path: string): boolean {
    if (hasReason(error.details, 'invalid-token') && this.#login !== undefined) {
      this.#token = undefined;
      return true;
    }
    this.#turn += 1;
    if (error.code === StatusCode.DeadlineExceeded) {
      // A sign-in that is still waiting for this member must not hold up the calls to other members.
      this.#token = undefined;
      return isRepeatable(path);
    }
    return error.code === StatusCode.Unavailable && (error.unprocessed || isRepeatable(path));
  }

  /**
   * Returns the current member's channel. After a failure, the next member becomes the current one.
   * @throws etcd3's error if no member is running
   */
  #next(): Channel {
    const channels = this.#channels();
    const channel = channels[this.#turn % Math.max(1, channels.length)];
    if (channel === undefined)
      throw asEtcd3Error(new GrpcError(StatusCode.Unavailable, 'no member of the cluster is running'));
    return channel;
  }

  async #metadata(channel: Channel): Promise<Metadata> {
    if (this.#login === undefined) return {};
    this.#token ??= this.#signIn(channel, this.#login);
    try {
      return { token: await this.#token };
    } catch (error) {
      this.#token = undefined;
      throw error;
    }
  }

  async #signIn(channel: Channel, login: Login): Promise<string> {
    const method = await etcd3Method<{ readonly token: string }>('Auth', 'authenticate');
    const request = { name: login.username, password: login.password };
    const call = unaryCall('Auth', 'authenticate', request);
    const deadline = deadlineOf(resolveOptions(this.callOptionsFactory, call), resolveOptions(login.callOptions, call));
    try {
      return (await channel.unary(method, request, { deadline })).token;
    } catch (error) {
      // A member that has just started fails its first reads in this way. The call that needs the token is not sent yet.
      if (error instanceof GrpcError && hasReason(error.details, 'leader-changed')) return this.#signIn(channel, login);
      throw error;
    }
  }

  /**
   * Returns an object that imitates a grpc-js client. It has one method per streaming RPC, which takes the metadata,
   * the options and, for some RPCs, the request.
   */
  async #stub(service: ServiceName, channel: Channel, metadata: Metadata): Promise<StreamConnection['client']> {
    const names = streamsOf[service] ?? [];
    const stub = Object.create(null);
    for (const name of names) {
      const method = await etcd3Method(service, name);
      stub[name] = (_metadata: unknown, options: Etcd3CallOptions | undefined, request?: unknown) =>
        openStream(channel, method, { metadata, deadline: deadlineOf(options) }, request);
    }
    return stub;
  }
}

const resolveOptions = (factory: CallOptionsFactory | undefined, call: CallContext): Etcd3CallOptions | undefined =>
  typeof factory === 'function' ? factory(call) : factory;

/** Returns the deadline of a call. As in etcd3, its own options take precedence over the defaults. */
function deadlineOf(defaults: Etcd3CallOptions | undefined, own?: Etcd3CallOptions): Deadline {
  const { deadline } = { ...defaults, ...own };
  // The caller has computed the deadline from the global Date, which a test may have faked.
  return deadline === undefined ? Deadline.never : Deadline.after(Number(deadline) - globalThis.Date.now());
}

const unaryCall = (service: ServiceName, method: string, params: unknown): CallContext =>
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the names come from etcd3's own clients
  ({ service, method, params, isStream: false }) as CallContext;

/** Waits for a sign-in, which several calls with different deadlines may share. @throws GrpcError DeadlineExceeded */
const before = <T>(deadline: Deadline, signIn: Promise<T>): Promise<T> =>
  withinLimits(signIn, { deadline }, () => new GrpcError(StatusCode.DeadlineExceeded, 'context deadline exceeded'));

const streamsOf: Partial<Record<ServiceName, readonly string[]>> = {
  Watch: ['watch'],
  Lease: ['leaseKeepAlive'],
  Maintenance: ['snapshot'],
};

function openStream(
  channel: Channel,
  method: Method<unknown, unknown>,
  options: CallOptions,
  request: unknown,
): Etcd3Stream {
  const stream = new Etcd3Stream(channel.open(method, options));
  if (request !== undefined) {
    // A failed write also fails the stream, which reports the error to its reader.
    stream.write(request).catch(() => undefined);
    stream.end();
  }
  return stream;
}

/** A stream that reports errors in the format of grpc-js. */
class Etcd3Stream extends RpcStream<unknown, unknown> {
  override on(...[event, listener]: Parameters<RpcStream<unknown, unknown>['on']>): this {
    return super.on(event, event === 'error' ? (error) => listener(asGrpcJsError(error)) : listener);
  }

  override async write(message: unknown): Promise<void> {
    // etcd3 ignores the result of a write. The error is reported when the stream ends.
    await super.write(message).catch(() => undefined);
  }
}

/** Converts an error to the format of grpc-js, which etcd3 expects. */
function asGrpcJsError(error: unknown): unknown {
  if (!(error instanceof GrpcError)) return error;
  const { code, details } = error;
  const name = statusName(code)
    .replace(/(?<=[a-z])(?=[A-Z])/g, '_')
    .toUpperCase();
  return Object.assign(new Error(`${code} ${name}: ${details}`), { code, details });
}

function asEtcd3Error(error: unknown): unknown {
  const plain = asGrpcJsError(error);
  return isError(plain) ? castGrpcError(plain) : plain;
}
