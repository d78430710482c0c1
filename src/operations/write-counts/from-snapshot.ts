import type { Database } from '../../offline/snapshot/index.ts';
import { afterCompaction, type CountedWrites, type CountOptions, startCount } from './count.ts';

/** Counts the writes in the history of a database file. @throws SnapshotError, BboltError, the signal's reason */
export async function countSnapshotWrites(
  { database, signal }: { readonly database: Database; readonly signal?: AbortSignal | undefined },
  options: CountOptions,
): Promise<CountedWrites> {
  const { eachChange, revisionBounds } = await import('../../offline/snapshot/index.ts');
  const { revision: last, compacted } = revisionBounds(database, 0n);
  const { first, missed } = afterCompaction(options.firstRevision, compacted > 0n ? compacted : 0n);
  const { counter, add } = await startCount(options);
  await eachChange(database, { range: options.range, firstRevision: first, withPrevious: 'puts', signal }, add);
  return { counter, revisions: { first, last }, missed, warnings: [] };
}
