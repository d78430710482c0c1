/** Chooses the advice for a data directory on which etcd should not be started. */
import { join } from 'node:path';
import { advice, type Advice, etcdutl, type FileSystem } from '../../../base/index.ts';
import {
  bringBackCommand,
  IF_LOST,
  type LogPosition,
  lookForIntactMember,
  START_FIRST,
} from '../../../base/advice/recovery-plan.ts';
import { ownRestoreSteps } from '../../../ecosystem/distributions/index.ts';
import { type DataDirPaths, type MemberRecord, snapDatabaseName } from '../../../storage/schema/index.ts';
import { unusedPath } from '../../snapshot/index.ts';
import { otherVoterNames, resolveStep, salvageCommand } from '../advice.ts';
import { isIntact } from '../database/remains.ts';
import { formerMembers } from '../log/v2-store.ts';
import { max } from '../ranges.ts';
import { isRootLost } from '../salvage/auth.ts';
import type { Steps } from '../workspace.ts';
import { isFull, isRemoved } from './findings.ts';
import type { Subject } from './subject.ts';
import { checkRestore, hasNeverJoined } from './unfinished.ts';

/**
 * The facts about one data directory that the recovery advice depends on. They are kept after the files are closed, so
 * that several directories can be compared.
 */
export interface Situation {
  readonly paths: DataDirPaths;
  /** The value of `--wal-dir` as the user gave it. */
  readonly walDir: string | undefined;
  readonly memberId: bigint | undefined;
  readonly clusterId: bigint | undefined;
  /** The cluster's members, or undefined if they are unknown. */
  readonly members: readonly MemberRecord[] | undefined;
  readonly isRemoved: boolean;
  /** Whether etcd starts on these files, and serves all their data. */
  readonly isIntact: boolean;
  /** The position of the last entry in the log or the database. */
  readonly end: LogPosition;
  /** Whether the member starts, but has an active NOSPACE alarm. */
  readonly isFull: boolean;
  /**
   * The data that a salvage of only this directory would lack: the keys older than the log, the user root, or
   * everything.
   */
  readonly loss: 'keys' | 'root' | 'all' | undefined;
  /**
   * The applied index of the database. Set only if the database is intact, so that it can serve as `--base` to salvage
   * another member.
   */
  readonly baseIndex: bigint | undefined;
  /** A backup can be rolled forward with this log only if the backup's index is in this range. */
  readonly logRange: readonly [first: bigint, last: bigint];
}

export function* situationOf(subject: Subject, walDir: string | undefined, starts: boolean): Steps<Situation> {
  const { paths, log, database, v2 } = subject;
  const stored = database && !database.damaged.has('members') ? database.buckets.members : [];
  const former = formerMembers(stored, v2);
  const members = v2.members?.map((member) => ({ ...stored.find(({ id }) => id === member.id), ...member }));
  return {
    paths,
    walDir,
    memberId: log.owner?.memberId,
    clusterId: log.owner?.clusterId,
    members: members ?? (stored.length > 0 ? stored.filter((member) => !former.includes(member)) : undefined),
    isRemoved: isRemoved(subject),
    isIntact: starts && !hasNeverJoined(subject) && !checkRestore(subject),
    end: {
      term: max(log.lastTerm, database?.buckets.position.term ?? 0n),
      index: max(log.lastIndex, database?.buckets.index ?? 0n),
    },
    isFull: starts && isFull(subject),
    loss: starts ? undefined : yield* lossOf(subject),
    baseIndex: starts && database && isIntact(database) ? database.buckets.index : undefined,
    logRange: [log.lastRunIndex - 1n, log.lastIndex],
  };
}

function* lossOf({ work, paths, log, database }: Subject): Steps<Situation['loss']> {
  const isLogWhole = log.lastRunIndex === 1n && !log.isRestored;
  if (work.files.stat(join(paths.snapDir, snapDatabaseName(log.snapshotIndex)))) return undefined;
  if (!database || !(database.keyTree || database.history.length > 0))
    return isLogWhole ? undefined : log.firstIndex === 0n ? 'all' : 'keys';
  const isLogEnough = isLogWhole && log.reach(0n) >= max(database.buckets.index, log.commit);
  return !isLogEnough && (yield* isRootLost(work, log, database)) ? 'root' : undefined;
}

/**
 * Compares terms before indexes, as a Raft election does. If a log is longer but has an earlier term, its last entries
 * were never committed.
 */
export const isBehind = (a: LogPosition, b: LogPosition): boolean =>
  a.term && b.term && a.term !== b.term ? a.term < b.term : a.index < b.index;

const prefixed = (words: string, [first = '', ...rest]: readonly Advice[]): Advice[] => [
  advice`${words}${first}`,
  ...rest,
];

