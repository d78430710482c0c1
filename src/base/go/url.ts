import { builtins } from '../builtins.ts';
import { quote } from './quote.ts';
import { TextError } from '../text/text-error.ts';

/**
 * URLs as Go's net/url parses and formats them. A member's ID is a hash of the text of its peer URLs, so the text must
 * be identical to Go's. JavaScript's URL class would remove a default port and convert the host to lower case.
 */
export interface GoUrl {
  /** The scheme in lower case, or an empty string if the URL has no scheme. */
  readonly scheme: string;
  /** Includes the port; empty if there is no host. */
  readonly host: string;
  /** The path as written in the input. */
  readonly path: string;
  /** The complete URL as Go formats it. */
  readonly text: string;
}

/** For each part of a URL, the characters that are not escaped, in addition to letters and digits. */
const PLAIN = {
  host: `-_.~!$&'()*+,;=:[]<>"`,
  user: '-_.~$&+,;=',
  path: '-_.~$&+,/:;=@',
  fragment: '-_.~!$&()*+,/:;=?@',
} as const;
type Part = keyof typeof PLAIN;

/** Go normally escapes these characters when it formats a URL, but keeps them if they were unescaped in the input. */
const KEPT = "!$&'()*+,;=:@[]%";

/** @throws TextError with Go's message: `parse "a:b": first path segment in URL cannot contain colon` */
export function parseGoUrl(text: string): GoUrl {
  const bytes = toBytes(text);
  const { head, tail } = cut(bytes, '#');
  const url = named(head, () => parseWithoutFragment(head));
  const fragment = tail ? `#${named(bytes, () => rewrite(tail, 'fragment'))}` : '';
  return { ...url, text: fromBytes(url.text + fragment) };
}

function named<T>(text: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    throw new TextError(`parse ${quote(fromBytes(text))}: ${error.message}`);
  }
}

function parseWithoutFragment(text: string): GoUrl {
  if (text.split('').some(isControl)) throw new TextError('net/url: invalid control character in URL');
  if (text.startsWith(':')) throw new TextError('missing protocol scheme');
  const [, named, afterScheme] = /^([a-zA-Z][a-zA-Z0-9+.-]*):(.*)$/.exec(text) ?? [];
  const scheme = named?.toLowerCase() ?? '';
  const { head: rest, tail: query } = cut(afterScheme ?? text, '?');
  const isBareQuery = query === '';
  const after = query === undefined ? '' : isBareQuery ? '?' : `?${query}`;
  if (!rest.startsWith('/')) {
    if (named !== undefined) return { scheme, host: '', path: '', text: `${scheme}:${rest}${after}` };
    if (cut(rest, '/').head.includes(':')) throw new TextError('first path segment in URL cannot contain colon');
  }
  const { user, host, path, hasAuthority } = splitAuthority(scheme, rest);
  const lead = named === undefined ? '' : `${scheme}:`;
  const slashes = hasAuthority && (host !== '' || path !== '' || user !== undefined) ? '//' : '';
  const authority = `${user === undefined ? '' : `${user}@`}${escape(host, 'host')}`;
  return { scheme, host: fromBytes(host), path, text: `${lead}${slashes}${authority}${rewrite(path, 'path')}${after}` };
}

interface Authority {
  readonly user: string | undefined;
  readonly host: string;
  readonly path: string;
  readonly hasAuthority: boolean;
}

function splitAuthority(scheme: string, rest: string): Authority {
  if (!rest.startsWith('//') || (scheme === '' && rest.startsWith('///'))) {
    return { user: undefined, host: '', path: rest, hasAuthority: false };
  }
  const slash = rest.indexOf('/', 2);
  const authority = slash < 0 ? rest.slice(2) : rest.slice(2, slash);
  const path = slash < 0 ? '' : rest.slice(slash);
  const at = authority.lastIndexOf('@');
  const host = parseHost(scheme, authority.slice(at + 1));
  const user = at < 0 ? undefined : rewriteUser(authority.slice(0, at));
  return { user, host, path, hasAuthority: true };
}

