import { crc32c } from '../../base/crc32c.ts';
import { compareBytes, latin1, quote } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';

type Keys = Iterable<{ readonly key: Uint8Array }> & { readonly length: number };

/**
 * Rejects duplicate keys without remembering all keys, of which there can be millions.
 * @throws OperationError `invalid-export`
 */
export function requireUniqueKeys(entries: Keys): void {
  if (isAscending(entries)) return;
  const suspects = repeatedChecksums(entries);
  if (suspects.size === 0) return;
  const seen = new Set<string>();
  for (const { key } of entries) {
    if (!suspects.has(crc32c(key))) continue;
    if (seen.has(latin1(key)))
      throw new OperationError('invalid-export', `the input has ${quote(key)} twice: nothing was imported`);
    seen.add(latin1(key));
  }
}

/** `export` and `get` write their keys in this order. */
function isAscending(entries: Keys): boolean {
  let previous: Uint8Array = new Uint8Array(0);
  for (const { key } of entries) {
    if (compareBytes(previous, key) >= 0) return false;
    previous = key;
  }
  return true;
}

function repeatedChecksums(entries: Keys): Set<number> {
  const checksums = new Uint32Array(entries.length);
  let count = 0;
  for (const { key } of entries) checksums[count++] = crc32c(key);
  checksums.sort();
  return new Set(checksums.filter((checksum, at) => checksum === checksums[at - 1]));
}
