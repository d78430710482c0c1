/** Finds the keys that differ from the state that a rollback aims at. */
import { hint, type KeyRange, warning, type Warning } from '../../base/index.ts';
import type { Spool } from '../../base/files/spool.ts';
import { isCompacted } from '../../client/pages/pages.ts';
import { Event_EventType } from '../../protocol/wire/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { clusterVersions, type PastReader, type Question, type ReadVersions } from '../history/index.ts';
import { isSame, joinByKey, type Pages, type Version } from './changes.ts';
import { type Revisions, spanOf } from './revisions.ts';
import { INITIAL, Traces } from './traces.ts';

/** With full transactions, this many revisions hold 128,000 changes. */
const MASS_REVISIONS = 1000n;

/** The version is only valid during the call. */
type VisitChange = (version: Version, isDeletion: boolean) => void;

/** Where earlier states are read: the cluster's history, or a snapshot. */
export interface Past {
  /** True for the cluster's own history, which leads up to the current state. False for a snapshot. */
  readonly isLive: boolean;
  /** The latest revision of this history or snapshot. */
  readonly revision: bigint;
  pagesAt(range: KeyRange, revision: bigint): Pages;
  /**
   * Visits all changes since the first of some revisions. The changes of each key are in order. Keys that these
   * revisions have not changed may be left out.
   * @returns whether it is certain that no other change is missing
   */
  events(range: KeyRange, revisions: Revisions, visit: VisitChange): Promise<boolean>;
  readonly versions: ReadVersions;
}

export type RollbackTarget =
  /** The state at a revision. In a snapshot, 0 is the latest. */
  | { readonly kind: 'revision'; readonly revision: bigint; readonly snapshot?: Past | undefined }
  /** The current state without the writes of some revisions. */
  | { readonly kind: 'undo'; readonly revisions: Revisions; readonly snapshot?: Past | undefined };

export interface Difference {
  readonly key: Uint8Array;
  readonly current: Version | undefined;
  readonly wanted: Version | undefined;
  /** Somebody has written the key after the revisions to undo. */
  readonly isModified: boolean;
  /** The revisions of those writes, as far as the history has them. */
  readonly laterRevisions: readonly bigint[];
}

interface Reading {
  readonly reader: PastReader;
  readonly spool: Spool;
  readonly onWarning?: (warning: Warning) => void;
}

/**
 * Visits the differences in key order. Their bytes are views into whole pages, so a visitor must copy anything it
 * keeps.
 * @returns whether any key of the range exists now or in the target
 */
export async function eachDifference(
  reading: Reading,
  range: KeyRange,
  target: RollbackTarget,
  visit: (difference: Difference) => void,
): Promise<boolean> {
  const { reader } = reading;
  const past = target.snapshot ?? clusterPast(reading);
  if (target.kind === 'undo') return eachUndone(reading, past, range, target.revisions, visit);
  // Revision 1 is the empty store, and etcd would read revision 0 as the current revision. A snapshot does its own
  // check.
  if (past.isLive) requireRevision(target.revision, 1n, past);
  let hasKeys = false;
  const states = [reader.pagesAt(range, reader.store.revision), past.pagesAt(range, target.revision)] as const;
  await joinByKey(states, [], (key, current, wanted) => {
    hasKeys = true;
    if (!isSame(current, wanted)) visit({ key, current, wanted, isModified: false, laterRevisions: [] });
  });
  return hasKeys;
}

function requireRevision(revision: bigint, first: bigint, past: Past): void {
  if (revision >= first && revision <= past.revision) return;
  const lastName = past.isLive ? 'the current one' : "the snapshot's";
  throw new OperationError(
    'invalid-revision',
    `invalid revision ${revision}: must be from ${first} to ${lastName}, ${past.revision}`,
  );
}

