import type { Client, KvApi, LeaseApi, MaintenanceApi, WatchApi } from './api.ts';
import { Callable, type Fail } from './callable.ts';
import type { Caller } from './caller.ts';
import { checkedTxn } from './checked-txn.ts';
import { etcd3Clients, type Etcd3Clients } from './etcd3-clients.ts';
import type { LastingStreams, StreamSettings } from './lasting-streams.ts';
import type { StreamParts } from './short-streams.ts';

/** The objects on which the client's KV, Lease, Watch and other APIs depend. */
interface Parts extends StreamParts {
  readonly etcd3: Etcd3Clients;
  readonly streams: () => Promise<LastingStreams>;
}

/** @param hasIdentity whether the client has a login or a certificate */
export function makeApis(
  caller: Caller,
  fail: Fail,
  settings: StreamSettings = {},
  hasIdentity = false,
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
    kv: kvApi(parts, hasIdentity),
    lease: leaseApi(parts),
    watch: watchApi(parts),
    cluster: etcd3.cluster,
    maintenance: maintenanceApi(parts),
    auth: etcd3.auth,
  };
}

const shortStreams = () => import('./short-streams.ts');

function kvApi(parts: Parts, hasIdentity: boolean): KvApi {
  return {
    ...parts.etcd3.kv,
    txn: checkedTxn(parts.etcd3.kv.txn, hasIdentity),
    packedRange: async (request, bounds = {}) => {
      const { callPackedRange } = await import('./pages/packed-call.ts');
      return callPackedRange((method) => parts.callable.unary(method, request, bounds));
    },
    async *rangeStream(request, bounds = {}) {
      yield* (await shortStreams()).rangeStream(parts, request, bounds);
    },
  };
}

function maintenanceApi(parts: Parts): MaintenanceApi {
  return {
    ...parts.etcd3.maintenance,
    async *snapshot(bounds = {}) {
      yield* (await shortStreams()).snapshot(parts, bounds);
    },
  };
}

function leaseApi(parts: Parts): LeaseApi {
  return {
    ...parts.etcd3.lease,
    async *keepAlive(id, bounds = {}) {
      yield* (await parts.streams()).keepAlive(id, bounds);
    },
    keepAliveOnce: async (id, bounds = {}) => (await shortStreams()).renewOnce(parts, id, bounds),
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
