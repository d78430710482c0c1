/** Finds the keys that differ from the state that a rollback aims at. */
import { compareBytes, type KeyRange } from '../../base/index.ts';
import { isCompacted } from '../../client/pages.ts';
import { Event_EventType } from '../../protocol/wire/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { replay, type Store } from '../history/index.ts';
import { isSame, joinByKey, nameOf, type Pages, type Version } from './changes.ts';
import { includesRevision, type Revisions, spanOf } from './revisions.ts';

/** Where earlier states are read: the cluster's history, or a snapshot. */
export interface Past {
  /** Whether it is the cluster's history, and so leads up to the current state. */
  readonly isLive: boolean;
  /** Its latest revision. */
  readonly revision: bigint;
  pagesAt(range: KeyRange, revision: bigint): Pages;
  /** Visits the changes from a revision on, in order. The version is only valid during the call. */
  events(range: KeyRange, from: bigint, visit: (version: Version, isDeletion: boolean) => void): Promise<void>;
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
}

interface Reading {
  readonly store: Store;
  readonly signal?: AbortSignal | undefined;
  readonly onWarning?: (text: string) => void;
}

/**
 * Visits the differences in the order of their keys. They are views of whole pages, so what is kept has to be copied.
 * @returns whether any key of the range exists now or in the target
 */
