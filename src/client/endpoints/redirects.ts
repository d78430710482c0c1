/** Connects to another address than an endpoint names. TLS still verifies the endpoint's name. */
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Address, Proxy, Tunnel } from '../../protocol/grpc/index.ts';
import type { Redirects } from '../config.ts';
import type { Endpoint } from './endpoints.ts';

/** Chooses the way to each endpoint. A redirect wins over the proxy. */
export const withRedirects =
  (redirects: Redirects, proxyOf?: (endpoint: Endpoint) => Proxy | undefined) =>
  (endpoint: Endpoint): Proxy | Tunnel | undefined =>
    redirectOf(redirects, endpoint.address) ?? proxyOf?.(endpoint);

/** Returns undefined if the address is not redirected. */
function redirectOf(redirects: Redirects, address: Address): Tunnel | undefined {
  const key = address.kind === 'tcp' ? `${address.host.toLowerCase()}:${address.port}` : '';
  if (!redirects.has(key)) return undefined;
  const target = redirects.get(key);
  return {
    async open(_, signal) {
      if (target === undefined)
        throw Object.assign(new Error(`connect ECONNREFUSED ${key}`), { code: 'ECONNREFUSED', syscall: 'connect' });
      const socket = connect({ host: target.host, port: Number(target.port), noDelay: true }).pause();
      try {
        await once(socket, 'connect', { signal });
        return socket;
      } catch (error) {
        socket.destroy();
        throw error;
      }
    },
  };
}
