import { printable } from '../../base/index.ts';
import { readEndpoints } from '../../client/endpoints/endpoints.ts';

/** Formats an endpoint for a message, without the password that its URL may have. */
export const shownEndpoint = (endpoint: string): string => printable(readEndpoints([endpoint], false)[0]?.text ?? '');

/** Like `shownEndpoint`, but also without the schemes and the default port. */
export const hostsOf = (endpoints: readonly string[]): string =>
  endpoints.map((endpoint) => shownEndpoint(endpoint).replace(/^https?:\/\/|:2379$/g, '')).join(', ');

/** Compares host and port. Names are not resolved, except for localhost. */
export const includesEndpoint = (endpoints: readonly string[], endpoint: string): boolean =>
  endpoints.map(addressOf).includes(addressOf(endpoint));

/** Returns the host and the port that the client dials. Undefined for a Unix socket, and for an invalid endpoint. */
export function tcpAddressOf(endpoint: string): { readonly host: string; readonly port: number } | undefined {
  const [parsed] = readEndpoints([endpoint], false);
  if (parsed === undefined || 'problem' in parsed || parsed.address.kind !== 'tcp') return undefined;
  const host = parsed.address.host.toLowerCase();
  return { host: host === 'localhost' || host === '::1' ? '127.0.0.1' : host, port: parsed.address.port };
}

function addressOf(endpoint: string): string {
  const address = tcpAddressOf(endpoint);
  return address === undefined ? endpoint.trim() : `${address.host}:${address.port}`;
}
