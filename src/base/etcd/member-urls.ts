/** Rules for the URLs and hosts of members. An IPv6 host is given without its brackets. */

export const withoutScheme = (url: string): string => url.replace(/^https?:\/\//, '');

export const urlOf = (scheme: string, host: string, port: string): string =>
  `${scheme}://${host.includes(':') ? `[${host}]` : host}:${port}`;

export const isWildcard = (host: string): boolean => ['', '0.0.0.0', '::'].includes(host);

export const isLoopback = (host: string): boolean => /^(localhost|127\.[\d.]+|::1)$/.test(host);

/** The names of the loopback that every host has, and that kubeadm puts into each member's certificates. */
export const LOOPBACK_HOSTS: readonly string[] = ['localhost', '127.0.0.1', '::1'];

export interface Address {
  /** Undefined for an endpoint without a scheme. */
  readonly scheme: string | undefined;
  /** An IPv6 address is given without its brackets. */
  readonly host: string;
  readonly port: string;
}

/** Returns undefined for a Unix socket, and for a URL that etcd refuses. */
export function addressOf(url: string): Address | undefined {
  const [, scheme, bracketed, plain = '', port] =
    /^(?:(https?):\/\/)?(?:[^/]*@)?(?:\[([^\]]+)\]|([\w.-]*)):(\d+)\/?$/i.exec(url) ?? [];
  return port ? { scheme: scheme?.toLowerCase(), host: (bracketed ?? plain).toLowerCase(), port } : undefined;
}

/** Also accepts a URL without a port, or with a path. Returns an empty text for a Unix socket. */
export const hostOf = (url: string): string =>
  addressOf(url.replace(/^(https?:\/\/[^/]*?)(:\d+)?(\/.*)?$/, '$1:0'))?.host ?? '';

export const namesHost = (url: string): boolean => !isLoopback(hostOf(url)) && !isWildcard(hostOf(url));

/** Whether a peer URL is the placeholder of an embedded member, which has no peer port. Its domain never resolves. */
export const isPlaceholder = (url: string): boolean => hostOf(url).endsWith('.invalid');

export const peerUrlsOf = (members: readonly { readonly peerURLs: readonly string[] }[] = []): string[] =>
  members.flatMap(({ peerURLs }) => peerURLs);