export async function eachDifference(
  reading: Reading,
  range: KeyRange,
  target: RollbackTarget,
  visit: (difference: Difference) => void,
): Promise<boolean> {
  const { store } = reading;
  const past = target.snapshot ?? clusterPast(reading);
  if (target.kind === 'undo') return eachUndone(reading, past, range, target.revisions, visit);
  // Revision 1 is the empty store, and etcd reads revision 0 as the current one. A snapshot checks its own.
  if (past.isLive) requireRevision(target.revision, 1n, past);
  let hasKeys = false;
  const states = [store.pagesAt(range, store.revision), past.pagesAt(range, target.revision)];
  await joinByKey(states, (key, [current, wanted]) => {
    hasKeys = true;
    if (!isSame(current, wanted)) visit({ key, current, wanted, isModified: false });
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

/** A key before its first change in the revisions that are read. */
const INITIAL = Symbol('initial');

/** What happened to a key from the first revision to undo on. Undefined versions are deletions. */
interface Trace {
  readonly key: Uint8Array;
  latest: Version | undefined;
  /** The last unbroken run of writes to undo: the version before it, and the one that it left. */
  run?: { readonly before: Version | undefined | typeof INITIAL; readonly after: Version | undefined };
  /** Whether a write that stays has followed the run. */
  isModified: boolean;
}

async function readTraces(past: Past, range: KeyRange, revisions: Revisions): Promise<Map<string, Trace>> {
  const traces = new Map<string, Trace>();
  await past.events(range, spanOf(revisions)[0], (event, isDeletion) => {
    const known = traces.get(nameOf(event.key));
    const trace: Trace = known ?? { key: Buffer.from(event.key), latest: undefined, isModified: false };
    const version = isDeletion ? undefined : { ...event, key: trace.key, value: Buffer.from(event.value) };
    const isUndone = includesRevision(revisions, event.mod_revision);
    if (isUndone) {
      const before = trace.run && !trace.isModified ? trace.run.before : known ? trace.latest : INITIAL;
      trace.run = { before, after: version };
    }
    trace.isModified = !isUndone;
    trace.latest = version;
    traces.set(nameOf(trace.key), trace);
  });
  return traces;
}

async function eachUndone(
  reading: Reading,
  past: Past,
  range: KeyRange,
  revisions: Revisions,
  visit: (difference: Difference) => void,
): Promise<boolean> {
  const { store } = reading;
  const [first, last] = spanOf(revisions);
  for (const revision of [first, last]) requireRevision(revision, 2n, past);
  const traces = await readTraces(past, range, revisions);
  const isLaterKnown = past.isLive || (await markLaterWrites(reading, past, range, traces));
  let unconfirmed = 0;
  let hasKeys = false;
  const states = [store.pagesAt(range, store.revision), past.pagesAt(range, first - 1n), undoneKeys(traces)];
  await joinByKey(states, (key, [current, initial]) => {
    hasKeys = true;
    const trace = traces.get(nameOf(key));
    const isLatest = current?.mod_revision === (trace ? trace.latest : initial)?.mod_revision;
    // A watch has no end, and older releases do not tell reliably when it has delivered everything.
    if (past.isLive && !isLatest) {
      throw new OperationError('incomplete-history', 'the server did not send the whole history: nothing was changed', {
        details: ["hint: run it again; if the endpoint is a proxy, give a member's own address with --endpoints"],
      });
    }
    if (trace?.run === undefined) return;
    const { before, after } = trace.run;
    const wanted = before === INITIAL ? initial : before;
    if (isSame(current, wanted) || isSame(after, wanted)) return;
    const isModified = trace.isModified || !isLatest;
    if (!isLaterKnown && !isModified && current === undefined) unconfirmed++;
    visit({ key, current, wanted, isModified });
  });
  if (unconfirmed > 0) {
    reading.onWarning?.(
      `the cluster's history after the snapshot is compacted, so keys that are created again may have been written and deleted since: ${unconfirmed}`,
    );
  }
  return hasKeys;
}

/**
 * A key that is missing both in a snapshot and now may have been created and deleted again in between. Only the
 * cluster's history shows that. Returns whether it reaches back to the snapshot.
 */
async function markLaterWrites(
  reading: Reading,
  snapshot: Past,
  range: KeyRange,
  traces: ReadonlyMap<string, Trace>,
): Promise<boolean> {
  const isDeleted = ({ latest, isModified }: Trace): boolean => latest === undefined && !isModified;
  if (snapshot.revision >= reading.store.revision || ![...traces.values()].some(isDeleted)) return true;
  const mark = ({ key }: Version): void => {
    const trace = traces.get(nameOf(key));
    if (trace && trace.latest === undefined) trace.isModified = true;
  };
  const cutAt = await readEvents(reading, range, snapshot.revision + 1n, mark);
  if (cutAt !== undefined && cutAt < reading.store.revision) await readEvents(reading, range, cutAt, mark);
  return cutAt === undefined;
}

/** Adds the keys to the join that were created and deleted in between, and so are in neither state. */
async function* undoneKeys(traces: ReadonlyMap<string, Trace>): Pages {
  const keys = [...traces.values()].filter(({ run }) => run).map(({ key }) => key);
  yield keys.sort(compareBytes).map((key) => ({ key, value: key, lease: 0n, create_revision: 0n, mod_revision: 0n }));
}

const compacted = (revision: bigint): OperationError =>
  new OperationError('compacted', `revision ${revision} has been compacted: nothing was changed`);

const clusterPast = (reading: Reading): Past => ({
  isLive: true,
  revision: reading.store.revision,
  async *pagesAt(range, revision) {
    try {
      yield* reading.store.pagesAt(range, revision);
    } catch (error) {
      throw isCompacted(error) ? compacted(revision) : error;
    }
  },
  async events(range, from, visit) {
    if ((await readEvents(reading, range, from, visit)) !== undefined) throw compacted(from - 1n);
  },
});

/** Visits the cluster's changes from a revision on. Returns the compacted revision if some of them are compacted. */
async function readEvents(
  { store, signal, onWarning }: Reading,
  range: KeyRange,
  from: bigint,
  visit: Parameters<Past['events']>[2],
): Promise<bigint | undefined> {
  try {
    return await replay(store, range, from, signal, (type, kv) => visit(kv, type === Event_EventType.DELETE));
  } catch (error) {
    // The comparison with the current keys finds every missing event but these.
    if (!(error instanceof OperationError) || error.reason !== 'stalled') throw error;
    onWarning?.('the end of the history is not confirmed: a key that was created and deleted again may go unnoticed');
    return undefined;
  }
}
