/** Reads the kernel's reports of kills for lack of memory, and finds the runs of etcd that these kills have ended. */
import { quoteLine } from '../../etcd-log/index.ts';
import { isEtcdProgram } from '../definition/command-line.ts';
import type { MemoryLimit, SupervisedEnd, SupervisedRun } from '../facts/index.ts';
import type { Journal, JournalEntry } from './journal.ts';

type MemoryEnd = SupervisedEnd & { readonly kind: 'out-of-memory' };

export interface MemoryKill {
  readonly timeMs: number;
  readonly pid: string;
  readonly program: string;
  /** The cgroup of the process. Kernels before 4.19 do not report it. */
  readonly cgroup: string | undefined;
  /** The limit that was reached, if the report has it. */
  readonly limitBytes: number | undefined;
  readonly end: MemoryEnd;
}

/** What tells etcd's process from other processes of that name. */
export interface Identity {
  /** The lines that the member's unit has written. Other supervisors keep no process IDs of earlier runs. */
  readonly lines: readonly JournalEntry[];
  ownsCgroup(cgroup: string): boolean;
}

/** A machine that is short of memory is slow, so the kernel's report and the supervisor's record can be far apart. */
const MAX_DELAY_MS = 120_000;
/** The limit for a kill that only its time links to a run. */
const USUAL_DELAY_MS = 5000;

const KILLED = /^(?:(Memory cgroup out of memory|Out of memory)[^:]*: )?Killed process (\d+),? (?:UID \d+, )?\((.*?)\)/;

const LIMIT = /^memory: usage \d+kB, limit (\d+)kB/;

/** The kubelet sets the limits of these cgroups from the node's allocatable memory, and undoes any change to them. */
const ALL_PODS = /[/-]kubepods([/-](burstable|besteffort))?(\.slice)?$/;

/** @param entries the kernel's lines, the oldest first */
export function memoryKillsIn(entries: readonly JournalEntry[]): MemoryKill[] {
  return entries.flatMap(({ timeMs, message }, at) => {
    const [, prefix, pid, program = ''] = KILLED.exec(message) ?? [];
    if (pid === undefined) return [];
    const before = entries.slice(Math.max(0, at - 3), at).map((entry) => entry.message);
    const summary = before.findLast((line) => line.startsWith('oom-kill:') && line.includes(`,pid=${pid},`)) ?? '';
    const [limited, cgroup] = ['oom_memcg', 'task_memcg'].map(
      (name) => new RegExp(`,${name}=([^,]+)`).exec(summary)?.[1],
    );
    // Kernels before 5.1 give the reason in a line of its own.
    const reason = prefix ?? before.findLast((line) => line.includes(`: Kill process ${pid} `));
    return { timeMs, pid, program, cgroup, limitBytes: limitBefore(entries, at), end: endOf(reason, limited, cgroup) };
  });
}

/** The limit stands near the beginning of a report, before a table with all processes of the cgroup. */
function limitBefore(entries: readonly JournalEntry[], at: number): number | undefined {
  const line = entries.findLast(({ message }, each) => each < at && (LIMIT.test(message) || KILLED.test(message)));
  const kib = LIMIT.exec(line?.message ?? '')?.[1];
  return kib === undefined ? undefined : Number(kib) * 1024;
}

/** The kernel rounds a limit down to whole pages, which have up to this size. */
const PAGE_BYTES = 64 * 1024;

/** Replaces a supervisor's guess at when its limit has changed, if the kernel has reported the limit of the last kill. */
export function datedLimit(
  limit: MemoryLimit | undefined,
  runs: readonly SupervisedRun[],
  kills: readonly MemoryKill[],
): MemoryLimit | undefined {
  if (!limit?.mayHaveChanged) return limit;
  const own = runs.flatMap((run) => {
    const kill = kills.find(({ end }) => end === run.end && end.shortage === 'own-limit');
    return kill === undefined ? [] : { endMs: run.endMs ?? kill.timeMs, bytes: kill.limitBytes };
  });
  if (own.at(-1)?.bytes === undefined) return limit;
  const other = own.findLast(({ bytes }) => bytes === undefined || Math.abs(bytes - limit.bytes) >= PAGE_BYTES);
  return { ...limit, changedMs: other && other.endMs + 1 };
}

