import { type Clock, formatMs, prefixRange } from '../../base/index.ts';
import type { Database } from '../../offline/snapshot/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { type KeyReader, openKeyReader, type ReadDependencies } from '../keys/index.ts';
import { UsageCounter } from './counter.ts';
import { countDatabase } from './database.ts';
import { countSharedLevels, skipSharedLevels } from './first-level.ts';
import { grouperOf, type Grouping } from './grouping.ts';
import { LargestKeys, type Rank } from './largest.ts';
import { sumKeys } from './live-keys.ts';
import type { Usage } from './usage.ts';

interface Selection {
  readonly prefix: Uint8Array;
  /** Whether to read, with a warning, if no member is current. */
  readonly allowStale?: boolean;
}

export interface UsageOptions extends Selection {
  readonly by: Grouping;
  readonly depth: number;
  readonly delimiter: Uint8Array;
}

const skipsLevels = ({ prefix, by, depth, delimiter }: UsageOptions): boolean =>
  prefix.length === 0 && by === 'prefix' && depth > 0 && delimiter.length > 0;

/** Reads the keys of a running cluster and sums them up. */
export async function measureUsage(dependencies: ReadDependencies, options: UsageOptions): Promise<Usage> {
  const { prefix, by, depth, delimiter, allowStale } = options;
  const range = prefixRange(prefix);
  const reader = await openKeyReader(dependencies, range.key, allowStale);
  const shared = skipsLevels(options) ? await countSharedLevels(reader.range, delimiter) : 0;
  const groupOf = await grouperOf(by, { skip: prefix.length, delimiter, depth: shared + depth });
  const counter = await sumKeys(reader, range, () => new UsageCounter(groupOf), dependencies.onProgress);
  return (shared > 0 ? skipSharedLevels(counter, options, shared) : counter).usage(by, prefix, depth);
}

/** Returns the keys that are largest, or were changed most often. */
export async function findLargestKeys(
  dependencies: ReadDependencies,
  { prefix, allowStale, by, limit }: Selection & { readonly by: Rank; readonly limit: number },
): Promise<Usage> {
  const request = { ...prefixRange(prefix), keys_only: by === 'versions' };
  const reader = await openKeyReader(dependencies, request.key, allowStale);
  const largest = await sumKeys(reader, request, () => new LargestKeys(by, limit), dependencies.onProgress);
  return { of: 'key', rows: largest.rows() };
}

interface HistoryDependencies extends ReadDependencies {
  readonly clock: Clock;
  /** Stores a snapshot for the duration of `work`. */
  readonly withDatabase: (
    snapshot: AsyncIterable<Uint8Array>,
    work: (database: Database, signal: AbortSignal) => Promise<void>,
  ) => Promise<void>;
}

/** Like `measureUsage`, with superseded and deleted revisions. Reads a snapshot; the progress is in its bytes. */
export async function measureHistory(dependencies: HistoryDependencies, options: UsageOptions): Promise<Usage> {
  const { prefix, by, depth, delimiter, allowStale } = options;
  const reader = await openKeyReader(dependencies, prefixRange(prefix).key, allowStale);
  // The live keys do not tell which levels the deleted ones share.
  const shared = skipsLevels(options) ? Number.POSITIVE_INFINITY : 0;
  const counter = new UsageCounter(
    await grouperOf(by, { skip: prefix.length, delimiter, depth: shared + depth }),
    true,
  );
  await withCurrentSnapshot(reader, dependencies, (database, signal) =>
    countDatabase(database, { prefix, revision: 0n, history: true, signal }, counter),
  );
  return (shared > 0 ? skipSharedLevels(counter, options, shared) : counter).usage(by, prefix, depth);
}

/** Calls `work` for the first snapshot that has the revision of the reader's proof. */
async function withCurrentSnapshot(
  reader: KeyReader,
  dependencies: HistoryDependencies,
  work: Parameters<HistoryDependencies['withDatabase']>[1],
): Promise<void> {
  const { positionOf } = await import('../../offline/snapshot/read/position.ts');
  const { DOWNLOADS_PER_PICK, lagOf, MAX_DOWNLOADS } = await import('../backup/index.ts');
  for (let attempt = 1; ; attempt++) {
    let doubt: string | undefined;
    await dependencies.withDatabase(download(reader, dependencies), async (database, signal) => {
      ({ doubt } = lagOf(positionOf(database), reader.source));
      if (doubt === undefined) await work(database, signal);
    });
    if (doubt === undefined) return;
    if (attempt === MAX_DOWNLOADS)
      throw new OperationError('not-current', `the snapshot lacks recent writes: ${doubt}`);
    if (attempt % DOWNLOADS_PER_PICK === 0) await reader.reconnect();
  }
}

/** Yields a snapshot. The request timeout applies to each chunk. */
async function* download(
  { call }: KeyReader,
  { access, clock, onProgress }: HistoryDependencies,
): AsyncGenerator<Uint8Array, undefined> {
  const stalled = new AbortController();
  const startTimer = (): (() => void) => clock.after(access.requestTimeoutMs, () => stalled.abort());
  const chunks = await call(async ({ maintenance }) => maintenance.snapshot({ signal: stalled.signal }));
  let stopTimer = startTimer();
  let size = 0;
  try {
    for await (const { blob, remaining_bytes: left } of chunks) {
      stopTimer();
      yield blob;
      size += blob.length;
      onProgress?.(size, size + Number(left));
      stopTimer = startTimer();
    }
  } catch (error) {
    if (!stalled.signal.aborted) throw error;
    throw new OperationError('stalled', `the member sent no data for ${formatMs(access.requestTimeoutMs)}`);
  } finally {
    stopTimer();
  }
}
