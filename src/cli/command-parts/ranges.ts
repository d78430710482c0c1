import { allKeys, type KeyRange, prefixRange, printable, rawTextBytes } from '../../base/index.ts';
import { badArgs, badFeature, validValues } from '../errors/errors.ts';
import { dashText, type MistypedFlag, mistypedFlag } from '../flags/typographic-dash.ts';

/**
 * A single zero byte. As a key it is the smallest possible key; as a range end it means "to the end
 * of the key space".
 */
export const zeroByte = Uint8Array.of(0);

/** Converts an argument to the bytes that the user typed. */
export const keyBytes = rawTextBytes;

interface RangeFlags {
  readonly prefix: boolean;
  readonly fromKey: boolean;
}

/**
 * Builds the range from a key argument and the range flags. An empty key with --prefix or
 * --from-key selects all keys, because etcd does not allow empty keys.
 */
export function keyRange(key: string, flags: RangeFlags): KeyRange {
  if (key === '' && (flags.prefix || flags.fromKey)) return allKeys();
  const bytes = keyBytes(key);
  if (flags.prefix) return prefixRange(bytes);
  return { key: bytes, range_end: flags.fromKey ? zeroByte : new Uint8Array(0) };
}

/** The range of the arguments `<key> [range_end]`. */
export interface TypedRange {
  readonly range: KeyRange;
  /**
   * The arguments for a suggested command. They lack the value of a mistyped flag, which may be a password, so the range
   * may end slightly earlier. They also lack further arguments, which `get` ignores.
   */
  readonly args: readonly string[];
  /** Set if the range end is a mistyped flag, such as `–prefix`. Such a word sorts after all ASCII keys. */
  readonly mistypedEnd: MistypedFlag | undefined;
}

/**
 * Builds the range from a key, a range end and the range flags. Callers refuse a range end together with these flags.
 * @param ifMistyped only a command that changes no key, or that checks `mistypedEnd` itself, may accept such a range end
 * @throws {CliError} exit code 128
 */
export function typedRange(
  args: readonly string[],
  flags: RangeFlags,
  ifMistyped: 'refuse' | 'accept' = 'refuse',
): TypedRange {
  const [key = '', end] = args;
  if (end === undefined) return { range: keyRange(key, flags), args, mistypedEnd: undefined };
  // If the key begins with the same dash, both words are real keys, and the range has no key without that dash.
  const mistypedEnd = key.startsWith(end.slice(0, 1)) ? undefined : mistypedFlag(end);
  if (mistypedEnd && ifMistyped === 'refuse')
    throw badArgs(`${printable(mistypedEnd.typed)} is refused as the end of a range`, [dashText(mistypedEnd)]);
  return {
    range: { key: keyBytes(key), range_end: keyBytes(end) },
    args: [key, mistypedEnd?.typed ?? end],
    mistypedEnd,
  };
}

/**
 * Converts `--consistency` to the `serializable` field of a request for a range.
 * @throws {CliError} exit code 4
 */
export function allowsStale(consistency: string): boolean {
  if (consistency !== 'l' && consistency !== 's')
    throw badFeature(`unknown consistency flag "${consistency}"`, validValues(['l', 's']));
  return consistency === 's';
}
