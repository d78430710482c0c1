import { join } from 'node:path';
import { advice, printable } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { AlarmRequest_AlarmAction, AlarmType } from '../../../protocol/wire/index.ts';
import { BboltError, Checker, Database } from '../../../storage/bbolt/index.ts';
import { CLUSTER, isSnapFileName, KEY_BUCKET, snapDatabaseName } from '../../../storage/schema/index.ts';
import {
  findLogStart,
  isFinalHardState,
  readLog,
  readSnapFile,
  readSnapshotMarks,
  type SnapshotMark,
  WalError,
} from '../../../storage/wal/index.ts';
import { unusedPath } from '../../snapshot/index.ts';
import { salvageCommand } from '../advice.ts';
import { evidenceOf } from '../database/checked.ts';
import { isIntact, readRemains, type Remains } from '../database/remains.ts';
import { firstUnknownEntry } from '../later-release.ts';
import { contradictedKeys } from '../log/evidence.ts';
import { formerMembers } from '../log/v2-store.ts';
import { Flag, type Row } from '../records.ts';
import type { Steps, Workspace } from '../workspace.ts';
import { type Finding, minorOf, TRUSTS_SNAP_FILE, type Subject } from './subject.ts';
import { checkNewestSnapFile, checkRestore, failedJoin, hasNeverJoined, separateLog } from './unfinished.ts';

const finding = (part: Finding['part'], severity: Finding['severity'], message: string): Finding => ({
  part,
  severity,
  message,
});

const isDamage = ({ severity }: Finding): boolean => severity !== 'notice';

/** Checks the files as etcd reads them at startup, and checks that they are consistent with each other. */
export function* findProblems(subject: Subject): Steps<Finding[]> {
  const { work, log, paths, database } = subject;
  const findings = yield* checkFiles(subject);
  if (database?.origin !== 'scan' || database.validMetaPages !== 1 || findings.some(isDamage)) return findings;
  // The last commit is whole, but its meta page is damaged. etcd opens the previous commit, which must pass too.
  const opened = yield* readRemains(work, database.path, { log, snapDir: paths.snapDir, asEtcdOpens: true });
  // The checks depend on the release that wrote the files, which only the last commit may show.
  const version = database.buckets.get('cluster', CLUSTER.version);
  if (version) opened.buckets.put('cluster', CLUSTER.version, version);
  const damage = (yield* checkFiles({ ...subject, database: opened })).filter(isDamage);
  return [
    ...findings,
    ...damage.map((each) => ({ ...each, message: `etcd opens the previous commit: ${each.message}` })),
  ];
}

function* checkFiles(subject: Subject): Steps<Finding[]> {
  const { log, paths, database } = subject;
  const killedRestore = checkRestore(subject);
  if (killedRestore) return [killedRestore];
  const links = checkLinks(subject);
  if (links.length === 0 && hasNeverJoined(subject)) return [failedJoin(subject)];
  const findings = [...(database ? yield* checkDatabase(subject, database) : []), ...links];
  if (!log.exists) {
    const message = `there is no log in ${paths.walDir}, so etcd would start as a new member; if the log is elsewhere, give --wal-dir=DIR`;
    return [...findings, finding('log', 'unsafe', message)];
  }
  try {
    const start = findStartAfterDamage(subject, findings) ?? findStart(subject, findings);
    findings.push(...checkLog(subject, start), ...checkNewestSnapFile(subject, start.index));
    if (!database?.damaged.has('meta')) findings.push(...checkPositions(subject, start));
    findings.push(...checkV2Keys(subject));
    if (isFull(subject)) findings.push(finding('database', 'notice', 'a NOSPACE alarm is active: etcd rejects writes'));
  } catch (error) {
    if (!(error instanceof WalError)) throw error;
    findings.push(finding('log', error.fault === 'snapshot-missing' ? 'unsafe' : 'fatal', error.message));
  }
  return findings;
}

