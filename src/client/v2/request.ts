/** Describes requests, and encodes their paths and forms. */
import { posix } from 'node:path';
import { formatJson, type JsonInput, quote, rawTextBytes } from '../../base/index.ts';
import { V2Error } from './errors.ts';

export interface V2Request {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  /** The encoded path with its query. */
  readonly path: string;
  readonly body?: { readonly type: string; readonly text: string };
  /** The server answers only when a key changes, so no timeout applies once the request is sent. */
  readonly waits?: boolean;
  /** Every endpoint is tried, however long the earlier endpoints have taken. */
  readonly triesAll?: boolean;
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

/** Resolves `.`, `..` and repeated slashes. The result begins with a slash, and keeps a trailing slash. */
export const canonicalPath = (path: string): string => posix.normalize(`/${path}`);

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
