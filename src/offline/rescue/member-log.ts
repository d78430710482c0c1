/** A member acknowledges a write when its log has it. If the member is killed, its database lacks the last writes. */
import { dirname } from 'node:path';
import { bugBehind } from '../../base/bugs.ts';
import { etcdutl, hint, type KeyRange, type Message, messageOf, printable, rangeContains } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { dataDirPaths } from '../../storage/schema/index.ts';
import { logExists } from '../../storage/wal/index.ts';
import { readDatabase, type StoredPosition, storedPosition, unusedPath } from '../snapshot/index.ts';
import { salvageCommand } from './advice.ts';
import { MemorySpool } from './compact/plan.ts';
import { readRemains } from './database/remains.ts';
import { findProblems } from './inspect/findings.ts';
import { readSubject } from './inspect/inspect.ts';
import { liftsRestriction } from './log/admission.ts';
import { touches } from './log/list.ts';
import { SurvivingLog } from './log/surviving-log.ts';
import type { SourcePaths } from './paths.ts';
import { replay } from './salvage/replay.ts';
import { type RescueDependencies, type Steps, Workspace } from './workspace.ts';

export interface MemberFiles extends SourcePaths {
  /** The path that the user has given. */
  readonly path: string;
  readonly database: string;
}

/**
 * Refuses to read a range from the database of a data directory if later entries of its log change a key there. That includes
 * entries that are not marked as committed, because a killed member often has not recorded that for its last write.
 * @throws OperationError `log-ahead`, `log-unread`; the errors of a damaged database; the signal's reason
 */
export async function refuseNewerLog(
  dependencies: RescueDependencies,
  member: MemberFiles,
  range: KeyRange,
): Promise<void> {
  const position = readDatabase(dependencies.files, member.database, storedPosition);
  const key = await withLog(dependencies, member, (work) => work.run(findChangedKey(work, member, position, range)));
  if (key === undefined) return;
  const message = `the log in ${member.path} has a change of ${printable(key)} that its database lacks`;
  throw new OperationError('log-ahead', message, { details: waysToRead(dependencies, member) });
}

/**
 * Refuses a member on whose log or .snap files etcd would not start safely.
 * @throws OperationError `log-unread`; the signal's reason
 */
export async function requireSoundLog(dependencies: RescueDependencies, member: MemberFiles): Promise<void> {
  const { path, database, dataDir, walDir = '', snapDir = dirname(database) } = member;
  const paths = { ...dataDirPaths(dataDir ?? snapDir), database, snapDir, walDir };
  const findings = await withLog(dependencies, member, async (work) =>
    work.run(findProblems(await readSubject(work, paths))),
  );
  const damage = findings.find(({ part, severity }) => part !== 'database' && severity !== 'notice');
  if (damage === undefined) return;
  throw new OperationError('log-unread', `${path} is damaged: ${damage.message}`, {
    details: [
      hint`for advice on how to recover, run: ${etcdutl`inspect ${path}`}`,
      hint`to check only the database, give the path ${database}`,
    ],
  });
}

/** Runs `read`, and refuses the member if its log is missing, or if `read` fails. */
async function withLog<T>(
  dependencies: RescueDependencies,
  member: MemberFiles,
  read: (work: Workspace) => Promise<T>,
): Promise<T> {
  using work = new Workspace(dependencies);
  let isMissing = false;
  try {
    isMissing = member.walDir === undefined || !logExists(work.files, member.walDir);
    if (isMissing) throw new Error('it is not there');
    return await read(work);
  } catch (cause) {
    dependencies.signal?.throwIfAborted();
    if (bugBehind(cause)) throw cause;
    const message = `cannot read the log in ${member.path}, which may have writes that its database lacks: ${messageOf(cause)}`;
    const elsewhere = isMissing ? [hint`if etcd runs with --wal-dir, add that flag to the next command`] : [];
    throw new OperationError('log-unread', message, { details: [...elsewhere, ...waysToRead(dependencies, member)] });
  }
}

function waysToRead({ files }: RescueDependencies, { path, database, dataDir = path }: MemberFiles): Message[] {
  const output = unusedPath(files, 'salvaged', '.db', [dataDir]);
  return [
    hint`make a snapshot that has all writes, and read that file: ${salvageCommand({ source: path, output, allEntries: true })}`,
    hint`or read the older values, by giving the path ${database}`,
  ];
}

/** Only a replay tells a write from a refused request or a failed comparison, which the log has too. */
function* findChangedKey(
  work: Workspace,
  { walDir, snapDir, database: path }: MemberFiles,
  { index, precision }: StoredPosition,
  range: KeyRange,
): Steps<Uint8Array | undefined> {
  const log = yield* SurvivingLog.read(work, walDir);
  // Damage among the entries that the database has applied hides no write.
  const [damage] = log.damages;
  if (damage !== undefined && (!log.hasCleanEnd || log.lastRunIndex > index + 1n)) throw new Error(damage);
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
      noteOutcome(entry, written) {
        // Before etcd 3.5, the database may have this entry already. The requests before it were then refused.
        if (precision !== 'exact' && liftsRestriction(entry)) changed = undefined;
        changed ??= written.map((row) => work.records.key(row)).find((key) => rangeContains(range, key));
      },
    },
  );
  return changed;
}
