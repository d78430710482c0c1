/** Chooses the keys that a suggested undo names. A rollback reads one range, and the user needs a permission for all of it. */
import { hasPrefix, latin1, prefixRange } from '../../base/index.ts';
import { failedWith } from '../../client/index.ts';
import type { Connection } from '../guarded-writer/index.ts';

interface Scope {
  readonly key: Uint8Array;
  readonly isPrefix: boolean;
}

const isInsideCharacter = (byte = 0): boolean => (byte & 0xc0) === 0x80;

/** Returns the narrowest scope that covers all keys. It does not end inside a character of UTF-8. */
export function commonScope(keys: Iterable<Uint8Array>): Scope {
  const [first = new Uint8Array(0), second] = keys;
  let { length } = first;
  for (const key of keys) {
    let at = 0;
    while (at < length && key[at] === first[at]) at++;
    length = at;
  }
  while (length > 0 && isInsideCharacter(first[length])) length--;
  return { key: first.subarray(0, length), isPrefix: second !== undefined };
}

const MAX_TOP_FOLDERS = 4;

/**
 * Returns a scope for the keys of each top folder, or one scope if there are many folders. Between `/app/` and `/shop/`,
 * a common scope would include Kubernetes' `/registry/`.
 * @param prefixes each of them gets a scope of its own, because the user may lack the permission for the keys between them
 */
export function narrowScopes(keys: Iterable<Uint8Array>, prefixes: readonly Uint8Array[] = []): Scope[] {
  const outermostFirst = prefixes.map((prefix) => latin1(prefix)).toSorted();
  const scopes = new Map<string, Scope>();
  let last: Scope | undefined;
  for (const key of keys) {
    if (last?.isPrefix && hasPrefix(key, last.key)) continue;
    const name = latin1(key);
    const topFolder = /^\/?[^/]*/.exec(name)?.[0] ?? '';
    const folder =
      outermostFirst.find((prefix) => prefix.length > topFolder.length && name.startsWith(prefix)) ?? topFolder;
    const known = scopes.get(folder);
    last = commonScope(known ? [known.key, key] : [key]);
    scopes.set(folder, last);
    if (scopes.size > MAX_TOP_FOLDERS + prefixes.length) return [commonScope(keys)];
  }
  return [...scopes.values()];
}

/** The read is in the branch that does not run, so etcd only checks the permission. */
const isForbidden = ({ client, bounds }: Connection, prefix: Uint8Array): Promise<boolean> =>
  client.kv.txn({ failure: [{ request_range: prefixRange(prefix) }] }, bounds()).then(
    () => false,
    (error: unknown) => failedWith(error, 'permission-denied'),
  );

/** Returns as few scopes as the user's permissions allow, in the order of the keys. `keys` is iterated several times. */
export async function undoScopes(
  store: Connection,
  keys: Iterable<Uint8Array>,
  arePrefixes: boolean,
): Promise<Scope[]> {
  const common = commonScope(keys);
  if (!common.isPrefix) return [{ key: common.key, isPrefix: arePrefixes }];
  if (!(await isForbidden(store, common.key))) return [common];
  const scopes: Scope[] = [];
  for (const key of keys) {
    if (scopes.some((scope) => scope.isPrefix && hasPrefix(key, scope.key))) continue;
    let length = common.key.length + 1;
    while (length <= key.length && (await isForbidden(store, key.subarray(0, length)))) length++;
    scopes.push({ key: key.subarray(0, length), isPrefix: arePrefixes || length <= key.length });
  }
  return scopes;
}
