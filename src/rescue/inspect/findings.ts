import { join } from 'node:path';
import { type FileSystem, printable } from '../../base/index.ts';
import { BboltError, Checker, Database } from '../../bbolt/index.ts';
import { type DataDirPaths, snapDatabaseName } from '../../schema/index.ts';
import {
  EMPTY_SNAPSHOT,
  readLog,
  readNewestSnapFile,
  readSnapshotMarks,
  type SnapshotMark,
  WalError,
} from '../../wal/index.ts';
import { isIntact, type Remains } from '../database/remains.ts';
import { compareWithLog } from '../log/evidence.ts';
import type { SurvivingLog } from '../log/surviving-log.ts';
import { Flag } from '../records.ts';
import type { Steps, Workspace } from '../workspace.ts';

export interface Finding {
  readonly part: 'database' | 'log' | 'snap';
  /**
   * - `fatal`: etcd does not start
   * - `unsafe`: etcd fails or serves wrong data, depending on its release and flags
   * - `notice`: etcd starts
   */
  readonly severity: 'fatal' | 'unsafe' | 'notice';
  readonly message: string;
}

export interface Subject {
  readonly work: Workspace;
  readonly paths: DataDirPaths;
  readonly log: SurvivingLog;
  /** Undefined if the file is missing or empty. */
  readonly database: Remains | undefined;
}

const finding = (part: Finding['part'], severity: Finding['severity'], message: string): Finding => ({
  part,
  severity,
  message,
});

/** Checks the files in the way in which etcd reads them when it starts, and against each other. */
export function* findProblems(subject: Subject): Steps<Finding[]> {
  const { log, paths, database } = subject;
  const findings = database ? yield* checkDatabase(subject, database) : [];
  if (!log.exists) {
    const message = `there is no log in ${paths.walDir}, so etcd would start as a new member; if the log is elsewhere, give --wal-dir`;
    return [...findings, finding('log', 'unsafe', message)];
  }
  try {
    const start = findStart(subject, findings);
    findings.push(...checkLog(subject, start));
    if (!database?.damaged.has('meta')) findings.push(...checkPositions(subject, start));
  } catch (error) {
    if (!(error instanceof WalError)) throw error;
    findings.push(finding('log', error.fault === 'snapshot-missing' ? 'unsafe' : 'fatal', error.message));
  }
  return findings;
}

function* checkDatabase({ work, log }: Subject, database: Remains): Steps<Finding[]> {
  const pages = yield* checkPages(work.files, database.path);
  // etcd may start if the whole tree is readable, as in a file that has lost only free pages at its end.
  if (pages?.message.startsWith('truncated database') && isIntact(database)) return [{ ...pages, severity: 'unsafe' }];
  if (pages) return [pages];
  const { records } = work;
  const { buckets, damaged, holes } = database;
  const findings: Finding[] = [];
  const unsafe = (message: string): void => void findings.push(finding('database', 'unsafe', message));
  if (database.validMetaPages < 2) findings.push(finding('database', 'notice', 'one of the two meta pages is damaged'));
  if (damaged.size > 0) unsafe(`invalid or missing buckets: ${[...damaged].join(', ')}`);
  if (holes[0]) unsafe(`records are invalid or missing, first near revision ${holes[0].from}`);
  if (buckets.count('alarm') > 0 || findings.some(({ severity }) => severity === 'unsafe')) return findings;
  const live = records.live(database.history);
  const { overwritten, deleted, confirmed } = yield* compareWithLog(work, log, live, buckets);
  const inLog = new Set(confirmed.filter((row) => records.is(row, Flag.ZEROED)));
  const suspects = [
    ['unsafe', 'keys that differ from the log', overwritten.concat(deleted)],
    [
      'notice',
      'values with a disk sector of zeros, which may be damage',
      live.filter((row) => records.is(row, Flag.ZEROED) && !inLog.has(row)),
    ],
  ] as const;
  for (const [severity, what, rows] of suspects) {
    if (rows[0] !== undefined)
      findings.push(
        finding('database', severity, `${what}: ${rows.length}, such as ${printable(records.key(rows[0]))}`),
      );
  }
  return findings;
}