function* checkDatabase({ work, log }: Subject, database: Remains): Steps<Finding[]> {
  const { cut, pages } = yield* checkPages(work, database);
  if (cut && (pages || !isIntact(database))) return [finding('database', 'fatal', cut)];
  if (pages) return [pages];
  const { records } = work;
  const { buckets, damaged, holes } = database;
  const findings: Finding[] = [];
  const unsafe = (message: string): void => void findings.push(finding('database', 'unsafe', message));
  if (cut)
    findings.push(
      finding(
        'database',
        'notice',
        `${cut}: only free pages are lost, but snapshots may fail until the database is defragmented`,
      ),
    );
  if (database.validMetaPages < 2) findings.push(finding('database', 'notice', 'one of the two meta pages is damaged'));
  if (damaged.size > 0) unsafe(`invalid or missing buckets: ${[...damaged].join(', ')}`);
  if (holes[0]) unsafe(`records are invalid or missing, first near revision ${holes[0].from}`);
  if (findings.some(({ severity }) => severity === 'unsafe')) return findings;
  const unknown = database.laterRelease && (yield* firstUnknownEntry(work, log, log.firstIndex, buckets.index));
  if (unknown) {
    const message = `entry ${unknown} has parts that this program does not know, so the database was not compared with the log`;
    return [...findings, finding('log', 'notice', message)];
  }
  const evidence = yield* evidenceOf(work, log, database);
  if (evidence.isAhead) {
    unsafe(
      `the database has writes from after its index ${buckets.index}, which etcd would repeat: was it copied while etcd ran?`,
    );
    return findings;
  }
  const keysOf = (rows: readonly Row[]): Uint8Array[] => rows.map((row) => records.key(row));
  const inLog = new Set(evidence.confirmed.filter((row) => records.is(row, Flag.ZEROED)));
  const zeroed = records.live(database.history).filter((row) => records.is(row, Flag.ZEROED) && !inLog.has(row));
  const suspects = [
    ['unsafe', 'keys that the log writes and the database lacks', evidence.missing.map((id) => records.keyOf(id))],
    ['unsafe', 'keys that differ from the log', contradictedKeys(records, { ...evidence, missing: [] })],
    ['unsafe', 'keys that no entry of the log explains', keysOf(evidence.unexplained)],
    ['notice', 'values that differ from a request in the log (that request may have failed)', keysOf(evidence.similar)],
    ['notice', 'values with a disk sector of zeros, which may be damage', keysOf(zeroed)],
  ] as const;
  for (const [severity, what, keys] of suspects) {
    if (keys[0]) findings.push(finding('database', severity, `${what}: ${keys.length}, such as ${printable(keys[0])}`));
  }
  return findings;
}

/** A truncated file is checked as if it were padded with zeros, because it may have lost only free pages. */
function* checkPages(
  work: Workspace,
  { path, keyTree }: Remains,
): Steps<{ cut: string | undefined; pages: Finding | undefined }> {
  const { file } = work.open(path);
  let cut: string | undefined;
  try {
    let database: Database;
    try {
      database = new Database(file);
    } catch (error) {
      if (!(error instanceof BboltError) || error.fault !== 'truncated') throw error;
      cut = error.message;
      database = new Database({ ...file, size: () => Number.MAX_SAFE_INTEGER });
    }
    const checker = new Checker(database);
    const { count, messages } = yield* checker.run();
    // The other checks read the newest root page that has keys, but etcd opens only the root page of its meta page.
    if (count === 0 && keyTree && !database.bucket(KEY_BUCKET))
      return {
        cut,
        pages: finding('database', 'unsafe', "the root page lacks the bucket 'key', so etcd finds no keys"),
      };
    // Every bbolt release panics on a page with a wrong id. How bbolt reacts to other damage depends on its release.
    const fatal = checker.wrongPageId;
    const message = `${fatal ?? messages[0]}${count > 1 ? `, and ${count - 1} more` : ''}`;
    return { cut, pages: count === 0 ? undefined : finding('database', fatal ? 'fatal' : 'unsafe', message) };
  } catch (error) {
    if (error instanceof BboltError) return { cut, pages: finding('database', 'fatal', error.message) };
    throw error;
  }
}

