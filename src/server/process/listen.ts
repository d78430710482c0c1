import { parseGoUrl } from '../../base/go/url.ts';
import { splitHostPort } from '../../base/etcd/peer-urls.ts';
import type { Address } from '../../protocol/grpc/index.ts';

/** The address to listen on for a URL. */
export type Place = Address & {
  readonly url: string;
  readonly isSecure: boolean;
};

/** In etcd's unix URLs, host and path together are the path of the socket. */
export function placeOf(url: string): Place {
  const { scheme, host, path } = parseGoUrl(url);
  const isSecure = scheme === 'https' || scheme === 'unixs';
  if (scheme === 'unix' || scheme === 'unixs') return { kind: 'unix', url, isSecure, path: `${host}${path}` };
  const { host: name = '', port = '0' } = splitHostPort(host) ?? {};
  return { kind: 'tcp', url, isSecure, host: name, port: Number(port) };
}

/** Replaces the port 0 of a URL with the port that the system has chosen. */
export const boundUrl = (url: string, bound: Address | undefined): string =>
  bound?.kind === 'tcp' ? url.replace(/:0+$/, `:${bound.port}`) : url;
