/** Parses member URLs and endpoints. */
import { addressOf, hostOf, urlOf } from '../../../base/etcd/member-urls.ts';

/**
 * Whether a URL means a different machine on each host. Other loopback addresses do not count, because they stand for
 * separate hosts in clusters on one machine.
 */
export const isLocalhost = (url: string): boolean =>
  ['localhost', '127.0.0.1', '::1', '0.0.0.0', '::'].includes(hostOf(url));

/** The same address with TLS if the URL has none, and without TLS otherwise. */
export const withOtherScheme = (url: string): string =>
  url.replace(/^https?:/, (scheme) => (scheme === 'http:' ? 'https:' : 'http:'));

export function withHost(url: string, host: string): string {
  const address = addressOf(url);
  return address === undefined ? url : urlOf(address.scheme ?? 'http', host, address.port);
}

/** The URLs of a peer port, with and without TLS. Clients and peers need not use the same scheme. */
export const withBothSchemes = (host: string, port: string): string[] =>
  ['https', 'http'].map((scheme) => urlOf(scheme, host, port));

/** By convention, the peer port follows the client port: 2379 and 2380, or 12379 and 12380. */
export function usualPeerUrls(clientUrl: string): string[] {
  const address = addressOf(clientUrl);
  return address?.port.endsWith('79') ? withBothSchemes(address.host, String(Number(address.port) + 1)) : [];
}

export const haveSameItems = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((item) => b.includes(item));