/** Finds the snapshot after which etcd starts reading the log, and reports a .snap file that etcd misses. */
function findStart({ work: { files }, paths, log, rules }: Subject, findings: Finding[]): SnapshotMark {
  const onBroken = (_path: string, { message }: WalError): void =>
    void findings.push(finding('snap', 'notice', message));
  const { start, newest } = findLogStart(files, paths.walDir, { snapDir: paths.snapDir, rules, onBroken });
  if (start.index >= newest.index) return newest;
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

/**
 * Returns the snapshot from which an older patch release of etcd would start although the log is damaged. Those
 * releases read the log only from the newest .snap file on, so they do not notice damage in earlier segments.
 */
function findStartAfterDamage(
  { work: { files }, paths, database, log, rules }: Subject,
  findings: Finding[],
): SnapshotMark | undefined {
  const patch = TRUSTS_SNAP_FILE[minorOf(database)];
  const name = files.stat(paths.snapDir) && files.list(paths.snapDir).findLast(isSnapFileName);
  if (!patch || !name || log.damages.length === 0) return undefined;
  try {
    readSnapshotMarks(files, paths.walDir, rules);
    return undefined;
  } catch (error) {
    if (!(error instanceof WalError)) throw error;
    const start = readSnapFile(files, join(paths.snapDir, name));
    readLog(files, paths.walDir, start, undefined, rules);
    findings.push(
      finding('log', 'unsafe', `an old segment is damaged, so etcd starts only if its release is ${patch} or older`),
    );
    return start;
  }
}

/**
 * Reports symbolic links whose target is missing. After a power failure, the target's disk may just not be mounted yet,
 * and the data then needs no recovery.
 */
function checkLinks({ work: { files }, paths }: Subject): Finding[] {
  return [paths.snapDir, paths.database, paths.walDir].flatMap((path) => {
    const target = files.stat(path) ? undefined : files.linkTarget?.(path);
    if (target === undefined) return [];
    const message = `${path} is a symbolic link to ${target}, which does not exist: first check that its disk is mounted`;
    return finding(path === paths.walDir ? 'log' : 'database', 'unsafe', message);
  });
}

function checkLog({ work, paths, log, rules }: Subject, start: SnapshotMark): Finding[] {
  const { hardState, lastIndex, tornTail, crc } = readLog(work.files, paths.walDir, start, undefined, rules);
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
  // Distinguish a write that a crash interrupted from a truncated segment file. After a crash, the file still has its
  // preallocated size, and etcd repairs it. Older etcd releases cannot repair a truncated file.
  const isCrash = tornTail.kind === 'interrupted';
  // A shortened record was once complete, so etcd may drop an acknowledged write when it cuts the log there.
  const losesNoEntry = tornTail.kind === 'shortened' && isFinalHardState(work.files, tornTail, crc);
  return [
    finding(
      'log',
      isCrash || losesNoEntry ? 'notice' : 'unsafe',
      `the last record is incomplete: ${tornTail.reason}, in file '${tornTail.path}' at position: ${tornTail.offset}`,
    ),
  ];
}

/**
 * The number of log entries that etcd writes before it serves clients: one for its election and one to publish its
 * name. etcd skips all entries up to its database's index, so client writes are skipped only if the database is more
 * than this many entries ahead of the log.
 */
const STARTUP_ENTRIES = 2n;
/**
 * A crash loses only the entries of one write to the log. A database that is much further ahead is from elsewhere, such as
 * from before a restore, and no leader has its entries.
 */
const CRASH_ENTRIES = 1000n;

function checkPositions(subject: Subject, start: SnapshotMark): Finding[] {
  const { work, paths, log, database } = subject;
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
  if (index <= log.lastIndex) return checkMembers(subject, database);
  const behind = `${state}, but the log ends at ${log.lastIndex}`;
  if (index <= log.lastIndex + CRASH_ENTRIES && canFollowOthers(subject, database))
    return [catchesUp(subject, behind), ...checkMembers(subject, database)];
  if (index > log.lastIndex + STARTUP_ENTRIES)
    return [finding('log', 'unsafe', `${behind}: etcd would skip new writes`)];
  const notice = finding(
    'log',
    'notice',
    `${behind}: the database has the lost entries, and etcd appends as many new entries when it starts`,
  );
  const mayLackEntries = otherVoters(subject, database).length > 0;
  return [{ ...notice, mayLackEntries }, ...checkMembers(subject, database)];
}

const votersOf = ({ buckets }: Remains) => buckets.members.filter(({ isLearner }) => !isLearner);

/** The lost entries may have changed the members, so another voter counts only if the log knows it too. */
function otherVoters({ log, v2 }: Subject, database: Remains) {
  const former = formerMembers(votersOf(database), v2).map(({ id }) => id);
  return votersOf(database).filter(({ id }) => id !== log.owner?.memberId && !former.includes(id));
}

/** Whether the other voters have a quorum by themselves, so that they can have committed entries which this log lacks. */
const canFollowOthers = (subject: Subject, database: Remains): boolean =>
  !database.damaged.has('members') && otherVoters(subject, database).length > votersOf(database).length / 2;

/**
 * A follower applies committed entries while it writes them to its log, so a crash can leave its database ahead. Its
 * leader sends those entries again, unless the member had acknowledged them. A new leader knows no acknowledgements.
 */
function catchesUp({ work, paths }: Subject, behind: string): Finding {
  const output = unusedPath(work.files, 'salvaged', '.db', [paths.dataDir, paths.walDir]);
  const salvage = salvageCommand({ source: paths.dataDir, walDir: separateLog(paths), output });
  return {
    ...finding('log', 'notice', `${behind}: the member gets the missing entries from its leader`),
    mayLackEntries: true,
    fix: advice`if somebody has put this database here by hand, replace the member. After a crash, start etcd while the other members run. If it ends with "tocommit is out of range", let another member become the leader, and start it again. If the other members are lost for good, do not use --force-new-cluster, but restore the snapshot of: ${salvage}`,
  };
}

export const isRemoved = ({ log, database, v2 }: Subject): boolean =>
  log.owner !== undefined &&
  (v2.removed.includes(log.owner.memberId) ||
    (v2.members === undefined && database?.buckets.get('members_removed', formatId(log.owner.memberId)) !== undefined));

/** etcd up to 3.5 takes the members from the .snap file and the log. Later releases take them from the database. */
function checkMembers(subject: Subject, database: Remains): Finding[] {
  const { log, v2 } = subject;
  const id = formatId(log.owner?.memberId ?? 0n);
  if (isRemoved(subject))
    return [{ ...finding('database', 'fatal', `member ${id} was removed from its cluster`), isRemoval: true }];
  const usesDatabase = minorOf(database) >= 6;
  const isMember = v2.members?.some((member) => member.id === log.owner?.memberId) === true;
  // The member appears in the database only after the first entries have been applied.
  const mayLack = isMember && ((log.isRestored && !usesDatabase) || database.buckets.index === 0n);
  if (!database.buckets.get('members', id) && !mayLack)
    return [finding('database', 'unsafe', `the log belongs to member ${id}, which is not in the database`)];
  const former = formerMembers(database.buckets.members, v2).map((member) => formatId(member.id));
  if (former.length === 0) return [];
  const effect = usesDatabase
    ? 'etcd counts them for the quorum'
    : 'this release ignores them, but etcd 3.6 counts them as members; etcd 3.5 removes them from 3.5.26 on';
  const message = `it lists members that are not in the cluster (${former.join(', ')}): ${effect}`;
  return [finding('database', usesDatabase ? 'unsafe' : 'notice', message)];
}

/** Whether a NOSPACE alarm is active after the last entry of the log. */
export function isFull({ database, log }: Subject): boolean {
  if (!database) return false;
  const { alarms, index } = database.buckets;
  const members = new Set(alarms.flatMap(({ alarm, memberID }) => (alarm === AlarmType.NOSPACE ? memberID : [])));
  for (const { request } of log.entries(index + 1n)) {
    if (request?.alarm?.alarm !== AlarmType.NOSPACE) continue;
    if (request.alarm.action === AlarmRequest_AlarmAction.ACTIVATE) members.add(request.alarm.memberID);
    if (request.alarm.action === AlarmRequest_AlarmAction.DEACTIVATE) members.delete(request.alarm.memberID);
  }
  return members.size > 0;
}

function checkV2Keys({ v2: { keys } }: Subject): Finding[] {
  if (!keys[0]) return [];
  const message = `keys of the v2 API, which prevent etcd 3.6 from starting and are not kept by a snapshot or salvage`;
  return [finding('snap', 'notice', `${message}: ${keys.length}, such as ${printable(keys[0])}`)];
}
