import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

/** A command that is measured. */
export interface Contender {
  readonly name: string;
  readonly argv: readonly [string, ...string[]];
  /** Runs before each measured run, and is not timed. */
  readonly prepare?: () => void;
  /** Also discard the command's stderr. */
  readonly quiet?: boolean;
  /** A file for the command's stdout. By default, stdout is discarded. */
  readonly output?: string;
  /** For a command that never exits by itself: it is stopped as soon as this returns true. */
  readonly until?: () => boolean | Promise<boolean>;
}

/** The time and memory of one run of a process. */
export interface Sample {
  readonly wallMs: number;
  /** The CPU time of all threads and child processes, or undefined if it is unknown. */
  readonly cpuMs?: number | undefined;
  /** The peak resident memory, read from /proc during the run. Undefined without /proc, or if the run was too short. */
  readonly peakBytes: number | undefined;
  readonly exitCode: number | null;
}

const POLL_MS = 5;

/**
 * A bash script that runs its arguments `$1` times and writes the times to descriptor 3. bash's `time` includes child
 * processes.
 */
const TIMED = `TIMEFORMAT='%3R %3U %3S'
{ time for ((turn = 0; turn < $1; turn++)); do "\${@:2}" 2>&4 3>&- 4>&- || exit; done; } 4>&2 2>&3`;

/**
 * Runs a command `repeat` times in a row, and returns the mean of one run. Reading its memory slows a short command
 * down by about a millisecond.
 */
async function sample(contender: Contender, repeat: number, looksAtMemory: boolean): Promise<Sample> {
  const { argv, prepare, quiet, output, until } = contender;
  prepare?.();
  const out = output === undefined ? nullDevice() : openSync(output, 'w');
  const [file, ...args] = until === undefined ? ['bash', '-c', TIMED, 'bash', String(repeat), ...argv] : argv;
  const startMs = performance.now();
  const child = spawn(file, args, { stdio: ['ignore', out, quiet ? nullDevice() : 'inherit', 'pipe'] });
  if (output !== undefined) closeSync(out);
  const closed = once(child, 'close');
  let said = '';
  child.stdio[3]?.on('data', (chunk: Buffer) => (said += chunk.toString()));
  let peakBytes: number | undefined;
  const look = (): void => {
    peakBytes = Math.max(peakOf(child.pid) ?? 0, peakBytes ?? 0) || undefined;
  };
  const poll = looksAtMemory ? setInterval(look, POLL_MS) : undefined;
  try {
    const ended = until && (await endOnce(child, until));
    await closed;
    if (ended !== undefined) return { wallMs: ended.atMs - startMs, cpuMs: ended.cpuMs, peakBytes, exitCode: 0 };
  } finally {
    clearInterval(poll);
  }
  if (said === '') return { wallMs: performance.now() - startMs, peakBytes, exitCode: child.exitCode };
  // Some locales use a decimal comma.
  const [real, user, system] = said
    .replaceAll(',', '.')
    .split(' ')
    .map((seconds) => (Number(seconds) * 1000) / repeat);
  return { wallMs: real ?? Number.NaN, cpuMs: (user ?? 0) + (system ?? 0), peakBytes, exitCode: child.exitCode };
}

/** Stops a process once it has done its work. Returns undefined if the process exited by itself first. */
async function endOnce(
  child: ChildProcess,
  isDone: NonNullable<Contender['until']>,
): Promise<{ readonly atMs: number; readonly cpuMs: number | undefined } | undefined> {
  while (child.exitCode === null && child.signalCode === null) {
    if (await isDone()) {
      const end = { atMs: performance.now(), cpuMs: cpuMsOf(child.pid) };
      child.kill('SIGKILL');
      return end;
    }
    await sleep(POLL_MS);
  }
  return undefined;
}

/** In /proc, Linux counts CPU time in hundredths of a second. */
const MS_PER_TICK = 10;

/** CPU time of a running process until now, all its threads counted; undefined where there is no /proc. */
export function cpuMsOf(pid: number | undefined): number | undefined {
  const fields = procFile(pid, 'stat').split(') ')[1]?.split(' ');
  // Take the larger value: the process total is rounded down, and the sum over threads misses threads that have exited.
  return fields && Math.max((Number(fields[11]) + Number(fields[12])) * MS_PER_TICK, threadsMs(pid));
}

