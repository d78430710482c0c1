import { shellQuote } from '../../base/index.ts';
import { readRemains } from '../database/remains.ts';
import { SurvivingLog } from '../log/surviving-log.ts';
import { max } from '../ranges.ts';
import { META } from '../../schema/index.ts';
import { findDataDir, type RescueDependencies, Workspace } from '../workspace.ts';
import { type Finding, findProblems } from './findings.ts';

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
  readonly database: { readonly index: bigint; readonly revision: bigint } | undefined;
  readonly log: { readonly firstIndex: bigint; readonly lastIndex: bigint; readonly commit: bigint } | undefined;
  /** The position of the last entry in the log or the database. */
  readonly term: bigint;
  readonly index: bigint;
  readonly findings: readonly Finding[];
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
  const members: Inspection[] = [];
  for (const target of targets) {
    const work = new Workspace(dependencies);
    try {
      members.push(await inspect(work, target, lockTimeoutMs));
    } finally {
      work.close();
    }
  }
  if (new Set(members.flatMap(({ clusterId }) => clusterId ?? [])).size > 1) return { members, furthest: [] };
  // As in an election: a longer log of an earlier term ends with entries that were never committed.
  const isBehind = (a: Inspection, b: Inspection): boolean =>
    a.term && b.term && a.term !== b.term ? a.term < b.term : a.index < b.index;
  const furthest = members.filter((member) => !members.some((other) => isBehind(member, other)));
  return { members, furthest: furthest.map(({ dataDir }) => dataDir) };
}

async function inspect(work: Workspace, target: Target, lockTimeoutMs: number): Promise<Inspection> {
  const paths = findDataDir(work.files, target.dataDir, target.walDir);
  await work.lock(paths.database, lockTimeoutMs);
  const log = await work.run(SurvivingLog.read(work, paths.walDir));
  const database = work.files.stat(paths.database)?.size
    ? await work.run(readRemains(work, paths.database))
    : undefined;
  const findings = await work.run(findProblems({ work, paths, log, database }));
  const has = (severity: Finding['severity']): boolean => findings.some((finding) => finding.severity === severity);
  const starts = has('fatal') ? 'no' : has('unsafe') ? 'unsafe' : 'yes';
  const { memberId, clusterId } = log.owner ?? {};
  const members = database?.buckets.members ?? [];
  const self = members.find(({ id }) => id === memberId);
  const peerUrls = self ? shellQuote(self.peerUrls.join(',')) : 'URL';
  const replace = `if the other members have a quorum, replace this one: etcdctl member replace ${memberId?.toString(16) ?? 'MEMBER'} --peer-urls=${peerUrls}`;
  const walFlag = target.walDir === undefined ? '' : ` --wal-dir ${shellQuote(target.walDir)}`;
  const salvage = `recover the data into a snapshot, and restore that: etcdutl salvage ${shellQuote(target.dataDir)}${walFlag} --output salvaged.db`;
  const repairs = members.length === 1 ? [salvage] : [replace, `otherwise ${salvage}`];
  return {
    ...target,
    starts,
    memberId,
    clusterId,
    name: self?.name,
    database: database && { index: database.buckets.index, revision: database.revision },
    log: log.exists ? { firstIndex: log.firstIndex, lastIndex: log.lastIndex, commit: log.commit } : undefined,
    term: max(log.lastTerm, database?.buckets.number('meta', META.term) ?? 0n),
    index: max(log.lastIndex, database?.buckets.index ?? 0n),
    findings,
    nextSteps: starts !== 'yes' ? repairs : findings.length > 0 ? ['copy the directory, then start etcd'] : [],
  };
}
