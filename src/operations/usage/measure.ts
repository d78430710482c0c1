import { childController, hint, prefixRange, warning } from '../../base/index.ts';
import { retry } from '../../base/waiting/retry.ts';
import { isCompacted } from '../../client/pages/pages.ts';
import type { Database } from '../../offline/snapshot/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { prefixLength } from '../../offline/snapshot/read/key-groups.ts';
import { positionOf } from '../../offline/snapshot/read/position.ts';
import { DOWNLOADS_PER_PICK, lagOf, MAX_DOWNLOADS } from '../backup/index.ts';
import { type MetricsDependencies, probeNamespace } from '../cluster/index.ts';
import type { TemporarySnapshots } from '../history/index.ts';
import { type KeyReader, openKeyReader, type ReadDependencies } from '../keys/index.ts';
import { clusterKeys, type KeySource, narrow, type Narrowing, type ScanSource, snapshotKeys } from '../source/index.ts';
import { Tally, type Usage, UsageCounter, type UsageRow } from './counter.ts';
import { countSharedLevels, sharedLevelsIn, skipSharedLevels } from './first-level.ts';
import { grouperOf, type Grouping } from './grouping.ts';
import { LargestKeys, type Rank } from './largest.ts';

interface Selection {
  readonly prefix: Uint8Array;
  /** Whether to read anyway, with a warning, if no member is proved to be up to date. */
  readonly allowStale?: boolean;
  /** Default: the latest. */
  readonly revision?: bigint;
  /** Narrows the keys of a cluster further. */
  readonly filterOf?: ((source: KeySource) => Promise<Narrowing>) | undefined;
}

export interface UsageOptions extends Selection {
  readonly by: Grouping;
  readonly depth: number;
  readonly delimiter: Uint8Array;
  /** Whether single keys get rows too. */
  readonly all?: boolean;
  /** Whether superseded and deleted revisions count too, which needs a snapshot. */
  readonly history?: boolean;
}

const skipsLevels = ({ prefix, by, depth, delimiter }: UsageOptions): boolean =>
  prefix.length === 0 && by === 'prefix' && depth > 0 && delimiter.length > 0;

/**
 * Sums the keys up by group.
 * @param shared at most this many levels are skipped, if all keys share them
 */
export async function sumUsage(source: ScanSource, options: UsageOptions, shared = 0): Promise<Usage> {
  const { prefix, by, depth } = options;
  const counter = await countKeys(source, { ...options, depth: shared + depth });
  return (shared > 0 ? skipSharedLevels(counter, options, shared) : counter).usage(by, prefix, depth);
}

/** Reads all keys, and returns how many levels `du` skips because the keys share them. */
export async function findSharedLevels(source: ScanSource, options: UsageOptions): Promise<number> {
  if (!skipsLevels(options)) return 0;
  const counter = await countKeys(source, { ...options, depth: Number.POSITIVE_INFINITY, all: false });
  return sharedLevelsIn(counter, options.delimiter).levels;
}

async function countKeys(source: ScanSource, options: UsageOptions): Promise<UsageCounter> {
  const { prefix, by, history = false } = options;
  const range = prefixRange(prefix);
  const counter = new UsageCounter(grouperOf(by, { ...options, skip: prefix.length }), history);
  for await (const page of source.scan(range)) for (const key of page) counter.add(key);
  if (history) await source.eachRecord?.(range, (key, valueSize) => counter.addRecord(key, valueSize));
  return counter;
}

export type GroupRow = UsageRow & {
  readonly name: Uint8Array;
  readonly isPrefix: boolean;
  readonly modRevision: bigint;
};

const newGroup = (name: Buffer, isPrefix: boolean) => ({ name, isPrefix, modRevision: 0n, tally: new Tally() });

/**
 * Yields the prefixes that are `depth` levels deep in key order, and then the total. Holds one prefix in memory at a
 * time.
 */
export async function* usageInKeyOrder(source: ScanSource, options: UsageOptions): AsyncGenerator<GroupRow> {
  const { prefix, delimiter, depth, all = false } = options;
  const levels = { skip: prefix.length, delimiter, depth };
  const total = newGroup(Buffer.from(prefix), true);
  const rowOf = ({ tally, ...group }: typeof total): GroupRow => ({ ...tally.row(group.name), ...group });
  const isShown = ({ isPrefix }: typeof total): boolean => depth > 0 && (isPrefix || all);
  let group: typeof total | undefined;
  for await (const page of source.scan(prefixRange(prefix))) {
    for (const { key, valueSize, modRevision } of page) {
      const length = prefixLength(key, levels) ?? key.length;
      if (group === undefined || group.name.compare(key, 0, length) !== 0) {
        if (group && isShown(group)) yield rowOf(group);
        group = newGroup(key.subarray(0, length), false);
      }
      group.isPrefix ||= key.length > length;
      for (const sum of [group, total]) {
        sum.tally.add(key.length, valueSize);
        if (modRevision > sum.modRevision) sum.modRevision = modRevision;
      }
    }
  }
  if (group && isShown(group)) yield rowOf(group);
  yield rowOf(total);
}

