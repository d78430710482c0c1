import { compareBytes, equalBytes } from '../../../base/index.ts';
import type { Database } from '../../../storage/bbolt/index.ts';
import { type LiveKey, liveKeys, type LiveKeysOptions } from './live-keys.ts';

/** A key that differs between two databases. */
export interface KeyChange {
  /** The key in the first database; undefined if it does not exist there. */
  readonly before: LiveKey | undefined;
  /** The key in the second database; undefined if it does not exist there. */
  readonly after: LiveKey | undefined;
}

/** Memory in bytes for the keys of each database. */
const BUDGET_EACH = 32 * 1024 * 1024;

/**
 * Yields, in order, the keys that exist in only one database or have different values or leases. Does not compare
 * revisions, because the revisions of two clusters are unrelated.
 * @throws the errors of `liveKeys`
 */
export async function* diffKeys(
  first: Database,
  second: Database,
  options: Omit<LiveKeysOptions, 'revision'> = {},
): AsyncGenerator<KeyChange> {
  const each = { ...options, budget: options.budget ?? BUDGET_EACH };
  const ours = liveKeys(first, each);
  const theirs = liveKeys(second, each);
  try {
    let before = (await ours.next()).value;
    let after = (await theirs.next()).value;
    while (before ?? after) {
      const order = !before ? 1 : !after ? -1 : compareBytes(before.key, after.key);
      if (order < 0) yield { before, after: undefined };
      else if (order > 0) yield { before: undefined, after };
      else if (before && after && differ(before, after)) yield { before, after };
      if (order <= 0) before = (await ours.next()).value;
      if (order >= 0) after = (await theirs.next()).value;
    }
  } finally {
    await Promise.all([ours.return(undefined), theirs.return(undefined)]);
  }
}

function differ(before: LiveKey, after: LiveKey): boolean {
  if (before.valueSize !== after.valueSize) return true;
  const [a, b] = [before.peek(), after.peek()];
  return a.lease !== b.lease || !equalBytes(a.value, b.value);
}
