import type { IncomingMessage } from 'node:http';
import { posix } from 'node:path';
import { attempt } from '../../../base/index.ts';
import type { HttpAnswer } from './answer.ts';

const ABSOLUTE_FORM = /^[a-z][a-z\d+.-]*:\/\/(?:[^/?]*@)?([^/?]*)(.*)$/i;

/**
 * Rewrites a proxy-style request, whose target is an absolute URL, into a request for the URL's path. The URL's host
 * replaces the Host header (RFC 9112, 3.2.2).
 */
export function toOriginForm(request: IncomingMessage): void {
  const [, host, rest] = ABSOLUTE_FORM.exec(request.url ?? '') ?? [];
  if (rest === undefined) return;
  request.url = rest.startsWith('/') ? rest : `/${rest}`;
  if (host) request.headers.host = host;
}

/** The result of resolving a request's path: the target to serve, or a redirect. */
export interface Destination {
  /** The path, without percent-encoding, and the query. */
  readonly target: string;
  /** The redirect to send if the client must request the path in its canonical form. */
  readonly redirect?: HttpAnswer;
}

/**
 * Resolves a request path as Go's ServeMux does in etcd. A path with empty, `.` or `..` segments is redirected to its
 * canonical form. `/v3` is redirected to the gateway's `/v3/`.
 */
export function destinationOf(method: string, target: string, hasGateway: boolean): Destination {
  if (!target.startsWith('/')) return { target };
  const mark = target.indexOf('?');
  const path = mark < 0 ? target : target.slice(0, mark);
  const query = mark < 0 ? '' : target.slice(mark);
  const clean = posix.normalize(path);
  const decoded = decodePath(clean);
  if (hasGateway && decoded === '/v3') return { target, redirect: redirectTo(method, `/v3/${query}`) };
  if (clean !== path) return { target, redirect: redirectTo(method, escapePath(clean) + query) };
  return { target: decoded + query };
}

/** Decodes percent-encoding. An encoded slash (%2F) separates segments only in gateway paths. */
function decodePath(path: string): string {
  const segments = attempt(() => path.split('/').map(decodeURIComponent));
  if (segments === undefined) return path;
  const isGateway = segments.length > 2 && segments[1] === 'v3';
  return isGateway || !segments.some((segment) => segment.includes('/')) ? segments.join('/') : path;
}

/** Percent-encodes a path. As in etcd, a path that is already encoded is encoded a second time. */
const escapePath = (path: string): string =>
  path.replace(/[^\w.~$&+,/:;=@-]/g, (character) =>
    Array.from(Buffer.from(character), (byte) => `%${byte.toString(16).toUpperCase().padStart(2, '0')}`).join(''),
  );

function redirectTo(method: string, location: string): HttpAnswer {
  if (method !== 'GET' && method !== 'HEAD') return { status: 307, headers: { location }, body: '' };
  const headers = { location, 'content-type': 'text/html; charset=utf-8' };
  return { status: 307, headers, body: `<a href="${escapeHtml(location)}">Temporary Redirect</a>.\n\n` };
}

const HTML: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&#34;', "'": '&#39;' };

const escapeHtml = (text: string): string => text.replace(/[&<>"']/g, (character) => HTML[character] ?? character);
