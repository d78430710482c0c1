/** For each member whose log or supervisor was read: how its runs ended, and whether it runs now. */
import { DAY_MS } from '../../../base/time/units.ts';
import { followsLeader } from '../../cluster/index.ts';
import type { MemberLog } from '../../../host/etcd-log/index.ts';
import { derived, type Facts } from './facts.ts';
import { type Situation, situations } from './node/situation.ts';
import { endedWithoutRecord, type PastRun, pastRuns } from './past-runs.ts';
import type { MemberRecords, MemoryLimit, RestartCounter } from '../../../host/machine/facts/index.ts';
import { type EndedRun, isUnderPresentSettings, type RestartLoop, restartLoopOf, type Runs } from './restart-loop.ts';
import type { Subject } from './subject.ts';

/** `unknown` means that etcd has or may have a process, and that nothing shows whether it serves. */
type MemberState = 'down' | 'stopping' | 'starting' | 'serving' | 'unknown';

export interface History extends Runs {
  /** The member's state now, or at the end of a log that the user has given. */
  readonly condition: MemberState;
  readonly subject: Subject | undefined;
  readonly records: MemberRecords;
  /** The member's part of the log. */
  readonly member: MemberLog | undefined;
  /** Set if the member is on the node that doctor runs on. */
  readonly situation: Situation | undefined;
  /** The present time. For a log that the user has given, the time of its last line. */
  readonly nowMs: number | undefined;
  /** Set if etcd is down or shutting down, and its last run is on record. */
  readonly stopped: EndedRun | undefined;
  readonly loop: RestartLoop | undefined;
  /** Set instead of `loop` if the supervisor has counted enough restarts, and no record says when they happened. */
  readonly possibleLoop: RestartLoop | undefined;
  readonly databaseBytes: number | undefined;
  readonly version: string | undefined;
}

/** doctor looks for etcd's process before it reads the records, and a supervisor may start etcd in between. */
const JUST_STARTED_MS = 10_000;
/** A member that answers so long after a signal is another process, whose log was not found. */
const MAX_SHUTDOWN_MS = 2 * 60_000;

export const histories = derived(async (facts): Promise<History[]> => {
  const [all, [situation]] = await Promise.all([facts.records(), situations(facts)]);
  const each = all.flatMap((records) =>
    membersIn(records).map((member) => historyOf(facts, records, member, records.isGiven ? undefined : situation)),
  );
  return Promise.all(each);
});

const endMs = ({ runs }: MemberLog): number => runs.at(-1)?.last.timeMs ?? 0;

/** A log that doctor has found belongs to one member, although that member may have had another name or ID before. */
function membersIn({ log, isGiven }: MemberRecords): readonly (MemberLog | undefined)[] {
  const members = log?.members ?? [];
  return isGiven ? members : [members.toSorted((a, b) => endMs(a) - endMs(b)).at(-1)];
}

async function historyOf(
  facts: Facts,
  records: MemberRecords,
  member: MemberLog | undefined,
  situation: Situation | undefined,
): Promise<History> {
  const { supervisor, isGiven } = records;
  const name = records.name ?? member?.label;
  const state = isGiven ? undefined : (await facts.states()).find((each) => each.member.name === name);
  const all = pastRuns(member?.runs ?? [], supervisor);
  const nowMs = isGiven ? all.at(-1)?.endMs : facts.now.getTime();
  // On a node, a member with the same name may be another etcd that has taken the ports.
  const answer = situation === undefined ? state : situation.own;
  const present = {
    isRunning: situation?.isRunning === true || records.isRunning,
    isServing: answer !== undefined && followsLeader(answer),
    nowMs,
  };
  const runs = {
    ...splitAtPresent(all, present, records),
    supervisor,
    counter: supervisor?.restarts ?? counterIn(member),
  };
  const loop = restartLoopOf(runs);
  const onDisk = situation?.node.data?.volumes().find(({ databaseBytes }) => databaseBytes > 0)?.databaseBytes;
  return {
    ...runs,
    subject: situation?.subject ?? state?.member ?? (name === undefined ? undefined : { name }),
    records,
    member,
    situation,
    nowMs,
    stopped: runs.current === undefined ? runs.ended.at(-1) : undefined,
    loop: loop?.isDated ? loop : undefined,
    possibleLoop: loop?.isDated ? undefined : loop,
    databaseBytes: onDisk ?? (state?.status && Number(state.status.dbSize)),
    version: state?.status?.version ?? member?.runs.at(-1)?.version,
  };
}

function counterIn(member: MemberLog | undefined): RestartCounter | undefined {
  const count = member?.runs.at(-1)?.restartsBefore;
  return count === undefined ? undefined : { count, sinceMs: undefined, isBackingOff: false };
}

const hasEnded = (run: PastRun): run is EndedRun => run.end !== undefined;

/** What is known besides the records. */
interface Present {
  /** Whether etcd has a process. Undefined for a log that the user has given. */
  readonly isRunning: boolean | undefined;
  readonly isServing: boolean;
  readonly nowMs: number | undefined;
}

