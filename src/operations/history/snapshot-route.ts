/** Reads the history of a running cluster from a snapshot of that cluster. */
import { equalBytes, hint, type KeyRange } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { isCompacted } from '../../client/pages/pages.ts';
import type { Database } from '../../offline/snapshot/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { isBehindProxy, isTransient, type MetricsDependencies, probeNamespace } from '../cluster/index.ts';
import { DELETE, PUT } from './collector.ts';
import { replay } from './replay.ts';
import { compactedRoute, isCut, type Question, type Route, watchedOf } from './route.ts';
import type { Store } from './store.ts';
import type { TemporarySnapshots } from './temporary-snapshots.ts';

const MAX_DOWNLOADS = 4;
/** The memory for the keys of one listing. A rollback lists two revisions at the same time. */
const LISTING_BYTES = 8 * 1024 * 1024;
/** A page ends with the key that reaches this size. */
const PAGE_BYTES = 32 * 1024;

/** Commands that read a small history do not need the code for database files. */
const loadReaders = () => import('../../offline/snapshot/index.ts');

interface Dependencies {
  readonly store: Store;
  readonly snapshots: TemporarySnapshots;
  readonly metrics?: MetricsDependencies | undefined;
  readonly signal: AbortSignal | undefined;
  /** Whether the revisions from `start` on may be read with a watch. */
  readonly mayWatch: (start: bigint) => Promise<boolean>;
}

/**
 * Returns a snapshot that holds the store's history, except perhaps for its last few revisions. Behind a proxy, a
 * download may come from a member that is behind, or from another cluster. The cluster may also have been restored.
 * Returns undefined if etcd's gRPC proxy has a namespace, or sends a snapshot that is not proved to fit.
 * @throws the errors of a download; OperationError `stale-answer`
 */
export async function snapshotOf(dependencies: Dependencies): Promise<Database | undefined> {
  const { store, snapshots, metrics, signal } = dependencies;
  if ((await probeNamespace(store, { metrics })) === 'present') return undefined;
  const { latest } = snapshots;
  if (latest !== undefined && (await holdsHistory(dependencies, latest))) return latest;
  let { client } = store;
  for (let attempt = 1; attempt <= MAX_DOWNLOADS; attempt++) {
    try {
      const database = await snapshots.download({ client, stallMs: store.requestTimeoutMs, signal });
      if (await holdsHistory(dependencies, database)) return database;
      snapshots.discard(database);
      if (await isBehindProxy(client, store.bounds())) return undefined;
    } catch (error) {
      // If the member has gone down, another member can send the snapshot.
      const isBroken = isTransient(error) || (error instanceof OperationError && error.reason === 'stalled');
      if (!isBroken || attempt > 1) throw error;
    }
    client = await store.reconnect();
  }
  throw new OperationError('stale-answer', `no snapshot had the cluster's history up to revision ${store.revision}`, {
    details: [
      'the cluster was restored, or the endpoint leads to members whose data differ',
      hint`if the endpoint is a proxy, give a member's own address with --only-endpoints=URL`,
    ],
  });
}

/** A snapshot names no cluster, so the newest change that both should have is compared. */
async function holdsHistory({ store, mayWatch }: Dependencies, database: Database): Promise<boolean> {
  const { changeAt, revisionBounds } = await loadReaders();
  const { revision: last } = revisionBounds(database, 0n);
  const isBehind = last < store.revision;
  if (isBehind && !(await mayWatch(last + 1n))) return false;
  const revision = isBehind ? last : store.revision;
  const change = changeAt(database, revision);
  const fitsUnproved = async (): Promise<boolean> => !(await isBehindProxy(store.client, store.bounds()));
  const readAt = async (at: bigint) =>
    (await store.range({ key: change?.key ?? Uint8Array.of(0), revision: at })).kvs.at(0);
  try {
    // Also without a change to compare, this read fails if the cluster's revision has gone back.
    const kv = await readAt(revision);
    if (change === undefined) return await fitsUnproved();
    // A key is also absent if the endpoint has never shown it.
    if (kv === undefined)
      return change.version === 0n && ((await fitsUnproved()) || (await readAt(revision - 1n)) !== undefined);
    return kv.mod_revision === revision && kv.version === change.version && equalBytes(kv.value, change.value);
  } catch (error) {
    if (!isCompacted(error)) throw error;
    // The history is then read from this snapshot alone, and is not mixed with the cluster's history.
    return !isBehind && fitsUnproved();
  }
}

/** Reads the changes up to the store's revision from a snapshot, and any changes that it lacks with a watch. */
export async function snapshotRoute(
  { store, signal }: Pick<Dependencies, 'store' | 'signal'>,
  database: Database,
  question: Question,
): Promise<Route> {
  const { eachChange, revisionBounds } = await loadReaders();
  const { revision: last, compacted } = revisionBounds(database, 0n);
  const { range, start, withPrevious } = question;
  if (isCut(question, compacted)) return compactedRoute(compacted);
  return {
    isExact: last >= store.revision,
    async replay(visit) {
      const revisions = { firstRevision: start, lastRevision: store.revision };
      await eachChange(database, { range, ...revisions, withPrevious, signal }, (kv, previous) =>
        visit(kv.version === 0n ? DELETE : PUT, kv, previous),
      );
      if (last >= store.revision) return undefined;
      return replay(store, watchedOf(question), last < start ? start : last + 1n, signal, visit);
    },
  };
}

/** Whether a snapshot has the keys of a revision. */
export async function hasRevision(database: Database, revision: bigint): Promise<boolean> {
  const { revision: last, compacted } = (await loadReaders()).revisionBounds(database, 0n);
  return revision >= compacted && revision <= last;
}

/** Yields the keys of a range at a revision, in small pages. Each call scans the whole file. */
export async function* snapshotPages(
  database: Database,
  options: { readonly range: KeyRange; readonly revision: bigint; readonly signal: AbortSignal | undefined },
  matches: (key: Uint8Array) => boolean = () => true,
): AsyncGenerator<readonly KeyValue[], undefined> {
  let page: KeyValue[] = [];
  let bytes = 0;
  for await (const live of (await loadReaders()).liveKeys(database, { ...options, budget: LISTING_BYTES })) {
    if (!matches(live.key)) continue;
    page.push(live.read());
    bytes += live.key.length + live.valueSize;
    if (bytes < PAGE_BYTES) continue;
    yield page;
    page = [];
    bytes = 0;
  }
  if (page.length > 0) yield page;
}