function endOf(reason: string | undefined, limited: string | undefined, own: string | undefined): MemoryEnd {
  if (reason === undefined) return { kind: 'out-of-memory' };
  if (!reason.startsWith('Memory cgroup')) return { kind: 'out-of-memory', shortage: 'node' };
  if (ALL_PODS.test(limited ?? '')) return { kind: 'out-of-memory', shortage: 'pods' };
  // A pod has the same limit as its only container, and a unit may have cgroups below its own.
  const isOwn = limited === undefined || limited === own || /(\.service|pod[\da-f_-]{32,}(\.slice)?)$/.test(limited);
  return { kind: 'out-of-memory', shortage: isOwn ? 'own-limit' : { cgroup: quoteLine(limited) } };
}

/** Whether the kernel may have ended a run. If nothing is recorded about its end, the next run shows that it has ended. */
const mayBeKilled = ({ end }: SupervisedRun, next: SupervisedRun | undefined): boolean =>
  end === undefined ? next !== undefined : end.kind === 'out-of-memory' || (end.kind === 'killed' && !end.isRequested);

/** Gives each run that the kernel has ended its reason. systemd and Docker do not tell a limit from a full machine. */
export function withKills(
  runs: readonly SupervisedRun[],
  kills: readonly MemoryKill[],
  identity: Identity,
): SupervisedRun[] {
  const result = [...runs];
  for (const kill of kills) {
    const [best] = runs
      .flatMap((run, at) => {
        const next = runs[at + 1];
        const link =
          mayBeKilled(run, next) && run.startMs <= kill.timeMs ? linkOf(kill, run, next, identity) : undefined;
        const delayMs = Math.abs(kill.timeMs - (run.endMs ?? next?.startMs ?? Number.NaN));
        const isMatch = link !== undefined && delayMs < (link === 'time' ? USUAL_DELAY_MS : MAX_DELAY_MS);
        return isMatch ? { run, at, rank: link === 'pid' ? 0 : 1 + delayMs } : [];
      })
      .toSorted((a, b) => a.rank - b.rank);
    if (best) result[best.at] = { ...best.run, endMs: best.run.endMs ?? kill.timeMs, end: kill.end };
  }
  return result;
}

/** Returns what links a kill to a run: the process ID if the run's lines show it, or else the cgroup, or only the time. */
function linkOf(kill: MemoryKill, run: SupervisedRun, next: SupervisedRun | undefined, identity: Identity) {
  const untilMs = next?.startMs ?? Number.POSITIVE_INFINITY;
  const lines = identity.lines.filter(
    ({ timeMs, program }) => program === kill.program && timeMs >= run.startMs && timeMs < untilMs,
  );
  if (lines.length > 0) return lines.some(({ pid }) => pid === kill.pid) ? 'pid' : undefined;
  if (!isEtcdProgram(kill.program)) return undefined;
  if (kill.cgroup !== undefined) return identity.ownsCgroup(kill.cgroup) ? 'cgroup' : undefined;
  return run.end === undefined ? undefined : 'time';
}

const journalTime = (timeMs: number): string => `@${Math.floor(timeMs / 1000)}`;

/** Returns the kills near the ends of some runs. `--dmesg` would cover only the present boot. */
export async function readMemoryKills(journal: Journal, runs: readonly SupervisedRun[]): Promise<MemoryKill[]> {
  const first = runs.find((run, at) => mayBeKilled(run, runs[at + 1]));
  if (first === undefined) return [];
  const errors = await journal.entries('_TRANSPORT=kernel', '--priority=err');
  const kills = memoryKillsIn(errors).filter(({ timeMs }) => timeMs >= first.startMs);
  const ofEtcd = kills.filter(({ program }) => isEtcdProgram(program));
  const [oldest, newest] = [ofEtcd[0], ofEtcd.at(-1)];
  if (oldest === undefined || newest === undefined) return kills;
  // The line with the cgroups has the priority `info`, like most of the kernel's lines, so only a short time is read.
  const range = [
    `--since=${journalTime(oldest.timeMs - USUAL_DELAY_MS)}`,
    `--until=${journalTime(newest.timeMs + 2000)}`,
  ];
  const detailed = memoryKillsIn(await journal.entries('_TRANSPORT=kernel', 'PRIORITY=3', 'PRIORITY=6', ...range));
  return kills.map((kill) => detailed.find(({ pid, timeMs }) => pid === kill.pid && timeMs === kill.timeMs) ?? kill);
}
