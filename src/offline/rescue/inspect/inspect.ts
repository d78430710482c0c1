import { advice, type Advice, maxInt64 } from '../../../base/index.ts';
import { accessProblem, likelyEtcdUser, refusePackedFile } from '../../snapshot/index.ts';
import { readRemains, type Remains } from '../database/remains.ts';
import { SurvivingLog } from '../log/surviving-log.ts';
import { max, min } from '../ranges.ts';
import type { DataDirPaths } from '../../../storage/schema/index.ts';
import { readRulesOf } from '../../../storage/wal/index.ts';
import { readV2Store } from '../log/v2-store.ts';
import { findDataDir } from '../paths.ts';
import { type RescueDependencies, Workspace } from '../workspace.ts';
import { findProblems } from './findings.ts';
import { type NextRelease, nextReleaseOf } from './next-release.ts';
import { isBehind, nextSteps, type Situation, situationOf, spaceSteps } from './next-steps.ts';
import { type Finding, minorOf, releaseOf, type Subject } from './subject.ts';
import { hasNeverJoined } from './unfinished.ts';

interface Target {
  readonly dataDir: string;
  readonly walDir?: string | undefined;
}

export interface Inspection extends Target {
  /** Whether etcd starts on these files. `unsafe` means that it may fail, or start with wrong data. */
  readonly starts: 'yes' | 'no' | 'unsafe';
  /** Whether a start also depends on the leader, which may refer to acknowledged entries that the log has lost. */
  readonly mayLackEntries: boolean;
  /** The etcd release that `starts` applies to, such as `3.5`. Undefined if the files do not show their release. */
  readonly release: string | undefined;
  /** The release that wrote the files, if it is later than `release` and we do not know it. */
  readonly laterRelease: string | undefined;
  /** Set if the member starts, but its files would block an upgrade to the next release. */
  readonly nextRelease: NextRelease | undefined;
  /** Whether etcd needs root to open the files, although it seems to run as another user. */
  readonly needsRoot: boolean;
  /** Whether the files are the remains of a first start or a join that did not finish. */
  readonly neverJoined: boolean;
  readonly memberId: bigint | undefined;
  readonly clusterId: bigint | undefined;
  readonly name: string | undefined;
  /**
   * The applied index and the revision of the database. `isPartial` is true if the newest records are lost, so that the
   * real revision may have been higher.
   */
  readonly database: { readonly index: bigint; readonly revision: bigint; readonly isPartial: boolean } | undefined;
  readonly log: { readonly firstIndex: bigint; readonly lastIndex: bigint; readonly commit: bigint } | undefined;
  /** The position of the last entry in the log or the database. */
  readonly term: bigint;
  readonly index: bigint;
  readonly findings: readonly Omit<Finding, 'fix'>[];
  /**
   * Whether a salvage needs `--base`, because the database is lost and the log does not reach back to the first write.
   */
  readonly needsBackup: boolean;
  /** Alternative ways to proceed, the least destructive first. */
  readonly nextSteps: readonly Advice[];
}

export interface Inspections {
  readonly members: readonly Inspection[];
  /**
   * The data directories that have the most recent entry. Empty if the inspected directories belong to different
   * clusters.
   */
  readonly furthest: readonly string[];
}

/** Checks the data directories of stopped members. @throws OperationError, FileError, the signal's reason */
export async function inspectDataDirs(
  dependencies: RescueDependencies,
  targets: readonly Target[],
  lockTimeoutMs: number,
): Promise<Inspections> {
  const inspected: Inspected[] = [];
  for (const target of targets) {
    using work = new Workspace(dependencies);
    inspected.push(await inspect(work, target, lockTimeoutMs));
  }
  const situations = inspected.map(({ situation }) => situation);
  const members = inspected.map(({ situation, ...member }): Inspection => {
    const fixes = member.findings.flatMap(({ fix }) => fix ?? []);
    const unfixed = member.findings.filter(({ fix }) => fix === undefined);
    const isDamaged = unfixed.some(({ severity }) => severity !== 'notice');
    const whenItStarts = unfixed.length > 0 ? ['copy the directory, then start etcd', ...spaceSteps(situation)] : [];
    const steps = isDamaged ? nextSteps(dependencies.files, situation, situations) : [...fixes, ...whenItStarts];
    const findings = member.findings.map(({ part, severity, message }) => ({ part, severity, message }));
    return { ...member, findings, nextSteps: steps };
  });
  if (new Set(members.flatMap(({ clusterId }) => clusterId ?? [])).size > 1) return { members, furthest: [] };
  const furthest = members.filter((member) => !members.some((other) => isBehind(member, other)));
  return { members, furthest: furthest.map(({ dataDir }) => dataDir) };
}

