/** Connects to another address than an endpoint names. TLS still verifies the endpoint's name. */
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Address, Tunnel } from '../../protocol/grpc/index.ts';
import type { Redirects } from '../config.ts';

/** Returns undefined if the address is not redirected. */
export function redirectOf(redirects: Redirects, address: Address): Tunnel | undefined {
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