/** Returns alternative ways to recover, the least destructive first. @param all the directories inspected together */
export function nextSteps(files: FileSystem, own: Situation, all: readonly Situation[]): Advice[] {
  const salvage = salvageSteps(files, own, all);
  const rejoin = rejoinStep(own);
  if (rejoin === undefined && own.members?.length === 1) return salvage;
  const [ifNotAlone, ifNoneIsIntact] = own.members
    ? ['', 'only if no member is intact: ']
    : ['in a cluster of several members, ', 'only if there is no other member, or none is intact: '];
  return [
    ...(rejoin === undefined ? [] : [rejoin, `otherwise ${START_FIRST}`]),
    advice`${ifNotAlone}${IF_LOST}, ${intactMemberStep(files, own, all)}`,
    ...prefixed(ifNoneIsIntact, salvage),
  ];
}

/** Names the best of the inspected directories, or else sends the operator to the other hosts. */
function intactMemberStep(files: FileSystem, own: Situation, all: readonly Situation[]): Advice {
  const intact = all.filter(({ isIntact, clusterId }) => isIntact && clusterId === (own.clusterId ?? clusterId));
  const best = intact.find((each) => !intact.some((other) => isBehind(each.end, other.end)));
  if (best === undefined) return lookForIntactMember(otherVoterNames(own.members ?? [], own.memberId), own.end);
  const { paths, walDir } = best;
  const output = unusedPath(files, 'intact', '.db', [paths.dataDir, paths.walDir]);
  const gap = isBehind(best.end, own.end)
    ? `, but ends at entry ${best.end.index}; its snapshot can be the --base of a salvage of this member`
    : '';
  return advice`recover from the member in ${paths.dataDir}, which is intact${gap}: ${salvageCommand({ source: paths.dataDir, walDir, output, allEntries: true })}`;
}

/** The advice for clearing the NOSPACE alarm of a member that starts. Empty if there is no such alarm. */
export function spaceSteps({ isFull, members = [], memberId, paths, walDir }: Situation): Advice[] {
  if (!isFull) return [];
  const voters = members.filter(({ isLearner }) => !isLearner);
  if (voters.length !== 1 || voters[0]?.id !== memberId) return [resolveStep(voters)];
  return [advice`to free space, remove the history of the keys: ${etcdutl`compact ${paths.dataDir} ${{ walDir }}`}`];
}

/**
 * The advice for joining the cluster again. Undefined if the other members cannot form a quorum without this member.
 * These files do not show whether the other members have their writes, so `doctor` has to measure that.
 */
function rejoinStep({ members, memberId, isRemoved }: Situation): Advice | undefined {
  const steps = advice`run this on the member's host, which compares its data with theirs, and prints the steps for joining them again: ${bringBackCommand()}`;
  if (isRemoved) return advice`if the other members work, ${steps}`;
  const others = members?.filter(({ id, isLearner }) => id !== memberId && !isLearner);
  const self = members?.find(({ id }) => id === memberId);
  const voters = (others?.length ?? 0) + Number(self !== undefined && !self.isLearner);
  if (others && (others.length <= voters / 2 || (memberId === undefined && voters < 3))) return undefined;
  return advice`${others ? 'if the other members have a quorum' : 'if there are other members with a quorum'}, ${steps}`;
}

function salvageSteps(files: FileSystem, own: Situation, all: readonly Situation[]): Advice[] {
  const { paths, walDir, loss, logRange } = own;
  if (loss === 'all') {
    const [first, ...rest] = ownRestoreSteps(files, paths.dataDir) ?? ['restore a backup'];
    return [`nothing is left to salvage: ${first}`, ...rest];
  }
  const output = unusedPath(files, 'salvaged', '.db', [paths.dataDir, paths.walDir]);
  const options = { source: paths.dataDir, walDir, output };
  if (loss === undefined)
    return [advice`recover the data into a snapshot, and restore that: ${salvageCommand(options)}`];
  const other = all.find(
    ({ clusterId, baseIndex }) =>
      clusterId === own.clusterId && baseIndex !== undefined && baseIndex >= logRange[0] && baseIndex <= logRange[1],
  );
  const base = other ? `the database of ${other.paths.dataDir}` : 'a backup';
  const withBase = salvageCommand({ ...options, base: other?.paths.database ?? 'BACKUP' });
  return loss === 'keys'
    ? [
        advice`the database is lost and the log lacks the earlier keys, so apply the log to ${base}: ${withBase}`,
        advice`without a backup, recover only the keys that the log writes: ${salvageCommand({ ...options, allEntries: true })}`,
      ]
    : [
        advice`the user root is lost, so apply the log to ${base}: ${withBase}`,
        advice`without a backup, turn authentication off: ${salvageCommand({ ...options, disableAuth: true })}`,
      ];
}