function threadsMs(pid: number | undefined): number {
  try {
    const times = readdirSync(`/proc/${pid}/task`).map((id) => procFile(pid, `task/${id}/schedstat`).split(' ')[0]);
    return times.reduce((sum, nanoseconds) => sum + Number(nanoseconds) / 1e6, 0);
  } catch {
    return 0;
  }
}

/** Returns the total CPU time of several processes. */
export function cpuMsOfAll(pids: readonly (number | undefined)[]): number | undefined {
  const sum = pids.reduce<number>((total, pid) => total + (cpuMsOf(pid) ?? Number.NaN), 0);
  return Number.isNaN(sum) ? undefined : sum;
}

/** Memory that a running process holds now; undefined where there is no /proc. */
export function residentBytesOf(pid: number | undefined): number | undefined {
  const kib = /^VmRSS:\s+(\d+) kB$/m.exec(procFile(pid, 'status'))?.[1];
  return kib === undefined ? undefined : Number(kib) * 1024;
}

/** Like `residentBytesOf`, but without mapped files, such as etcd's database. */
export function heapBytesOf(pid: number | undefined): number | undefined {
  const kib = /^RssAnon:\s+(\d+) kB$/m.exec(procFile(pid, 'status'))?.[1];
  return kib === undefined ? undefined : Number(kib) * 1024;
}

let nullDescriptor: number | undefined;
const nullDevice = (): number => (nullDescriptor ??= openSync('/dev/null', 'w'));

/** Returns the largest peak memory among the process and its children, in case the process is a shell. */
function peakOf(pid: number | string | undefined): number | undefined {
  const kib = /^VmHWM:\s+(\d+) kB$/m.exec(procFile(pid, 'status'))?.[1];
  const children = procFile(pid, `task/${pid}/children`).split(' ');
  const peaks = children.map((child) => (child === '' ? 0 : (peakOf(child) ?? 0)));
  return kib === undefined ? undefined : Math.max(Number(kib) * 1024, ...peaks);
}

/** Returns an empty string if the process has exited or the system is not Linux. */
function procFile(pid: number | string | undefined, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}

export interface Turns {
  /**
   * How often each contender runs in a row per turn. Short commands differ by less than the resolution of the CPU
   * clock.
   */
  readonly repeat?: number;
  /** The number of uncounted turns. Use 0 for work so long that neither the order nor the memory readings affect it. */
  readonly warmUps?: 0 | 1;
}

/**
 * Runs the contenders alternately (A B A B …), so that a drift in the machine's speed affects all equally. The first
 * turn is used only to measure memory.
 */
export async function inTurn(
  contenders: readonly Contender[],
  runs: number,
  { repeat = 1, warmUps = 1 }: Turns = {},
): Promise<ReadonlyMap<string, readonly Sample[]>> {
  const samples = new Map<string, Sample[]>(contenders.map(({ name }) => [name, []]));
  const peaks = new Map<string, number | undefined>();
  for (let turn = 1 - warmUps; turn <= runs; turn++) {
    for (const contender of contenders) {
      const isFirst = turn === 0;
      const result = await sample(contender, isFirst ? 1 : repeat, isFirst || warmUps === 0);
      if (result.exitCode !== 0) throw new Error(`${contender.name} ended with exit code ${result.exitCode}`);
      if (isFirst) peaks.set(contender.name, result.peakBytes);
      else samples.get(contender.name)?.push({ ...result, peakBytes: result.peakBytes ?? peaks.get(contender.name) });
    }
  }
  return samples;
}

export const median = (values: readonly number[]): number => quantile(values, 0.5);

/** Returns a quantile, interpolating between neighbouring values. Returns NaN for an empty list. */
export function quantile(values: readonly number[], part: number): number {
  const sorted = values.toSorted((a, b) => a - b);
  const at = (sorted.length - 1) * part;
  const lower = sorted[Math.floor(at)] ?? Number.NaN;
  return lower + ((sorted[Math.ceil(at)] ?? lower) - lower) * (at % 1);
}
