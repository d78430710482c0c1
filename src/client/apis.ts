import { GrpcError } from '../protocol/grpc/index.ts';
import type { Init, RangeRequest, RangeStreamResponse } from '../protocol/wire/index.ts';
import type { CallBounds, Client, KvApi, LeaseApi, MaintenanceApi, WatchApi } from './api.ts';
import { Callable, type Fail } from './callable.ts';
import type { Caller } from './caller.ts';
import { etcd3Clients, type Etcd3Clients, etcd3Streams } from './etcd3-clients.ts';
import type { LastingStreams, StreamSettings } from './lasting-streams.ts';
import { StreamRetryPolicy } from './stream-retry-policy.ts';

/** The objects on which the client's KV, Lease, Watch and other APIs depend. */
interface Parts {
  readonly caller: Caller;
  readonly callable: Callable;
  readonly fail: Fail;
  readonly etcd3: Etcd3Clients;
  readonly streams: () => Promise<LastingStreams>;
}

export function makeApis(
  caller: Caller,
  fail: Fail,
  settings: StreamSettings = {},
): Pick<Client, 'kv' | 'lease' | 'watch' | 'cluster' | 'maintenance' | 'auth'> {
  const callable = new Callable(caller, fail);
  const etcd3 = etcd3Clients(callable);
  let loading: Promise<LastingStreams> | undefined;
  const streams = (): Promise<LastingStreams> =>
    (loading ??= import('./lasting-streams.ts').then(
      (module) => new module.LastingStreams(caller, callable, fail, settings),
    ));
  const parts = { caller, callable, fail, etcd3, streams };
  return {
    kv: kvApi(parts),
    lease: leaseApi(parts),
    watch: watchApi(parts),
    cluster: etcd3.cluster,
    maintenance: maintenanceApi(parts),
    auth: etcd3.auth,
  };
}

function kvApi({ caller, callable, fail, etcd3 }: Parts): KvApi {
  const open = async (request: Init<RangeRequest>, bounds: CallBounds): Promise<AsyncIterable<RangeStreamResponse>> => {
    // The etcd3 package has no RangeStream method, so this calls the channel directly.
    const [node, { kv }] = await Promise.all([caller.ready(bounds), import('../protocol/wire/services/kv.ts')]);
    const call = caller.open(node, kv.rangeStream, bounds, {});
    void call.status.then(({ code, details }) => caller.failed(node, new GrpcError(code, details)));
    call.write(request).catch(() => undefined);
    call.end();
    return call;
  };
  return {
    ...etcd3.kv,
    packedRange: async (request, bounds = {}) => {
      const { callPackedRange } = await import('./pages/packed-call.ts');
      return callPackedRange((method) => callable.unary(method, request, bounds));
    },
    rangeStream: (request, bounds = {}) =>
      readStream(() => open(request, bounds), new StreamRetryPolicy(caller, false), bounds, fail),
  };
}

function maintenanceApi({ caller, callable, fail, etcd3 }: Parts): MaintenanceApi {
  return {
    ...etcd3.maintenance,
    snapshot: (bounds = {}) =>
      readStream(
        () => etcd3Streams.snapshot(callable.forStream(bounds)),
        new StreamRetryPolicy(caller, false),
        bounds,
        (error) => fail(error, bounds, '/etcdserverpb.Maintenance/Snapshot'),
      ),
  };
}

function leaseApi({ caller, callable, fail, etcd3, streams }: Parts): LeaseApi {
  const open = (limits: CallBounds) => etcd3Streams.keepAlive(callable.forStream(limits));
  return {
    ...etcd3.lease,
    async *keepAlive(id, bounds = {}) {
      yield* (await streams()).keepAlive(id, bounds);
    },
    keepAliveOnce: async (id, bounds = {}) => {
      const { keepAliveOnce } = await import('./lease/lease-keepalive-once.ts');
      const responded = caller.expectResponse(caller.currentNode, bounds.deadline?.remainingMs());
      return keepAliveOnce(id, { open, recovery: new StreamRetryPolicy(caller, false), fail }, bounds).finally(
        responded,
      );
    },
  };
}

function watchApi({ streams }: Parts): WatchApi {
  let loaded: LastingStreams | undefined;
  return {
    async *watch(spec, options = {}) {
      loaded = await streams();
      yield* loaded.watch(spec, options);
    },
    requestProgress: () => loaded?.requestProgress(),
  };
}

/**
 * Reads the responses of a server-streaming RPC. If the connection is lost before the first response, sends the request
 * again, perhaps to another endpoint.
 * @throws ClientError
 */
export async function* readStream<Res>(
  open: () => Promise<AsyncIterable<Res>>,
  recovery: StreamRetryPolicy,
  bounds: CallBounds,
  fail: Fail,
): AsyncGenerator<Res, undefined, undefined> {
  try {
    for (;;) {
      const failure = yield* relay(await open());
      if (failure === undefined) return;
      await recovery.after(failure, bounds);
    }
  } catch (error) {
    throw await fail(error, bounds);
  }
}

/** Returns the error if the stream failed before the first response; throws any later error. */
async function* relay<Res>(stream: AsyncIterable<Res>): AsyncGenerator<Res, GrpcError | undefined, undefined> {
  let isEmpty = true;
  try {
    for await (const message of stream) {
      isEmpty = false;
      yield message;
    }
    return undefined;
  } catch (error) {
    if (isEmpty && error instanceof GrpcError) return error;
    throw error;
  }
}
