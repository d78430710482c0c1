/** Evaluates the comparisons of transactions when some fields of the compared key, such as its version, are unknown. */
import { crc32c } from '../../../base/crc32c.ts';
import type { KeyValueReader } from '../../../storage/schema/index.ts';
import { type Compare, Compare_CompareResult, Compare_CompareTarget } from '../../../protocol/wire/index.ts';

/** The known fields of a key's record. A field is undefined if it is unknown. */
export interface KeyState {
  readonly modRevision?: bigint | undefined;
  readonly createRevision?: bigint | undefined;
  readonly version?: bigint | undefined;
  readonly lease: bigint;
  readonly valueChecksum?: number | undefined;
}

export const ABSENT: KeyState = { modRevision: 0n, createRevision: 0n, version: 0n, lease: 0n };

export function stateOf({ modRevision, createRevision, version, lease, value }: KeyValueReader): KeyState {
  return { modRevision, createRevision, version, lease, valueChecksum: crc32c(value) };
}

/** Evaluates a comparison. Returns undefined if the result depends on an unknown field. */
export function holds(compare: Compare, state: KeyState): boolean | undefined {
  const { target, result } = compare;
  if (target === Compare_CompareTarget.VALUE) {
    if (state === ABSENT) return false;
    if (result !== Compare_CompareResult.EQUAL && result !== Compare_CompareResult.NOT_EQUAL) return undefined;
    const isEqual = state.valueChecksum === crc32c(compare.value ?? new Uint8Array(0));
    return isEqual === (result === Compare_CompareResult.EQUAL);
  }
  const expected = numberIn(compare);
  const known = {
    [Compare_CompareTarget.MOD]: state.modRevision,
    [Compare_CompareTarget.CREATE]: state.createRevision,
    [Compare_CompareTarget.VERSION]: state.version,
    [Compare_CompareTarget.LEASE]: state.lease,
  }[target];
  // An existing key has a positive version and positive revisions. So if the expected value is 0 or less, 1 can stand
  // in for an unknown value and gives the same result.
  const actual = known ?? (expected <= 0n ? 1n : undefined);
  if (actual === undefined) return undefined;
  if (result === Compare_CompareResult.GREATER) return actual > expected;
  if (result === Compare_CompareResult.LESS) return actual < expected;
  return (actual === expected) === (result === Compare_CompareResult.EQUAL);
}

const numberIn = ({ mod_revision, create_revision, version, lease }: Compare): bigint =>
  mod_revision ?? create_revision ?? version ?? lease ?? 0n;

/**
 * The revision that a comparison requires a key to have. All updates by Kubernetes use such a comparison. 0 means that
 * the key must not exist.
 */
export function requiredRevision(compare: Compare): bigint | undefined {
  const { target, result, range_end } = compare;
  if (result !== Compare_CompareResult.EQUAL || range_end.length > 0) return undefined;
  if (target === Compare_CompareTarget.MOD) return numberIn(compare);
  const isCounter = target === Compare_CompareTarget.CREATE || target === Compare_CompareTarget.VERSION;
  return isCounter && numberIn(compare) === 0n ? 0n : undefined;
}

/** Whether all comparisons hold, given the result of each. */
export function allHold(results: readonly (boolean | undefined)[]): boolean | undefined {
  if (results.includes(false)) return false;
  return results.includes(undefined) ? undefined : true;
}
