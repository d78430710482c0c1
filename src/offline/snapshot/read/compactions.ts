import type { Database } from '../../../storage/bbolt/index.ts';
import { damagedRecord } from './key-records.ts';
import { META, META_BUCKET, RevisionKey } from '../../../storage/schema/index.ts';

/** The compactions of a database's history. */
export interface Compactions {
  /** The revision of the last completed compaction; undefined if there was none. */
  readonly finished: bigint | undefined;
  /** The revision of the last requested compaction. */
  readonly scheduled: bigint | undefined;
}

/** @throws SnapshotError `invalid`, BboltError */
export function readCompactions(database: Database): Compactions {
  const meta = database.bucket(META_BUCKET);
  const read = (name: string): bigint | undefined => {
    const bytes = meta?.get(name);
    if (!bytes) return undefined;
    const revision = new RevisionKey();
    const problem = revision.read(bytes, 0, bytes.length);
    if (problem) throw damagedRecord(`cannot parse ${name}: ${problem}`);
    return revision.main;
  };
  return { finished: read(META.finishedCompaction), scheduled: read(META.scheduledCompaction) };
}

/**
 * Returns the compaction revision that a member has after startup, once it has completed any scheduled compaction.
 * Returns -1 if there was no compaction.
 */
export function compactedRevision({ finished, scheduled }: Compactions): bigint {
  const done = finished ?? -1n;
  return scheduled !== undefined && scheduled > done ? scheduled : done;
}

/** Whether all requested compactions are complete, so that only the latest record of each compacted key is left. */
export function isSettled({ finished, scheduled }: Compactions): boolean {
  return scheduled === undefined || scheduled <= (finished ?? -1n);
}
