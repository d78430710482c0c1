import { maxInt64 } from '../../../base/index.ts';
import { refusePackedFile } from '../../snapshot/index.ts';
import { readRemains } from '../database/remains.ts';
import { SurvivingLog } from '../log/surviving-log.ts';
import { max, min } from '../ranges.ts';
import { META } from '../../../storage/schema/index.ts';
import { readV2Store } from '../log/v2-store.ts';
import { findDataDir } from '../paths.ts';
import { type RescueDependencies, Workspace } from '../workspace.ts';
import { type Finding, findProblems } from './findings.ts';
import { nextSteps, type Situation, situationOf, spaceSteps } from './next-steps.ts';

interface Target {
  readonly dataDir: string;
  readonly walDir?: string | undefined;
}

export interface Inspection extends Target {
  /** `unsafe`: it may fail, or start with wrong data. */
  readonly starts: 'yes' | 'no' | 'unsafe';
  readonly memberId: bigint | undefined;
  readonly clusterId: bigint | undefined;
  readonly name: string | undefined;
  /** `isPartial`: the end of the database is lost, so it may have had a later revision. */
  readonly database: { readonly index: bigint; readonly revision: bigint; readonly isPartial: boolean } | undefined;
  readonly log: { readonly firstIndex: bigint; readonly lastIndex: bigint; readonly commit: bigint } | undefined;
  /** The position of the last entry in the log or the database. */
  readonly term: bigint;
  readonly index: bigint;
  readonly findings: readonly Finding[];
  /** Whether the database is lost and the log lacks the earlier keys, so that a salvage needs `--base`. */
  readonly needsBackup: boolean;
  /** Alternatives, the least destructive first. */
  readonly nextSteps: readonly string[];
}

export interface Inspections {
  readonly members: readonly Inspection[];
  /** The directories with the most recent entry; empty if they have different cluster ids. */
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
    const work = new Workspace(dependencies);
    try {
      inspected.push(await inspect(work, target, lockTimeoutMs));
    } finally {
      work.close();
    }
  }
  const situations = inspected.map(({ situation }) => situation);
  const members = inspected.map(({ situation, ...member }): Inspection => {
    const whenItStarts =
      member.findings.length > 0 ? ['copy the directory, then start etcd', ...spaceSteps(situation)] : [];
    const steps = member.starts === 'yes' ? whenItStarts : nextSteps(dependencies.files, situation, situations);
    return { ...member, nextSteps: steps };
  });
  if (new Set(members.flatMap(({ clusterId }) => clusterId ?? [])).size > 1) return { members, furthest: [] };
  const furthest = members.filter((member) => !members.some((other) => isBehind(member, other)));
  return { members, furthest: furthest.map(({ dataDir }) => dataDir) };
}

/** As in an election: a longer log of an earlier term ends with entries that were never committed. */
const isBehind = (a: Inspection, b: Inspection): boolean =>
  a.term && b.term && a.term !== b.term ? a.term < b.term : a.index < b.index;

type Inspected = Omit<Inspection, 'nextSteps'> & { readonly situation: Situation };

async function inspect(work: Workspace, target: Target, lockTimeoutMs: number): Promise<Inspected> {
  refusePackedFile(work.files, target.dataDir);
  const paths = findDataDir(work.files, target.dataDir, target.walDir);
  await work.lock(paths.database, lockTimeoutMs);
  const log = await work.run(SurvivingLog.read(work, paths.walDir));
  const database = work.files.stat(paths.database)?.size
    ? await work.run(readRemains(work, paths.database))
    : undefined;
  const committed = max(log.commit, min(database?.buckets.index ?? 0n, log.lastIndex));
  const v2 = await work.run(readV2Store(work, log, paths.snapDir, committed));
  const subject = { work, paths, log, database, v2 };
  const findings = await work.run(findProblems(subject));
  const has = (severity: Finding['severity']): boolean => findings.some((finding) => finding.severity === severity);
  const starts = has('fatal') ? 'no' : has('unsafe') ? 'unsafe' : 'yes';
  const { memberId, clusterId } = log.owner ?? {};
  const situation = await work.run(situationOf(subject, target.walDir, starts === 'yes'));
  const isPartial = database?.holes.at(-1)?.to === maxInt64;
  return {
    ...target,
    starts,
    memberId,
    clusterId,
    name: situation.members?.find(({ id }) => id === memberId)?.name,
    database: database && { index: database.buckets.index, revision: database.revision, isPartial },
    log: log.exists ? { firstIndex: log.firstIndex, lastIndex: log.lastIndex, commit: log.commit } : undefined,
    term: max(log.lastTerm, database?.buckets.number('meta', META.term) ?? 0n),
    index: max(log.lastIndex, database?.buckets.index ?? 0n),
    findings,
    needsBackup: situation.loss === 'keys' || situation.loss === 'all',
    situation,
  };
}
