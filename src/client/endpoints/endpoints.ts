import { builtins } from '../../base/index.ts';
import { withoutPassword } from '../../base/etcd/endpoint-passwords.ts';
import type { Address } from '../../protocol/grpc/index.ts';

/** An endpoint as configured, with its parsed address. */
export interface Endpoint {
  /** As the user wrote it, but with user info (which may hold a password) replaced by `***`. */
  readonly text: string;
  readonly address: Address;
  readonly secure: boolean;
  /** The name to verify the server's certificate against, unless the configuration sets another one. */
  readonly serverName: string;
  /** The value of the `:authority` header, if it is not derived from the address. */
  readonly authority?: string;
}

/** An endpoint that cannot be parsed, and the reason. */
export interface BadEndpoint {
  readonly text: string;
  readonly problem: string;
}

interface Parsed {
  readonly address: Address;
  readonly serverName: string;
  readonly authority?: string;
  /** Whether the scheme selects TLS; undefined if there is no scheme, or for `unix:`, which selects neither. */
  readonly secure: boolean | undefined;
}

const DEFAULT_PORT = 2379;

/**
 * Parses a list of endpoints. An endpoint's scheme decides whether it uses TLS. An endpoint without a scheme follows
 * the first endpoint's scheme. If the first endpoint's scheme does not decide either, TLS is used when TLS files are
 * configured. Empty entries, as after a trailing comma, are ignored.
 */
export function readEndpoints(texts: readonly string[], hasTls: boolean): (Endpoint | BadEndpoint)[] {
  const entries = texts.map((text) => text.trim()).filter((text) => text !== '');
  const parsed = entries.map(withoutPassword).map((text) => ({ text, ...parseEndpoint(text) }));
  const first = parsed[0];
  const fallback = (first !== undefined && 'secure' in first ? first.secure : undefined) ?? hasTls;
  return parsed.map((entry) => ('problem' in entry ? entry : { ...entry, secure: entry.secure ?? fallback }));
}

/**
 * Accepts `host:port`, `:port`, `host`, IPv6 in brackets, http(s):// with a path (which is ignored), unix(s):path and
 * unix(s)://path.
 */
function parseEndpoint(text: string): Parsed | { problem: string } {
  const unix = /^unix(s?):(?:\/\/)?(.*)$/s.exec(text);
  if (unix) return parseUnix(unix[2] ?? '', unix[1] === 's');
  const scheme = /^([a-z][a-z0-9+.-]*):\/\//i.exec(text);
  if (!scheme) return parseHostPort(text, undefined);
  const name = (scheme[1] ?? '').toLowerCase();
  if (name !== 'http' && name !== 'https') return { problem: `unknown scheme ${name}://` };
  const authority = text.slice(scheme[0].length).replace(/[/?#].*$/s, '');
  return parseHostPort(authority.slice(authority.lastIndexOf('@') + 1), name === 'https');
}

function parseUnix(path: string, isSecure: boolean): Parsed | { problem: string } {
  if (path === '') return { problem: 'missing socket path' };
  // Like etcd, use the socket's file name as the server name, so that a certificate can be issued for it.
  const file = path.slice(path.lastIndexOf('/') + 1);
  const serverName = file.replace(/:\d*$/, '');
  return {
    address: { kind: 'unix', path },
    serverName,
    ...(isHostLike(file) && { authority: file }),
    secure: isSecure ? true : undefined,
  };
}

/** A file name may contain characters that are not allowed in the `:authority` header. */
const isHostLike = (file: string): boolean => /^[\w.:-]+$/.test(file);

function parseHostPort(text: string, secure: boolean | undefined): Parsed | { problem: string } {
  if (text.includes('***'))
    return { problem: 'the login cannot be told from the address; give it with --user=NAME:PASSWORD' };
  const [host, port] = splitHostPort(text);
  if (/[\s[\]]/.test(host) || (host.includes(':') && !builtins.net.isIPv6(host)))
    return { problem: 'not an address of the form host:port' };
  const number = port === '' ? DEFAULT_PORT : Number(port);
  if (!/^\d*$/.test(port) || number < 1 || number > 65_535) return { problem: `${port} is not a port (1 to 65535)` };
  const name = host === '' ? 'localhost' : host;
  return { address: { kind: 'tcp', host: name, port: number }, serverName: name, secure };
}

/** Returns the host without brackets and the port as text; the port is empty if there is none. */
function splitHostPort(text: string): [host: string, port: string] {
  const bracketed = /^\[([^\]]*)\](?::(.*))?$/s.exec(text);
  if (bracketed) return [(bracketed[1] ?? '').replace('%25', '%'), bracketed[2] ?? ''];
  // Call isIPv6 only for text with two or more colons: its first call compiles a large regular expression, which takes
  // milliseconds.
  if (text.indexOf(':') !== text.lastIndexOf(':') && builtins.net.isIPv6(text)) return [text, ''];
  const colon = text.lastIndexOf(':');
  return colon < 0 ? [text, ''] : [text.slice(0, colon), text.slice(colon + 1)];
}
