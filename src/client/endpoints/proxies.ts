import { BlockList, isIP, isIPv4 } from 'node:net';
import { domainToASCII } from 'node:url';
import type { Proxy } from '../../protocol/grpc/index.ts';
import type { Endpoint } from './endpoints.ts';

type Variables = Readonly<Record<string, string>>;

/** The port that grpc-go uses for a proxy without one. */
const DEFAULT_PORT = 443;

/**
 * Chooses the proxy for each endpoint by grpc-go's rules. HTTPS_PROXY applies to all endpoints except Unix sockets,
 * with and without TLS; HTTP_PROXY is ignored. localhost, loopback addresses and the hosts in NO_PROXY are reached
 * directly. If the first endpoint is such a host, no endpoint uses the proxy.
 */
export function chooseProxies(
  endpoints: readonly Endpoint[],
  variables: Variables,
): (endpoint: Endpoint) => Proxy | undefined {
  const proxy = readProxy(variables['HTTPS_PROXY'] ?? variables['https_proxy'] ?? '');
  const noProxy = variables['NO_PROXY'] ?? variables['no_proxy'] ?? '';
  const isDirect = ({ address }: Endpoint): boolean => {
    if (address.kind === 'unix') return true;
    const host = (/^[\x20-\x7e]*$/.test(address.host) ? address.host : domainToASCII(address.host)).toLowerCase();
    return bypassesProxy(host, String(address.port), noProxy);
  };
  const [first] = endpoints;
  const isUnused = first === undefined || (first.address.kind === 'tcp' && isDirect(first));
  return (endpoint) => (isUnused || isDirect(endpoint) ? undefined : proxy);
}

/**
 * Whether Go reaches a host directly although a proxy is set.
 * @param host in lower case and ASCII
 * @param noProxy the value of NO_PROXY
 */
export const bypassesProxy = (host: string, port: string, noProxy: string): boolean =>
  isThisMachine(host) || noProxy.split(',').some((entry) => readException(entry)(host, port));

/**
 * Parses a URL or `host:port`. The proxy is always contacted over plain HTTP, whatever the scheme is. Returns undefined
 * if the text is neither.
 */
function readProxy(text: string): Proxy | undefined {
  const withScheme = /^[a-z][a-z0-9+.-]*:\/\//i.test(text) ? text : `http://${text}`;
  const [, authority = ''] = /:\/\/([^/?#]*)/.exec(withScheme) ?? [];
  const at = authority.lastIndexOf('@');
  const [, bracketed, plain, port = ''] = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d*))?$/.exec(authority.slice(at + 1)) ?? [];
  const host = bracketed ?? plain;
  if (host === undefined || plain?.includes('%') === true || Number(port) > 65_535) return undefined;
  const common = { host, port: port === '' ? DEFAULT_PORT : Number(port) };
  if (at < 0) return common;
  const [name = '', ...rest] = authority.slice(0, at).split(':');
  try {
    return { ...common, credentials: `${decodeURIComponent(name)}:${decodeURIComponent(rest.join(':'))}` };
  } catch {
    return undefined; // Go rejects a URL with an invalid escape too
  }
}

const isThisMachine = (host: string): boolean =>
  host === 'localhost' || host === '::1' || (isIPv4(host) && host.startsWith('127.'));

type Exception = (host: string, port: string) => boolean;

const never: Exception = () => false;

/**
 * Parses one entry of NO_PROXY: `*`, an IP address, a network, or a domain, which includes its subdomains. Addresses
 * and domains may have a port.
 */
function readException(entry: string): Exception {
  const text = entry.trim().toLowerCase();
  if (text === '') return never;
  if (text === '*') return () => true;
  const [, network = '', bits] = /^([^/]+)\/(\d+)$/.exec(text) ?? [];
  if (bits !== undefined && isIP(network) !== 0 && Number(bits) <= (isIPv4(network) ? 32 : 128)) {
    return within((list) => list.addSubnet(network, Number(bits), familyOf(network)));
  }
  const [, bracketed, plain, port] = /^(?:\[([^\]]*)\]|([^:]*)):(.*)$/.exec(text) ?? [];
  const host = bracketed ?? plain ?? text;
  if (host === '') return never;
  const isPort: Exception = (_, wanted) => port === undefined || port === '' || port === wanted;
  if (isIP(host) !== 0) {
    const isHost = within((list) => list.addAddress(host, familyOf(host)));
    return (candidate, wanted) => isHost(candidate, wanted) && isPort(candidate, wanted);
  }
  const domain = domainToASCII(host.replace(/^\*?\./, '')) || host.replace(/^\*?\./, '');
  const countsItself = !/^\*?\./.test(host);
  return (candidate, wanted) =>
    isIP(candidate) === 0 &&
    (candidate.endsWith(`.${domain}`) || (countsItself && candidate === domain)) &&
    isPort(candidate, wanted);
}

const familyOf = (ip: string): 'ipv4' | 'ipv6' => (isIPv4(ip) ? 'ipv4' : 'ipv6');

function within(fill: (list: BlockList) => void): Exception {
  const list = new BlockList();
  fill(list);
  return (host) => isIP(host) !== 0 && list.check(host, familyOf(host));
}
