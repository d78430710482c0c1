import { compareBytes } from '../bytes.ts';
import { trimSpace } from '../go/space.ts';
import { type GoUrl, parseGoUrl } from '../go/url.ts';
import { TextError } from '../text/text-error.ts';
import { utf8Encode } from '../text/utf8.ts';

/** The peer URLs of each member by name, each list sorted by text. */
export type PeerUrlMap = ReadonlyMap<string, readonly GoUrl[]>;

/**
 * Parses a member's peer URLs and sorts them by text.
 * @throws TextError
 */
export function parsePeerUrls(texts: readonly string[]): GoUrl[] {
  if (texts.length === 0) throw new TextError('no valid URLs given');
  return texts.map((text) => parsePeerUrl(trimSpace(text))).sort((a, b) => compareText(a.text, b.text));
}

function parsePeerUrl(text: string): GoUrl {
  const url = parseGoUrl(text);
  if (url.scheme === 'unix' || url.scheme === 'unixs') return url;
  if (url.scheme !== 'http' && url.scheme !== 'https') {
    throw new TextError(`URL scheme must be http, https, unix, or unixs: ${text}`);
  }
  if (!splitHostPort(url.host)) {
    throw new TextError(`URL address does not have the form "host:port": ${text}`);
  }
  if (url.path !== '') throw new TextError(`URL must not contain a path: ${text}`);
  return url;
}

/**
 * Parses `name=url,name=url`. A name may occur more than once.
 * @throws TextError
 */
export function parsePeerUrlMap(text: string): PeerUrlMap {
  const texts = new Map<string, string[]>();
  for (const pair of text.split(',')) {
    if (pair === '') continue;
    const at = pair.indexOf('=');
    const [name, url] = at < 0 ? [pair, ''] : [pair.slice(0, at), pair.slice(at + 1)];
    texts.getOrInsert(name, []).push(url);
  }
  return new Map([...texts].map(([name, urls]) => [name, parsePeerUrls(urls)]));
}

/** Formats the map as for `--initial-cluster`, sorted. */
export function formatPeerUrlMap(map: PeerUrlMap): string {
  const pairs = [...map].flatMap(([name, urls]) => urls.map((url) => `${name}=${url.text}`));
  return pairs.sort(compareText).join(',');
}

/** Splits `host:port`; either part may be empty. Returns undefined if the text has another form. */
export function splitHostPort(text: string): { host: string; port: string } | undefined {
  const [, bracketed, plain, port] = /^(?:\[([^[\]]*)\]|([^:[\]]*)):([^:[\]]*)$/.exec(text) ?? [];
  return port === undefined ? undefined : { host: bracketed ?? plain ?? '', port };
}

/** Compares by UTF-8 bytes, like Go's string comparison. */
export function compareText(a: string, b: string): number {
  return compareBytes(utf8Encode(a), utf8Encode(b));
}