/** bbolt panics at a page with a wrong header. What it does with other damage depends on its release. */
const WRONG_HEADER = /identifies itself as/;

function* checkPages(files: FileSystem, path: string): Steps<Finding | undefined> {
  const file = files.open(path, 'read');
  try {
    const { count, messages } = yield* new Checker(new Database(file)).run();
    const fatal = messages.find((message) => WRONG_HEADER.test(message));
    if (count === 0) return undefined;
    return finding(
      'database',
      fatal ? 'fatal' : 'unsafe',
      `${fatal ?? messages[0]}${count > 1 ? `, and ${count - 1} more` : ''}`,
    );
  } catch (error) {
    if (error instanceof BboltError) return finding('database', 'fatal', error.message);
    throw error;
  } finally {
    file.close();
  }
}

/** The snapshot from which etcd reads the log. Before 3.7, it needs the .snap file. */
function findStart({ work: { files }, paths, database, log }: Subject, findings: Finding[]): SnapshotMark {
  const marks = readSnapshotMarks(files, paths.walDir);
  const newest = marks.at(-1) ?? EMPTY_SNAPSHOT;
  const onBroken = (_path: string, { message }: WalError): void =>
    void findings.push(finding('snap', 'notice', message));
  const start =
    (files.stat(paths.snapDir) && readNewestSnapFile(files, paths.snapDir, marks, onBroken)) ?? EMPTY_SNAPSHOT;
  const [, minor] = database?.buckets.clusterVersion?.split('.') ?? [];
  if (start.index >= newest.index || Number(minor) >= 7) return newest;
  const severity = log.reach(start.index) >= newest.index ? 'notice' : 'fatal';
  findings.push(
    finding(
      'snap',
      severity,
      `there is no valid .snap file for index ${newest.index}, so etcd reads the log from index ${start.index}`,
    ),
  );
  return start;
}

function checkLog({ work, paths, log }: Subject, start: SnapshotMark): Finding[] {
  const { hardState, lastIndex, tornTail } = readLog(work.files, paths.walDir, start);
  if (hardState.commit > lastIndex)
    return [finding('log', 'fatal', `entry ${hardState.commit} is committed, but the log ends at ${lastIndex}`)];
  if (log.lastIndex > lastIndex) {
    return [
      finding(
        'log',
        'unsafe',
        `etcd would discard the entries ${lastIndex + 1n} to ${log.lastIndex}, which follow damage: ${log.damages[0]}`,
      ),
    ];
  }
  if (!tornTail) return log.damages.map((damage) => finding('log', 'unsafe', damage));
  // A crash leaves the preallocated space. Older releases do not repair a file that was cut.
  const isCrash = tornTail.reason === 'record written in part';
  return [
    finding(
      'log',
      isCrash ? 'notice' : 'unsafe',
      `the last record is incomplete: ${tornTail.reason}, in file '${tornTail.path}' at position: ${tornTail.offset}`,
    ),
  ];
}

function checkPositions({ work, paths, log, database }: Subject, start: SnapshotMark): Finding[] {
  const index = database?.buckets.index ?? 0n;
  const state = database ? `the database is at index ${index}` : 'the database is missing or empty';
  if (index < start.index) {
    const received = snapDatabaseName(start.index);
    if (work.files.stat(join(paths.snapDir, received)))
      return [finding('database', 'notice', `${state}: etcd replaces it with ${received}, which was not checked`)];
    return [finding('database', 'fatal', `${state}, but the log continues from a snapshot at index ${start.index}`)];
  }
  if (!database && log.isRestored)
    return [finding('database', 'unsafe', `${state}, and the restored keys are not in the log`)];
  if (!database) return [finding('database', 'notice', `${state}: etcd rebuilds it from the log`)];
  if (index > log.lastIndex)
    return [finding('log', 'unsafe', `${state}, but the log ends at ${log.lastIndex}: etcd would skip new writes`)];
  const id = log.owner?.memberId.toString(16) ?? '';
  if (database.buckets.get('members_removed', id))
    return [finding('database', 'fatal', `member ${id} was removed from its cluster`)];
  if (database.buckets.get('members', id)) return [];
  return [finding('database', 'unsafe', `the log belongs to member ${id}, which is not in the database`)];
}
