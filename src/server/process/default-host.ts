import { networkInterfaces } from 'node:os';
import { attempt } from '../../base/index.ts';
import { parseGoUrl } from '../../base/go/url.ts';
import { splitHostPort } from '../../base/etcd/peer-urls.ts';

/**
 * Returns the address at which other machines most likely reach this one. Like etcd, uses the interface of the default
 * route and prefers IPv4. Returns undefined if there is no default route or it cannot be read.
 */
export function defaultHost(readFile: (path: string) => string, interfaces = networkInterfaces()): string | undefined {
  for (const [path, family, isDefault] of [
    ['/proc/net/route', 'IPv4', defaultRoute4],
    ['/proc/net/ipv6_route', 'IPv6', defaultRoute6],
  ] as const) {
    const name = readRoutes(readFile, path).map(isDefault).find(Boolean);
    const address = interfaces[name ?? '']?.find((one) => one.family === family)?.address;
    if (address !== undefined) return address;
  }
  return undefined;
}

function readRoutes(readFile: (path: string) => string, path: string): string[][] {
  // Only Linux has these files. On other systems etcd finds no host either.
  const lines = attempt(() => readFile(path).split('\n')) ?? [];
  return lines.map((line) => line.trim().split(/\s+/));
}

/** Returns the interface if this is the default route: destination and mask are 0. */
const defaultRoute4 = ([name, to, , , , , , mask]: string[]): string | undefined =>
  to === '00000000' && mask === '00000000' ? name : undefined;

const defaultRoute6 = (fields: string[]): string | undefined =>
  /^0{32}$/.test(fields[0] ?? '') && fields[1] === '00' && fields[9] !== 'lo' ? fields[9] : undefined;

/**
 * Returns the URLs to advertise. Other machines cannot reach the default URL on localhost, so a member that listens on
 * all addresses advertises the host's address instead. Explicitly configured URLs are not changed.
 */
export function withDefaultHost(
  advertised: readonly string[],
  initial: string,
  listened: readonly string[],
  findHost: () => string | undefined,
): readonly string[] {
  const [first = ''] = listened;
  if (advertised.length !== 1 || advertised[0] !== initial) return advertised;
  const at = splitHostPort(parseGoUrl(first).host);
  const host = at?.host === '0.0.0.0' ? findHost() : undefined;
  if (host === undefined) return advertised;
  return [`${parseGoUrl(initial).scheme}://${host.includes(':') ? `[${host}]` : host}:${at?.port}`];
}
