import { compareBytes, concatBytes, equalBytes, prefixEnd, rawTextBytes } from '../base/index.ts';
import { ANY, check, checkFields, isBytes, TEXT_OR_BYTES } from './check.ts';
import type { Key, KeyRange } from './data.ts';
import { invalid } from './errors.ts';

/** A key range in the format of etcd's requests. */
export interface WireRange {
  /** The first key of the range. */
  readonly key: Uint8Array;
  /** The key after the range. Absent for a single key. */
  readonly range_end?: Uint8Array;
}

/** A single zero byte. As a key, it is the smallest possible key. As a range end, it means "up to the last key". */
const ZERO = new Uint8Array(1);

/**
 * Converts a key to bytes. In the keys of results, each byte that is not valid UTF-8 is represented by the lone
 * surrogate U+DC00 + byte, which this function converts back.
 */
export function keyBytes(key: Key): Uint8Array {
  check('a key', key, TEXT_OR_BYTES);
  if (typeof key !== 'string') return Uint8Array.from(key);
  // Other lone surrogates are rejected, because two different strings would then encode to the same key.
  if (/[\udd00-\udfff\ud800-\udc7f]/u.test(key)) throw invalid('a key must not contain a lone surrogate');
  return rawTextBytes(key);
}

/** The fields `key` and `range_end` for a request of `rpc`. */
export const keyRange = (keys: KeyRange): WireRange => rangeIn(new Uint8Array(0), keys);

export const keyIn = (namespace: Uint8Array, key: Key): Uint8Array =>
  namespace.length === 0 ? keyBytes(key) : concatBytes([namespace, keyBytes(key)]);

export function rangeIn(namespace: Uint8Array, keys: KeyRange): WireRange {
  if (typeof keys !== 'object' || keys === null || isBytes(keys)) return { key: keyIn(namespace, keys) };
  checkFields('a range', keys, 'prefix' in keys ? { prefix: ANY } : { from: ANY, to: ANY });
  // Reject `to: undefined`. It would otherwise make a delete remove all keys after `from`.
  for (const [name, value] of Object.entries(keys)) check(name, value, TEXT_OR_BYTES);
  const first = keys.prefix ?? keys.from;
  if (first === undefined) throw invalid('a range needs prefix or from');
  const start = keyIn(namespace, first);
  const key = start.length === 0 ? ZERO : start;
  if (keys.to === undefined) return { key, range_end: prefixEnd(keys.prefix === undefined ? namespace : start) };
  const end = keyIn(namespace, keys.to);
  if (compareBytes(key, end) > 0 || equalBytes(end, ZERO))
    throw invalid('invalid range: "to" must be a key that does not sort before "from"');
  return { key, range_end: end };
}