async function eachUndone(
  reading: Reading,
  past: Past,
  range: KeyRange,
  revisions: Revisions,
  visit: (difference: Difference) => void,
): Promise<boolean> {
  const { reader } = reading;
  const [first, last] = spanOf(revisions);
  for (const revision of [first, last]) requireRevision(revision, 2n, past);
  const traces = new Traces(revisions, reading.spool);
  const isExact = await past.events(range, revisions, (version, isDeletion) =>
    traces.add(version, isDeletion ? 'deletion' : 'put'),
  );
  // A watch sends whole revisions in order. Unless it has reached the last revision to undo, only a comparison of the
  // whole range shows whether it has left out a key.
  const knowsKeys = isExact || traces.lastRevision >= last;
  const undoneAt = (revision: bigint): Pages => traces.undoneKeys.pagesAt(reader, revision, range.key);
  const isLaterKnown = past.isLive || (await markLaterWrites(reading, past, range, traces));
  let unconfirmed = 0;
  let hasKeys = false;
  const states: readonly [Pages, Pages] =
    knowsKeys && past.isLive
      ? [undoneAt(reader.store.revision), reportingCompaction(undoneAt(first - 1n), first - 1n)]
      : [reader.pagesAt(range, reader.store.revision), past.pagesAt(range, first - 1n)];
  await joinByKey(states, traces, (key, current, initial, trace) => {
    // A key that was created after the start of the revisions to undo, and deleted since, exists neither before them
    // nor now.
    if (current === undefined && initial === undefined && trace?.run === undefined) return;
    hasKeys = true;
    if (knowsKeys && trace?.run === undefined) return;
    const isLatest = current?.mod_revision === (trace ? trace.latest : initial)?.mod_revision;
    // If the events do not lead to the key's current version, some events are missing. That can happen because a watch
    // never ends, and older etcd releases do not reliably report when it has caught up.
    if (past.isLive && !isLatest) {
      throw new OperationError('incomplete-history', 'the server did not send the whole history: nothing was changed', {
        details: [
          hint`run it again; if the endpoint is a proxy, give a member's own address with --only-endpoints=URL`,
        ],
      });
    }
    if (trace?.run === undefined) return;
    const { before, after } = trace.run;
    const wanted = before === INITIAL ? initial : before;
    if (isSame(current, wanted) || isSame(after, wanted)) return;
    const laterRevisions =
      isLatest || current === undefined ? trace.laterRevisions : [...trace.laterRevisions, current.mod_revision];
    const isModified = laterRevisions.length > 0 || !isLatest;
    if (!isLaterKnown && !isModified && current === undefined) unconfirmed++;
    visit({ key, current, wanted, isModified, laterRevisions });
  });
  if (unconfirmed > 0) {
    reading.onWarning?.(
      warning`the cluster's history after the snapshot is compacted, so keys that the rollback recreates may have been written and deleted since the snapshot: ${unconfirmed}`,
    );
  }
  return hasKeys;
}

/**
 * Marks the keys that were written after the snapshot. If a key is missing both in the snapshot and now, it may still
 * have been created and deleted in between. Only the cluster's history shows that. Returns whether that history reaches
 * back to the snapshot.
 */
async function markLaterWrites(reading: Reading, snapshot: Past, range: KeyRange, traces: Traces): Promise<boolean> {
  const { revision } = reading.reader.store;
  if (snapshot.revision >= revision || !traces.hasUndoneDeletion) return true;
  const mark = (version: Version): void => traces.add(version, 'after-snapshot');
  const { cutAt } = await readEvents(reading, { range, start: snapshot.revision + 1n }, mark);
  if (cutAt !== undefined && cutAt < revision)
    await readEvents(reading, { range, start: cutAt, mayStartAtCompaction: true }, mark);
  return cutAt === undefined;
}

const compacted = (revision: bigint): OperationError =>
  new OperationError('compacted', `revision ${revision} has been compacted: nothing was changed`);

async function* reportingCompaction(pages: Pages, revision: bigint): Pages {
  try {
    yield* pages;
  } catch (error) {
    throw isCompacted(error) ? compacted(revision) : error;
  }
}

export const clusterPast = (reading: Reading): Past => ({
  isLive: true,
  revision: reading.reader.store.revision,
  versions: clusterVersions(reading.reader),
  pagesAt: (range, revision) => reportingCompaction(reading.reader.pagesAt(range, revision), revision),
  async events(range, revisions, visit) {
    const [start, last] = spanOf(revisions);
    // The revisions between two intervals are not undone, so they can hide a change that is.
    const keysChangedUntil = revisions.length === 1 ? last : undefined;
    const isMassChange = revisions.reduce((sum, { from, to }) => sum + to - from + 1n, 0n) > MASS_REVISIONS;
    const { cutAt, isExact } = await readEvents(reading, { range, start, keysChangedUntil, isMassChange }, visit);
    if (cutAt !== undefined) throw compacted(start - 1n);
    return isExact;
  },
});

/** Visits the cluster's changes from a revision on. `cutAt` is the compacted revision if some of them are compacted. */
async function readEvents(
  { reader, onWarning }: Reading,
  question: Question,
  visit: VisitChange,
): Promise<{ readonly cutAt?: bigint | undefined; readonly isExact: boolean }> {
  const route = await reader.route(question);
  try {
    const cutAt = await route.replay((type, kv) => visit(kv, type === Event_EventType.DELETE));
    return { cutAt, isExact: route.isExact };
  } catch (error) {
    // A stalled watch is only a warning. The comparison with the current keys detects every missing event, except for
    // keys that were created and deleted again.
    if (!(error instanceof OperationError) || error.reason !== 'stalled') throw error;
    onWarning?.(
      warning`could not confirm that the whole history was read: a key that was created and deleted again may go unnoticed`,
    );
    return { isExact: false };
  }
}
