/** A member acknowledges a write when its log has it. If the member is killed, its database lacks the last writes. */
import { hint, type KeyRange, printable, rangeContains } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { type DataDirPaths, dataDirPaths } from '../../storage/schema/index.ts';
import { type Database, type StoredPosition, storedPosition, unusedPath } from '../snapshot/index.ts';
import { salvageCommand } from './advice.ts';
import { MemorySpool } from './compact/plan.ts';
import { readRemains } from './database/remains.ts';
import { liftsRestriction } from './log/admission.ts';
import { touches } from './log/list.ts';
import { SurvivingLog } from './log/surviving-log.ts';
import { replay } from './salvage/replay.ts';
import { type RescueDependencies, type Steps, Workspace } from './workspace.ts';

/**
 * Refuses to read a range from the database of a data directory if later entries of its log change a key there. That includes
 * entries that are not marked as committed, because a killed member often has not recorded that for its last write.
 * @throws OperationError `log-ahead`; the signal's reason
 */
export async function refuseNewerLog(
  dependencies: RescueDependencies,
  dataDir: string,
  database: Database,
  range: KeyRange,
): Promise<void> {
  const paths = dataDirPaths(dataDir);
  const work = new Workspace(dependencies);
  const key = await work
    .run(findChangedKey(work, paths, storedPosition(database), range))
    // If the log cannot be read, the database has all that is left.
    .catch(() => dependencies.signal?.throwIfAborted())
    .finally(() => work.close());
  if (!key) return;
  const output = unusedPath(work.files, 'salvaged', '.db', [dataDir]);
  throw new OperationError(
    'log-ahead',
    `the log in ${dataDir} has a change of ${printable(key)} that its database lacks`,
    {
      details: [
        hint`make a snapshot that has all writes, and read that file: ${salvageCommand({ source: dataDir, output, allEntries: true })}`,
        hint`or read the older values, by giving the path ${paths.database}`,
      ],
    },
  );
}

/** Only a replay tells a write from a refused request or a failed comparison, which the log has too. */
function* findChangedKey(
  work: Workspace,
  { walDir, snapDir, database: path }: DataDirPaths,
  { index, precision }: StoredPosition,
  range: KeyRange,
): Steps<Uint8Array | undefined> {
  const log = yield* SurvivingLog.read(work, walDir);
  let mayChange = false;
  for (const entry of log.entries(index + 1n)) mayChange ||= entry.kind === 'lease_revoke' || touches(entry, range);
  if (!mayChange) return undefined;
  const database = yield* readRemains(work, path, { log, snapDir });
  const job = { work, log, spool: new MemorySpool(), options: { allEntries: true }, appliedRevision: 0n };
  let changed: Uint8Array | undefined;
  yield* replay(
    { ...job, commit: log.commit, formerMembers: [] },
    { ...database, index },
    {
      after(entry, written) {
        // Before etcd 3.5, the database may have this entry already. The requests before it were then refused.
        if (precision !== 'exact' && liftsRestriction(entry)) changed = undefined;
        changed ??= written.map((row) => work.records.key(row)).find((key) => rangeContains(range, key));
      },
    },
  );
  return changed;
}
