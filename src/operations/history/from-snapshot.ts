import type { KeyRange } from '../../base/index.ts';
import type { Database } from '../../offline/snapshot/index.ts';
import { Collector, DELETE, type HistoryOptions, type KeyHistory, PUT } from './collector.ts';

/** Reads the history of a range from a database file. @throws SnapshotError, BboltError, the signal's reason */
export async function readSnapshotHistory(
  { database, signal }: { readonly database: Database; readonly signal?: AbortSignal | undefined },
  range: KeyRange,
  options: HistoryOptions,
): Promise<KeyHistory> {
  const { eachRecord, revisionBounds, storedPosition } = await import('../../offline/snapshot/index.ts');
  const { revision, compacted } = revisionBounds(database, 0n);
  const collector = new Collector(options);
  await eachRecord(database, { range, signal }, (key, _size, record) => {
    const { createRevision, version, lease, value } = record.keyValue;
    collector.add(record.revision.isTombstone ? DELETE : PUT, {
      key,
      create_revision: createRevision,
      mod_revision: record.revision.main,
      version,
      value,
      lease,
    });
  });
  const header = { cluster_id: 0n, member_id: 0n, revision, raft_term: storedPosition(database).term };
  const isCut = compacted > 0n && compacted >= (options.fromRevision ?? 0n);
  return { header, ...collector.result(), compactRevision: isCut ? compacted : 0n, warnings: [] };
}