function parseHost(scheme: string, host: string): string {
  const bracket = host.lastIndexOf('[');
  if (bracket > 0) throw new TextError('invalid IP-literal');
  if (bracket === 0) return parseIpLiteral(host);
  const colons = host.split(':').length - 1;
  if (colons > 0) {
    // Go rejects a host with more than one colon only if the scheme is http or https.
    const strict = scheme === 'http' || scheme === 'https';
    checkPort(host.slice(strict ? host.indexOf(':') : host.lastIndexOf(':')));
  }
  return unescape(host, 'host');
}

function parseIpLiteral(host: string): string {
  const close = host.lastIndexOf(']');
  if (close < 0) throw new TextError("missing ']' in host");
  const port = host.slice(close + 1);
  checkPort(port);
  const inner = host.slice(1, close);
  const zone = inner.indexOf('%25');
  const name =
    zone < 0 ? unescape(inner, 'host') : unescape(inner.slice(0, zone), 'host') + unescape(inner.slice(zone), 'zone');
  if (builtins.net.isIPv4(name)) throw new TextError('invalid IP-literal');
  const { head: address, tail: zoneName } = cut(name, '%');
  if (!builtins.net.isIPv6(address) || zoneName === '') {
    throw new TextError(`invalid host: ParseAddr(${quote(fromBytes(name))}): unable to parse IP`);
  }
  return `[${name}]${port}`;
}

function checkPort(text: string): void {
  if (!/^(:[0-9]*)?$/.test(text)) throw new TextError(`invalid port ${quote(fromBytes(text))} after host`);
}

function rewriteUser(user: string): string {
  if (!/^[A-Za-z0-9._:~!$&'()*+,;=%@-]*$/.test(user)) throw new TextError('net/url: invalid userinfo');
  const { head, tail } = cut(user, ':');
  const name = escape(unescape(head, 'user'), 'user');
  return tail === undefined ? name : `${name}:${escape(unescape(tail, 'user'), 'user')}`;
}

/** Returns a path or fragment unchanged if its percent-encoding is valid. Otherwise encodes it again. */
function rewrite(text: string, part: 'path' | 'fragment'): string {
  const plain = unescape(text, part);
  return text.split('').every((byte) => isPlain(byte, PLAIN[part] + KEPT)) ? text : escape(plain, part);
}

const isControl = (character: string): boolean => character < ' ' || character === '\x7f';

function isPlain(character: string, plain: string): boolean {
  return /[A-Za-z0-9]/.test(character) || plain.includes(character);
}

function escape(text: string, part: Part): string {
  return text.replace(/[^A-Za-z0-9]/g, (byte) => {
    if (isPlain(byte, PLAIN[part])) return byte;
    return `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
  });
}

/** @throws TextError if an escape sequence is malformed, or if the host contains an invalid character */
function unescape(text: string, part: Part | 'zone'): string {
  const isHost = part === 'host' || part === 'zone';
  return text.replace(/%.{0,2}|[^%]/gs, (piece) => {
    if (!piece.startsWith('%')) {
      if (!isHost || piece >= '\x80' || isPlain(piece, PLAIN.host)) return piece;
      throw new TextError(`invalid character ${quote(piece)} in host name`);
    }
    const byte = /^%[0-9A-Fa-f]{2}$/.test(piece) ? Number.parseInt(piece.slice(1), 16) : undefined;
    if (byte !== undefined && mayEscape(byte, part)) return String.fromCharCode(byte);
    throw new TextError(`invalid URL escape ${quote(fromBytes(piece))}`);
  });
}

/**
 * Whether a byte may be percent-encoded. In a host, only non-ASCII bytes and `%` may be. An IPv6 zone also allows
 * encoded spaces and any character that is valid in a host.
 */
function mayEscape(byte: number, part: Part | 'zone'): boolean {
  if (part === 'host') return byte >= 0x80 || byte === 0x25;
  if (part === 'zone') return byte === 0x25 || byte === 0x20 || isPlain(String.fromCharCode(byte), PLAIN.host);
  return true;
}

function cut(text: string, separator: string): { head: string; tail: string | undefined } {
  const at = text.indexOf(separator);
  return at < 0
    ? { head: text, tail: undefined }
    : { head: text.slice(0, at), tail: text.slice(at + separator.length) };
}

/** Represents each UTF-8 byte as one character, because Go's parser works on bytes. */
const toBytes = (text: string): string => Buffer.from(text, 'utf8').toString('latin1');
const fromBytes = (bytes: string): string => Buffer.from(bytes, 'latin1').toString('utf8');
