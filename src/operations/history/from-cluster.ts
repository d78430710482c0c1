import { type KeyRange, rawText } from '../../base/index.ts';
import { memorySpool } from '../../base/files/spool.ts';
import { SpooledList } from '../../base/files/spooled-list.ts';
import { eachKey } from '../../client/pages/pages.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { Collector, DELETE, type HistoryOptions, type KeyHistory, PUT } from './collector.ts';
import { eventPacking } from './event-packing.ts';
import { type PastDependencies, PastReader } from './past-reader.ts';
import { connectCurrent } from './store.ts';

interface HistoryDependencies extends PastDependencies {
  readonly access: ClusterAccess;
  readonly onProgress?: ((progress: { readonly done: bigint; readonly total: bigint }) => void) | undefined;
}

type Changes = Pick<KeyHistory, 'events' | 'omitted' | 'omitsMore'>;

/**
 * Reads the history of a range up to the current revision. Starts again if it is compacted meanwhile.
 * @throws ClientError, OperationError, the signal's reason
 */
export async function readHistory(
  dependencies: HistoryDependencies,
  range: KeyRange,
  options: HistoryOptions,
): Promise<KeyHistory> {
  const { access, signal } = dependencies;
  const first = new PastReader(await connectCurrent(access, range, signal), dependencies);
  return first.retryIfCompacted(range, async (reader, compactRevision) => {
    const { header, warnings } = reader.store;
    const changes =
      (await readNewest(reader, range, options, compactRevision)) ??
      (await readAll(dependencies, reader, range, options, compactRevision));
    return typeof changes === 'bigint' ? changes : { header, ...changes, compactRevision, warnings };
  });
}

/**
 * Looks for the changes that a limit leaves in the newest revisions alone.
 * @returns undefined if there are too few changes, or the revision of a new compaction
 */
async function readNewest(
  reader: PastReader,
  range: KeyRange,
  options: HistoryOptions,
  compacted: bigint,
): Promise<Changes | bigint | undefined> {
  if (options.limit === 0) return undefined;
  const start = compacted || startOf(options, reader.store.revision);
  const withPrevious = options.withPrevious ? ('all' as const) : undefined;
  const question = { range, start, withPrevious, mayStartAtCompaction: true };
  // One more change proves that the limit leaves something out.
  for await (const route of reader.recentRoutes(question, options.limit + 1)) {
    const collector = new Collector(options);
    const cutAt = await route.replay((type, kv, previous) =>
      collector.add(type, kv, options.withPrevious ? previous : undefined),
    );
    if (cutAt !== undefined) return cutAt;
    const changes = collector.result();
    if (changes.omitted > 0) return { ...changes, omitsMore: true };
  }
  return undefined;
}

/** @returns the revision of a new compaction, if there is one */
async function readAll(
  { onProgress }: HistoryDependencies,
  reader: PastReader,
  range: KeyRange,
  options: HistoryOptions,
  compacted: bigint,
): Promise<Changes | bigint> {
  const { revision } = reader.store;
  const start = compacted || startOf(options, revision);
  // After a late start, the collector does not get the version before the first event of each key.
  const needsPrevious = options.withPrevious && compacted === 0n && start > 1n;
  const withPrevious = needsPrevious ? 'all' : undefined;
  const route = await reader.route({ range, start, withPrevious, mayStartAtCompaction: true });
  const collector = new Collector(options);
  const written = compacted > 0n ? await addKept(collector, reader, range, compacted) : new Set<string>();
  const isNew = (type: number, kv: KeyValue): boolean =>
    kv.mod_revision > compacted || (type === DELETE && !written.has(rawText(kv.key)));
  const base = compacted || start - 1n;
  let reached = 0n;
  const cutAt = await route.replay((type, kv, previous) => {
    if (isNew(type, kv)) collector.add(type, kv, needsPrevious ? previous : undefined);
    if (kv.mod_revision === reached) return;
    reached = kv.mod_revision;
    onProgress?.({ done: reached - base, total: revision - base });
  });
  return cutAt ?? collector.result();
}

/**
 * Returns the revision at which reading starts: one before the first that is wanted. A compaction at the wanted
 * revision may have removed its deletions, and the server reports it only to a watch that starts earlier.
 */
function startOf({ fromRevision = 0n }: HistoryOptions, latest: bigint): bigint {
  if (fromRevision <= 1n) return 1n;
  return fromRevision > latest ? latest : fromRevision - 1n;
}

/**
 * Adds the versions that a compaction has kept.
 * @returns the keys that were written at that revision, perhaps after a deletion in the same transaction
 */
async function addKept(collector: Collector, reader: PastReader, range: KeyRange, compacted: bigint) {
  const written = new Set<string>();
  for await (const kv of eachKey(reader.pagesAt(range, compacted))) {
    collector.add(PUT, kv);
    if (kv.mod_revision === compacted) written.add(rawText(kv.key));
  }
  return written;
}

/**
 * Brings a limited history up to date, and reads only the revisions after it.
 * @param read reads the history of the same range from a revision on, with the same limit
 */
export async function extendHistory(
  known: KeyHistory,
  limit: number,
  read: (fromRevision: bigint) => Promise<KeyHistory>,
): Promise<KeyHistory> {
  const last = known.header?.revision ?? 0n;
  const newer = await read(last + 1n);
  const isRestored = (newer.header?.revision ?? 0n) < last || newer.header?.cluster_id !== known.header?.cluster_id;
  if (isRestored || newer.compactRevision > 0n) return read(0n);
  const events = new SpooledList(eventPacking, memorySpool());
  for (const event of [...newer.events, ...known.events]) events.push(event);
  return {
    ...newer,
    events: events.items().slice(0, limit),
    omitted: newer.omitted + known.omitted + Math.max(0, events.length - limit),
    omitsMore: newer.omitsMore || known.omitsMore,
    compactRevision: known.compactRevision,
  };
}