type Inspected = Omit<Inspection, 'findings' | 'nextSteps'> & {
  readonly findings: readonly Finding[];
  readonly situation: Situation;
};

export async function readSubject(work: Workspace, paths: DataDirPaths): Promise<Subject> {
  const log = await work.run(SurvivingLog.read(work, paths.walDir));
  const database = work.files.stat(paths.database)?.size
    ? await work.run(readRemains(work, paths.database, { log, snapDir: paths.snapDir }))
    : undefined;
  const committed = max(log.commit, min(database?.buckets.index ?? 0n, log.lastIndex));
  const v2 = await work.run(readV2Store(work, log, paths.snapDir, committed));
  return { work, paths, log, database, v2, rules: readRulesOf(releaseOf(database)) };
}

async function inspect(work: Workspace, target: Target, lockTimeoutMs: number): Promise<Inspected> {
  refusePackedFile(work.files, target.dataDir);
  const paths = findDataDir(work.files, target.dataDir, target.walDir);
  await work.lock(paths.database, lockTimeoutMs);
  const subject = await readSubject(work, paths);
  const { log, database } = subject;
  const problems = await work.run(findProblems(subject));
  const ownership = checkOwners(subject);
  const findings = [...problems, ...cautionAbout(database, problems), ...ownership];
  const has = (severity: Finding['severity']): boolean => findings.some((finding) => finding.severity === severity);
  const starts = has('fatal') ? 'no' : has('unsafe') ? 'unsafe' : 'yes';
  const { memberId, clusterId } = log.owner ?? {};
  const isWhole = findings.every(({ severity, fix }) => severity === 'notice' || fix !== undefined);
  const situation = await work.run(situationOf(subject, target.walDir, isWhole));
  const minor = minorOf(database);
  const isPartial = database?.holes.at(-1)?.to === maxInt64;
  return {
    ...target,
    starts,
    mayLackEntries: findings.some(({ mayLackEntries }) => mayLackEntries),
    release: releaseOf(database),
    laterRelease: database?.laterRelease,
    nextRelease:
      starts === 'yes' && !database?.laterRelease
        ? nextReleaseOf(work.files, target.dataDir, target.walDir, minor)
        : undefined,
    needsRoot: ownership.length > 0,
    neverJoined: isWhole && hasNeverJoined(subject),
    memberId,
    clusterId,
    name: situation.members?.find(({ id }) => id === memberId)?.name,
    database: database && { index: database.buckets.index, revision: database.revision, isPartial },
    log: log.exists ? { firstIndex: log.firstIndex, lastIndex: log.lastIndex, commit: log.commit } : undefined,
    ...situation.end,
    findings,
    needsBackup: situation.loss === 'keys' || situation.loss === 'all',
    situation,
  };
}

function cautionAbout(database: Remains | undefined, problems: readonly Finding[]): Finding[] {
  if (database?.laterRelease === undefined || problems.every(({ severity }) => severity === 'notice')) return [];
  const message = `this may be a change of etcd ${database.laterRelease} instead of damage: before you act, check again with a newer release of this program`;
  return [{ part: 'database', severity: 'notice', message }];
}

/**
 * Wrong ownership is only a notice, because a hardened kubeadm node gives the data directory to another user although
 * etcd runs as root.
 */
function checkOwners({ work: { files }, paths }: Subject): Finding[] {
  const user = likelyEtcdUser(files, paths);
  const problem = user && accessProblem(files, paths, user);
  if (!problem) return [];
  const part = problem.path.startsWith(paths.walDir) ? 'log' : 'database';
  const message = `${problem.message}, but ${user.reason}: etcd fails if it runs as that user`;
  return [
    {
      part,
      severity: 'notice',
      message,
      fix: advice`unless etcd runs as root, give the files to its user: ${problem.command}`,
    },
  ];
}
