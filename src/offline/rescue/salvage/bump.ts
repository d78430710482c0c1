/**
 * `snapshot restore --bump-revision` raises the revision only in the database. The log has no entry for this bump, but
 * the later transactions in the log compare against the raised revisions.
 */
import { OperationError } from '../../../base/operation-error.ts';
import { encodeRevisionKey, META } from '../../../storage/schema/index.ts';
import type { Remains } from '../database/remains.ts';
import { keysOf, operationsOf } from '../log/requests.ts';
import { clipRanges } from '../ranges.ts';
import { Flag } from '../records.ts';
import type { Steps } from '../workspace.ts';
import type { Job, MemberState } from './replay.ts';
import type { Doubt } from './result.ts';

/**
 * Takes the revision bump (`--bump-revision`) from a database that was restored from `snapshot`, and adds it to the
 * snapshot's state. The bump is stored as a record without a key, directly after the snapshot's records.
 */
export function withBump({ work: { records }, options }: Job, snapshot: MemberState, restored: Remains): MemberState {
  const row = restored.history[records.countUpTo(restored.history, snapshot.revision)];
  if (row === undefined || records.key(row).length > 0) return snapshot;
  const revision = records.main(row);
  const { toRevision = revision } = options;
  // A restore that bumps the revision always marks the new revision as compacted.
  if (revision > restored.buckets.compactRevision || toRevision === snapshot.revision) return snapshot;
  if (toRevision < revision) {
    const message = `revision ${toRevision} does not exist: a restore raised revision ${snapshot.revision} to ${revision}`;
    throw new OperationError('revision', message);
  }
  const buckets = snapshot.buckets.copy();
  buckets.put('meta', META.scheduledCompaction, encodeRevisionKey(revision, 0, false));
  return { ...snapshot, history: [...snapshot.history, row], revision, buckets };
}

/**
 * Whether damage prevents us from confirming that `restored` was restored from `snapshot`. To confirm that, the last
 * records before the revision bump in `restored` must be the snapshot's last records.
 */
export function mayHideEnd({ work: { records } }: Job, snapshot: Remains, restored: Remains, bump: bigint): boolean {
  const holes = clipRanges(restored.holes, 1n, bump - 1n);
  const last = restored.history[records.countUpTo(restored.history, bump - 1n) - 1];
  const hasLast = last !== undefined && !records.is(last, Flag.UNLINKED) && records.main(last) === snapshot.revision;
  return holes.some(({ to }) => !hasLast || to > snapshot.revision);
}

/**
 * Reports that the result is uncertain because a restore raised the revision by an unknown amount. The report lists the
 * keys of the transactions whose outcome depends on that amount.
 */
export function* bumpDoubt({ work, log }: Job, snapshotRevision: bigint): Steps<Doubt> {
  const keys = new Map<string, Uint8Array>();
  work.begin('searching for compared revisions', Number(log.lastIndex - log.firstIndex));
  for (const entry of log.entries()) {
    if (work.step()) yield;
    const isAffected = operationsOf(entry).compares.some(
      ({ mod_revision: modified = 0n, create_revision: created = 0n }) =>
        modified > snapshotRevision || created > snapshotRevision,
    );
    for (const key of isAffected ? keysOf(entry) : []) keys.set(key.toHex(), key);
  }
  const message =
    'if the cluster was restored with --bump-revision or --as, revisions are too low and transactions that compare them may have the wrong outcome: restore the backup in the same way, and give its member/snap/db as --base=FILE';
  return { kind: 'base', message, keys: [...keys.values()] };
}
