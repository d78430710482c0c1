/** Describes requests, and encodes their paths and forms. */
import type { Socket } from 'node:net';
import { formatJson, type JsonInput } from '../../base/go/json.ts';
import { quote, rawTextBytes } from '../../base/index.ts';
import { V2Error } from './errors.ts';

export interface V2Request {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  /** The encoded path with its query. */
  readonly path: string;
  readonly body?: { readonly type: string; readonly text: string };
  /**
   * Set for the requests of a watch, which closes these sockets when it ends. A watch has one request for each event, and
   * would fall behind with a handshake for each. The server answers only when a key changes, so no timeout applies once
   * the request is sent.
   */
  readonly watchSockets?: Map<string, Socket>;
  /** Every endpoint is tried, however long the earlier endpoints have taken. */
  readonly triesAll?: boolean;
  /** The change has no further effect if it is applied twice, so it may go to the next endpoint after any failure. */
  readonly isRepeatable?: boolean;
}

/** The fields of a query or a form. Undefined fields are left out. */
export type Fields = Readonly<Record<string, string | bigint | boolean | undefined>>;

/** Encodes byte by byte, because a key or a value need not be valid UTF-8. */
const escaped = (text: string, unsafe: RegExp): string =>
  Buffer.from(rawTextBytes(text))
    .toString('latin1')
    .replace(unsafe, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`);

export const encodeFields = (fields: Fields): string =>
  Object.keys(fields)
    .filter((name) => fields[name] !== undefined)
    .sort()
    .map((name) => `${name}=${escaped(String(fields[name]), /[^\w.~ -]/g).replaceAll(' ', '+')}`)
    .join('&');

/**
 * Resolves `.`, `..` and repeated slashes. The result begins with a slash, and keeps a trailing slash. Bun's
 * `posix.normalize` would replace the bytes that are not UTF-8.
 */
export function canonicalPath(path: string): string {
  const names: string[] = [];
  for (const name of path.split('/')) {
    if (name === '..') names.pop();
    else if (name !== '' && name !== '.') names.push(name);
  }
  return `/${names.join('/')}${names.length > 0 && path.endsWith('/') ? '/' : ''}`;
}

/**
 * Returns the encoded path of a key, a member, a user or a role.
 * @throws V2Error if the name leads out of `root`. Go's `rm ../members/ID` removes a member.
 */
export function pathBelow(root: string, name: string): string {
  const path = name === '' ? root : canonicalPath(`${root}/${name}`);
  if (!`${path}/`.startsWith(`${root}/`)) throw new V2Error(`${quote(name)} leads out of ${root}`);
  return escaped(path, /[^\w.~$&+,/:;=@-]/g);
}

export const jsonBody = (value: JsonInput): NonNullable<V2Request['body']> => ({
  type: 'application/json',
  text: formatJson(value),
});
