/**
 * Detects whether the mirror's source or destination was restored or wiped since a checkpoint. The cluster ID does not
 * show this, because it stays the same.
 */
import { concatBytes, equalBytes, quote } from '../../base/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { hasEqualValues, isCopied, isLock, type Pair, pairs } from './align.ts';
import { type Checkpoint, CONTINUE_HINTS } from './checkpoint.ts';
import { type Observation, setback } from './position.ts';
import type { Keys, Side, SideName } from './side.ts';
import type { Mirror } from './types.ts';

/** Whether the destination is now exactly what the source was at a revision, so that later changes can be replayed. */
export async function isCopyOf({ source, destination, rename }: Mirror, revision: bigint): Promise<boolean> {
  if (revision === 0n || !(await source.hasRevision(revision))) return false;
  for await (const pair of pairs(await source.read(revision), await destination.read(), rename)) {
    if (!isCopied(pair)) return false;
  }
  return true;
}

/**
 * Returns the evidence that a cluster is now in an earlier state than at the checkpoint, or undefined if there is no
 * such evidence.
 */
export function findSetback(checkpoint: Checkpoint, now: Readonly<Record<SideName, Observation>>): string | undefined {
  for (const side of ['source', 'destination'] as const) {
    const problem = setback(checkpoint[side], now[side]);
    if (problem !== undefined) return `the ${side} ${problem}`;
  }
  return undefined;
}

export const historyChanged = (evidence: string, cause = 'it was restored, wiped or replaced'): OperationError =>
  new OperationError('history-changed', `${evidence}: the mirror has stopped`, {
    details: [`${cause}; the destination may have the only copy of some keys`, ...CONTINUE_HINTS],
  });

const keyDiffers = (key: Uint8Array): OperationError =>
  historyChanged(
    `source and destination disagree about ${quote(key)} at the checkpoint`,
    'one of them was restored, wiped or replaced, or another client wrote to the destination',
  );

/**
 * Compares the keys of both clusters as they were at the checkpoint, when they must have been equal. Compacted versions
 * are left out.
 * @throws OperationError `history-changed` if the keys differ, or if everything is compacted and continuing would lose
 * keys
 */
export async function checkKeys(mirror: Mirror, checkpoint: Checkpoint): Promise<void> {
  if (await isConfirmed(mirror, checkpoint)) return;
  if (await somePair(mirror, (pair) => pair.copy !== undefined && !hasEqualValues(pair))) {
    throw historyChanged(
      'the source has none of the keys that were mirrored',
      'they were deleted, or a cluster was wiped or replaced, and the history that could show the cause is compacted',
    );
  }
}

async function isConfirmed(mirror: Mirror, { revision, destRevision }: Checkpoint): Promise<boolean> {
  const { source, destination } = mirror;
  if (revision === 0n) return somePair(mirror, ({ original, copy }) => original !== undefined && copy !== undefined);
  if (destRevision !== undefined)
    return agree(mirror, await pastOf(source, revision), await pastOf(destination, destRevision));
  // With a checkpoint file of format 1, an interrupted run may have copied later changes. So only unchanged keys are
  // compared.
  const copies = await destination.read();
  const originals = { keys: await source.read(), revision, isExact: false };
  const hasWitness = await agree(mirror, originals, { keys: copies, revision: copies.revision, isExact: true });
  if (!(await source.hasRevision(revision))) return hasWitness;
  await checkStrays(mirror, revision);
  return true;
}

async function somePair({ source, destination, rename }: Mirror, test: (pair: Pair) => boolean): Promise<boolean> {
  for await (const pair of pairs(await source.read(), await destination.read(), rename)) if (test(pair)) return true;
  return false;
}

/** Throws if the destination has a key that the source neither had at the revision nor has now. */
async function checkStrays({ source, destination, rename }: Mirror, revision: bigint): Promise<void> {
  for await (const { key, original } of pairs(await source.read(revision), await destination.read(), rename)) {
    if (original !== undefined) continue;
    const name = concatBytes([source.prefix, key.subarray(destination.prefix.length)]);
    if ((await source.count({ key: name })) === 0n) throw keyDiffers(key);
  }
}

/**
 * The keys of the source or the destination at an earlier revision. If that revision is compacted, the current keys are
 * used instead and `isExact` is false.
 */
interface Past {
  readonly keys: Keys;
  readonly revision: bigint;
  readonly isExact: boolean;
}

async function pastOf(side: Side, revision: bigint): Promise<Past> {
  const isExact = await side.hasRevision(revision);
  return { keys: await side.read(isExact ? revision : undefined), revision, isExact };
}

/** Whether the key existed at the past revision. Returns undefined if that is not known. */
function existed(kv: KeyValue | undefined, { revision, isExact }: Past): boolean | undefined {
  if (kv !== undefined && kv.create_revision <= revision) return true;
  return isExact ? false : undefined;
}

const pastValue = (kv: KeyValue | undefined, { revision }: Past): Uint8Array | undefined =>
  kv !== undefined && kv.mod_revision <= revision ? kv.value : undefined;

/**
 * Compares the earlier keys of the source and the destination. Returns whether anything could be compared.
 * @throws OperationError at the first difference
 */
async function agree({ rename }: Mirror, source: Past, destination: Past): Promise<boolean> {
  let hasCompared = source.isExact && destination.isExact;
  for await (const { key, original, copy } of pairs(source.keys, destination.keys, rename)) {
    // A run with `--once` has left the locks out, and its copy of another leased key may have expired.
    if (isLock({ key, original }) || (original?.lease && copy === undefined)) continue;
    const [wasAtSource, wasCopied] = [existed(original, source), existed(copy, destination)];
    if (wasAtSource === undefined || wasCopied === undefined) continue;
    const [value, copied] = [pastValue(original, source), pastValue(copy, destination)];
    if (wasAtSource !== wasCopied || (value && copied && !equalBytes(value, copied))) throw keyDiffers(key);
    hasCompared = true;
  }
  return hasCompared;
}