/** Reads the keys of a running cluster and sums them up. */
export async function measureUsage(dependencies: ReadDependencies, options: UsageOptions): Promise<Usage> {
  const { prefix, delimiter, allowStale, revision = 0n } = options;
  const reader = await openKeyReader(dependencies, prefixRange(prefix).key, allowStale);
  const read: KeyReader['range'] = (request) => reader.range({ ...request, ...(revision > 0n && { revision }) });
  // The levels that selected keys share are known only after all of these keys have been read.
  const countLevels = () => (options.filterOf ? Number.POSITIVE_INFINITY : countSharedLevels(read, delimiter));
  const shared = skipsLevels(options) ? await countLevels() : 0;
  return scanCluster(dependencies, reader, options, (source) => sumUsage(source, options, shared));
}

interface RankOptions extends Selection {
  readonly by: Rank;
  readonly limit: number;
}

/** Returns the keys that are largest, or were changed most often. */
export async function rankKeys(source: ScanSource, { prefix, by, limit }: RankOptions): Promise<Usage> {
  const largest = new LargestKeys(by, limit);
  for await (const page of source.scan(prefixRange(prefix), by === 'versions'))
    for (const key of page) largest.add(key);
  return { of: 'key', rows: largest.rows() };
}

/** Reads the keys of a running cluster and ranks them. */
export async function findLargestKeys(dependencies: ReadDependencies, options: RankOptions): Promise<Usage> {
  const reader = await openKeyReader(dependencies, prefixRange(options.prefix).key, options.allowStale);
  return scanCluster(dependencies, reader, options, (source) => rankKeys(source, options));
}

const compactedTwice = (cause: unknown): Error =>
  new OperationError('compacted', 'the history was compacted twice while the keys were read', {
    details: [hint`ask for a smaller prefix; du --history reads a snapshot, so a compaction cannot interrupt it`],
    cause,
  });

/** If the latest revision is compacted while it is read, `scan` runs once more, at a later revision. */
function scanCluster(
  dependencies: ReadDependencies,
  reader: KeyReader,
  { revision = 0n, filterOf }: Selection,
  scan: (source: ScanSource) => Promise<Usage>,
): Promise<Usage> {
  return retry(
    { attempts: 2, when: (error) => isCompacted(error) && revision <= 0n, exhausted: compactedTwice },
    async () => {
      const keys = clusterKeys(dependencies, () => reader, revision);
      return scan(await narrow(keys, filterOf));
    },
  );
}

interface HistoryDependencies extends ReadDependencies {
  readonly snapshots: TemporarySnapshots;
  readonly metrics?: MetricsDependencies | undefined;
}

/** Like `measureUsage`, but also counts superseded and deleted revisions. It downloads a snapshot. */
export async function measureHistory(dependencies: HistoryDependencies, options: UsageOptions): Promise<Usage> {
  const reader = await openKeyReader(dependencies, prefixRange(options.prefix).key, options.allowStale);
  const { metrics } = dependencies;
  if (
    (await reader.call((client) => probeNamespace({ client, bounds: () => reader.bounds() }, { metrics }))) ===
    'present'
  )
    dependencies.onWarning(
      warning`the gRPC proxy's namespace does not apply to the history, which has all keys under their full names`,
    );
  // The shared levels cannot be counted in advance, because deleted keys may have other prefixes than the live keys.
  const shared = skipsLevels(options) ? Number.POSITIVE_INFINITY : 0;
  const database = await currentSnapshot(reader, dependencies);
  const keys = snapshotKeys(database, childController(dependencies.signal).signal);
  return sumUsage(await narrow(keys, options.filterOf), { ...options, history: true }, shared);
}

/** Returns the first downloaded snapshot that has reached the revision of the reader's linearizable read. */
async function currentSnapshot(
  reader: KeyReader,
  { access, snapshots, signal }: HistoryDependencies,
): Promise<Database> {
  let { client } = reader.source;
  for (let attempt = 1; ; attempt++) {
    const database = await snapshots.download({ client, stallMs: access.requestTimeoutMs, signal });
    const { doubt } = lagOf(positionOf(database), reader.source);
    if (doubt === undefined) return database;
    snapshots.discard(database);
    if (attempt === MAX_DOWNLOADS)
      throw new OperationError('not-current', `the snapshot lacks recent writes: ${doubt}`);
    if (attempt % DOWNLOADS_PER_PICK === 0) client = await reader.reconnect();
  }
}
