/** Tells the failures of an HTTP request apart by their codes, so that nothing depends on the wording of a message. */
import { codeOf } from '../../base/index.ts';
import { HttpRequestError } from '../errors.ts';

/**
 * Why no connection was made.
 * - `refused`: the host is up, and nothing listens at the port.
 * - `no-route`: the host or its network is unreachable.
 * - `timeout`: nothing came back, as when the host is down or a firewall drops packets.
 * - `unresolved`: the host name has no address.
 */
export type ConnectFailure = 'refused' | 'no-route' | 'timeout' | 'unresolved';

const BY_CODE = new Map<unknown, ConnectFailure>([
  ['ECONNREFUSED', 'refused'],
  ['EHOSTUNREACH', 'no-route'],
  ['EHOSTDOWN', 'no-route'],
  ['ENETUNREACH', 'no-route'],
  ['ETIMEDOUT', 'timeout'],
]);

/** Returns undefined if the error is not a failure to connect. */
export function connectFailureOf(error: Error): ConnectFailure | undefined {
  if (error instanceof HttpRequestError) return error.reason === 'timeout' ? 'timeout' : undefined;
  if ('syscall' in error && String(error.syscall).startsWith('getaddrinfo')) return 'unresolved';
  return BY_CODE.get(codeOf(error));
}
