import { compareBytes, equalBytes, rawText, warning } from '../../base/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { isLockKey } from '../export-import/index.ts';
import { Tally } from '../guarded-writer/index.ts';
import { forEachParallel } from '../keys/index.ts';
import { LeaseCopies } from './leases.ts';
import type { Rename } from './rename.ts';
import type { Keys } from './side.ts';
import type { Change, LeasedChange, Mirror } from './types.ts';
import { writeChanges } from './write.ts';

/** This many parallel writes are enough to hide the network and disk latency of the destination. */
export const MAX_CONCURRENT_WRITES = 64;

/** One key in the source and in the destination. `original` or `copy` is undefined if that side lacks the key. */
export interface Pair<Copy = KeyValue> {
  /** The name at the destination. */
  readonly key: Uint8Array;
  readonly original?: KeyValue | undefined;
  readonly copy?: Copy;
}

export const hasEqualValues = ({ original, copy }: Pair): boolean =>
  original !== undefined && copy !== undefined && equalBytes(original.value, copy.value);

/** Whether the destination has the key as a running mirror writes it: without a lease, which nobody would renew there. */
export const isCopied = (pair: Pair): boolean => hasEqualValues(pair) && pair.copy?.lease === 0n;

export const isLock = ({ original }: Pair): boolean =>
  original !== undefined && isLockKey(original.key, original.lease);

export function warnAboutLocks({ onWarning }: Mirror, locks: Tally): void {
  if (locks.count > 0) onWarning(warning`${locks.lines('keys of locks or elections are left out').join('\n')}`);
}

/** Throws if a key of the destination must not be replaced or deleted. */
export type Guard = (pair: Pair) => void;

/** Yields the changes that make the destination equal to `originals`. */
export async function* differences(
  { destination, rename, unsettled, isOnce }: Mirror,
  originals: Keys,
  guard?: Guard,
  locks?: Tally,
): AsyncGenerator<LeasedChange & { readonly isNew: boolean }, undefined> {
  for await (const found of pairs(originals, await destination.read(), rename)) {
    const isLeftOut = isOnce && isLock(found);
    if (isLeftOut) locks?.add(found.key);
    if (isLeftOut && found.copy === undefined) continue;
    const pair = isLeftOut ? { ...found, original: undefined } : found;
    // The source may have renewed the lease, so each single copy writes such a key again.
    const sourceLease = isOnce ? (pair.original?.lease ?? 0n) : 0n;
    const isEqual = sourceLease === 0n && isCopied(pair);
    // Only a new write makes the comparison of a late write fail.
    if (isEqual && !unsettled?.has(rawText(pair.key))) continue;
    if (!isEqual) guard?.(pair);
    const { key, original, copy } = pair;
    yield { key, value: original?.value, sourceLease, copyLease: copy?.lease, isNew: copy === undefined };
  }
}

/** Makes the destination equal to `originals`: writes the keys that differ, and deletes those that the source lacks. */
export async function align(mirror: Mirror, originals: Keys, guard?: Guard): Promise<void> {
  const { progress } = mirror;
  const locks = new Tally();
  const leases = new LeaseCopies(mirror);
  const write = (change: Change): Promise<void> => writeChanges(mirror, [change]);
  await forEachParallel(differences(mirror, originals, guard, locks), MAX_CONCURRENT_WRITES, async (change) => {
    const { key, sourceLease } = change;
    if (sourceLease === 0n) await write(change);
    else if (!(await leases.write(change, write))) {
      if (change.isNew) return;
      await write({ key, value: undefined });
    }
    if (change.isNew) progress.copied(Number(originals.count));
    else progress.applied(1);
  });
  progress.reached(originals.revision, originals.revision);
  warnAboutLocks(mirror, locks);
}

/** Merges two lists in key order. Replacing the prefix does not change the order of the keys. */
export async function* pairs<Copy extends Pick<KeyValue, 'key'>>(
  originals: Keys,
  { keys: copies }: { readonly keys: AsyncGenerator<Copy, undefined> | Generator<Copy, undefined> },
  rename: Rename,
): AsyncGenerator<Pair<Copy>, undefined> {
  const next = async (): Promise<Copy | undefined> => (await copies.next()).value;
  try {
    let copy = await next();
    for await (const original of originals.keys) {
      const key = rename(original.key);
      for (; copy !== undefined && compareBytes(copy.key, key) < 0; copy = await next()) yield { key: copy.key, copy };
      if (copy !== undefined && equalBytes(copy.key, key)) {
        yield { key, original, copy };
        copy = await next();
      } else yield { key, original };
    }
    for (; copy !== undefined; copy = await next()) yield { key: copy.key, copy };
  } finally {
    await copies.return(undefined);
  }
}
