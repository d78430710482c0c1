/** A dimension of the matrix: how a command reaches the members. Without a route, each member has its own endpoint. */
import { byConnection, byRequest, grpcProxy, type StartBalancer } from '../support/servers/balancers.ts';
import type { ServerOptions } from './servers.ts';
import type { Condition } from './states.ts';

export interface Route {
  readonly lacks: readonly Condition[];
  readonly servers?: Partial<ServerOptions>;
  /** Starts a balancer, whose address is then the only endpoint. */
  readonly balancer?: StartBalancer;
}

/** The advertised URLs lead nowhere, as from outside a Kubernetes cluster. */
export const onlyThrough = (balancer: StartBalancer): Route => ({
  lacks: ['addresses'],
  servers: { advertises: 'unreachable' },
  balancer,
});

/** @param etcd the path of a real etcd */
export const namespaceProxy = (etcd: string): Route => ({
  lacks: ['addresses', 'names'],
  servers: { advertises: 'unreachable', namespace: '/team' },
  balancer: grpcProxy(etcd, '--namespace=/team'),
});

export const routes = {
  'balanced by connection': onlyThrough(byConnection),
  'balanced by request': onlyThrough(byRequest),
  'one tunnel': onlyThrough((urls) => byConnection(urls.slice(0, 1))),
  // As on k0s, where every member advertises 127.0.0.1:2379.
  'loopback only': {
    lacks: ['addresses'],
    servers: { advertises: 'first' },
    balancer: async ([url]) => ({ url: url!, close: () => undefined }),
  },
  // The client port serves only gRPC, as on k3s and RKE2.
  'gRPC-only port': { lacks: [], servers: { isGrpcOnly: true } },
} satisfies Record<string, Route>;
