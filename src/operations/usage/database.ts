import { prefixRange } from '../../base/index.ts';
import type { Database } from '../../offline/snapshot/index.ts';
import type { UsageCounter } from './counter.ts';

interface Counting {
  readonly prefix: Uint8Array;
  /** The revision to read the keys at; 0: the latest. */
  readonly revision: bigint;
  /** Whether to count superseded and deleted revisions too. */
  readonly history: boolean;
  readonly signal: AbortSignal;
}

/** Counts the keys of a snapshot or data directory. */
export async function countDatabase(
  database: Database,
  { prefix, revision, history, signal }: Counting,
  counter: UsageCounter,
): Promise<void> {
  const { eachRecord, liveKeys } = await import('../../offline/snapshot/index.ts');
  const range = prefixRange(prefix);
  for await (const { key, valueSize } of liveKeys(database, { range, revision, signal }))
    counter.addKey(key, valueSize);
  if (history) await eachRecord(database, { range, signal }, (key, valueSize) => counter.addRecord(key, valueSize));
}