/** The member's own answer and its process come first, and then its last run. */
function splitAtPresent(
  runs: readonly PastRun[],
  { isRunning, isServing, nowMs }: Present,
  { supervisor, searchedMs = 0 }: MemberRecords,
): Pick<History, 'ended' | 'current' | 'condition'> {
  const ended = runs.filter(hasEnded);
  const last = runs.at(-1);
  const since = (timeMs: number | undefined): number | undefined =>
    nowMs === undefined || timeMs === undefined ? undefined : Math.max(0, nowMs - timeMs);
  const up = (run: PastRun | undefined, startMs: number | undefined): ReturnType<typeof splitAtPresent> => {
    const { wasReady = false, isQuiet = false, hasStart = false } = run?.logged ?? {};
    const current = { run, uptimeMs: since(startMs), mayHaveServed: isServing || wasReady || isQuiet };
    if (isServing || wasReady) return { ended, current, condition: 'serving' };
    return { ended, current, condition: hasStart && !isQuiet ? 'starting' : 'unknown' };
  };
  if (last !== undefined && last.end === undefined) {
    if (isRunning !== false || isServing) return up(last, last.startMs);
    const isJustStarted = (since(supervisor?.runs.at(-1)?.startMs) ?? Number.POSITIVE_INFINITY) < JUST_STARTED_MS;
    // A run that wrote its last line before the search had already started, so a missing process means it has ended.
    const hadProcess = Boolean(last.logged?.etcdLineCount) && (last.logged?.last.timeMs ?? searchedMs) < searchedMs;
    const all = isJustStarted && !hadProcess ? ended : [...ended, endedWithoutRecord(last)].filter(hasEnded);
    return { ended: all, current: undefined, condition: 'down' };
  }
  const isReplaced = isServing && (since(last?.endMs) ?? 0) > MAX_SHUTDOWN_MS;
  if (last?.mayBeStopping && !isReplaced && (isRunning ?? last.logged?.exit?.isPending))
    return { ended, current: undefined, condition: 'stopping' };
  // The process has written nothing yet, or was started past the supervisor.
  if (isRunning || isServing) return up(undefined, last?.endMs);
  return { ended, current: undefined, condition: last === undefined && isRunning === undefined ? 'unknown' : 'down' };
}

/** For how long a kill at the memory limit is reported. The same load usually comes back within a day. */
const MEMORY_KILL_MS = DAY_MS;

/**
 * A rule of thumb. etcd's own memory is small, but a request that reads all keys holds several copies of them. The
 * rule only decides whether a kill of unknown origin is attributed to the limit, and which limit is suggested.
 */
export const neededBytes = (databaseBytes: number = 0): number => 4 * databaseBytes + 256 * 2 ** 20;

export interface MemoryKills {
  readonly limit: MemoryLimit;
  readonly kills: readonly EndedRun[];
  /** False if the kills have no recorded reason, and only the small limit points to memory. */
  readonly isCertain: boolean;
}

/** Whether the kernel has killed etcd although etcd was below its own limit. */
export const isKilledForOthers = ({ end }: EndedRun): boolean =>
  end.kind === 'out-of-memory' && end.shortage !== undefined && end.shortage !== 'own-limit';

const recentEnds = ({ ended, stopped, nowMs = 0 }: History): EndedRun[] =>
  ended.filter((run) => run === stopped || nowMs - (run.endMs ?? 0) < MEMORY_KILL_MS);

export function memoryKillsOf(history: History): MemoryKills | undefined {
  const { supervisor, databaseBytes } = history;
  const limit = supervisor?.memoryLimit;
  if (limit === undefined) return undefined;
  const sinceMs = Math.max(supervisor?.sinceMs ?? 0, limit.changedMs ?? 0);
  const recent = recentEnds(history).filter((run) => (run.endMs ?? 0) >= sinceMs && !isKilledForOthers(run));
  const certain = recent.filter(({ end }) => end.kind === 'out-of-memory');
  if (certain.length > 0) return { limit, kills: certain, isCertain: true };
  const kills = recent.filter(({ end }) => end.kind === 'silent' || (end.kind === 'killed' && !end.isRequested));
  return kills.length > 0 && limit.bytes < neededBytes(databaseBytes) ? { limit, kills, isCertain: false } : undefined;
}

/** Returns the recent kills for lack of memory that no limit of etcd's own explains. */
export function otherMemoryKillsOf(history: History): EndedRun[] {
  const { supervisor } = history;
  if (supervisor === undefined) return [];
  const isUnexplained = (run: EndedRun): boolean =>
    run.end.kind === 'out-of-memory' &&
    run.end.shortage === undefined &&
    supervisor.memoryLimit === undefined &&
    isUnderPresentSettings(run, supervisor);
  return recentEnds(history).filter((run) => isKilledForOthers(run) || isUnexplained(run));
}
