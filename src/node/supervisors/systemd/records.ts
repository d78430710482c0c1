/** Reads what systemd has recorded about the unit that runs etcd. */
import { attempt } from '../../../base/index.ts';
import type { MemoryLimit, SupervisedEnd, SupervisedRun, Systemd } from '../../facts/index.ts';
import { quoteLine } from '../../../operations/etcd-log/index.ts';
import { readLines, statOf } from '../../files/node-root.ts';
import type { Journal, JournalEntry } from '../../logs/journal.ts';

/** The messages are matched, because older releases of systemd give them no fields. They are never translated. */
const messages = {
  starting: /^Starting /,
  started: /^Started /,
  stopping: /^Stopping /,
  requestedKill: /signal SIGKILL to .* on client request/,
  outOfMemory: /killed by the OOM killer|result 'oom-kill'/,
  startTimeout: /start operation timed out/i,
  cannotRun: /Failed at step |Failed to (?:load environment files|locate executable|determine user credentials)/,
  exit: /main process exited, code=(\w+), status=(\d+)/i,
  over: /^Stopped |^Failed to start |: (?:Deactivated successfully|Succeeded|Failed with result)|entered failed state/,
};

/** The child that systemd starts can report its failure before systemd reports the start. */
const REORDERING_MS = 50;

function endOf(message: string): SupervisedEnd | undefined {
  if (messages.stopping.test(message)) return { kind: 'planned' };
  if (messages.requestedKill.test(message)) return { kind: 'killed', isRequested: true };
  if (messages.outOfMemory.test(message)) return { kind: 'out-of-memory' };
  if (messages.startTimeout.test(message)) return { kind: 'start-timeout' };
  if (messages.cannotRun.test(message)) return { kind: 'never-started', error: quoteLine(message) };
  const [, how, status] = messages.exit.exec(message) ?? [];
  if (how === undefined) return undefined;
  if (how === 'exited') return { kind: 'exited', status: Number(status) };
  return status === '9' ? { kind: 'killed' } : { kind: 'exited', status: 128 + Number(status) };
}

/** Turns systemd's messages about one unit into runs. The first reason for a run's end is the most exact. */
export function runsOfUnit(entries: readonly JournalEntry[]): SupervisedRun[] {
  const runs: { startMs: number; endMs?: number; end?: SupervisedEnd }[] = [];
  for (const { timeMs, message } of entries) {
    const end = endOf(message);
    const last = runs.at(-1);
    const isOver = last === undefined || last.endMs !== undefined;
    const isSameFailure = last?.end?.kind === 'never-started' && timeMs - last.startMs < REORDERING_MS;
    // A unit of the type `simple` has no message "Starting", and a failure to read its files comes before any message.
    const begins =
      messages.starting.test(message) || (isOver && (messages.started.test(message) || end?.kind === 'never-started'));
    if (begins && !isSameFailure) runs.push({ startMs: timeMs });
    const run = runs.at(-1);
    if (run === undefined) continue;
    // systemd may learn only after the exit that the kernel was short of memory.
    if (end !== undefined && (run.end === undefined || (end.kind === 'out-of-memory' && run.end.kind === 'killed')))
      run.end = end;
    if (end !== undefined || messages.over.test(message)) run.endMs ??= timeMs;
  }
  return runs;
}

const changedMsOf = (file: string): number | undefined => attempt(() => statOf(file)?.mtimeMs);

function memoryLimitOf(
  unit: string,
  properties: ReadonlyMap<string, string>,
  files: string[],
): MemoryLimit | undefined {
  // No limit is `infinity`, or the largest 64-bit number in older releases.
  const setting = ['MemoryMax', 'MemoryLimit'].find((name) => Number.isSafeInteger(Number(properties.get(name))));
  if (setting === undefined) return undefined;
  const file = files.findLast((each) => attempt(() => new RegExp(`^\\s*${setting}\\s*=`, 'm').test(readLines(each))));
  const changedMs = file === undefined ? undefined : changedMsOf(file);
  return { bytes: Number(properties.get(setting)), setting, place: file ?? unit, changedMs };
}

/** @param settingsFiles the files with etcd's settings that people edit */
export async function readUnit(
  journal: Journal,
  unit: string,
  settingsFiles: readonly string[],
  bootMs: number | undefined,
): Promise<Systemd> {
  const [entries, properties] = await Promise.all([
    // Any user can write the field UNIT, but only the journal writes the fields with an underscore.
    journal.entries(`UNIT=${unit}`, '_UID=0', '+', `UNIT=${unit}`, `_SYSTEMD_UNIT=${unit}`),
    journal.properties(unit, 'MemoryMax', 'MemoryLimit', 'FragmentPath', 'DropInPaths'),
  ]);
  const unitFiles = ['FragmentPath', 'DropInPaths'].flatMap((name) => properties.get(name)?.match(/\S+/g) ?? []);
  const changes = [...unitFiles, ...settingsFiles].flatMap((file) => changedMsOf(file) ?? []);
  return {
    kind: 'systemd',
    unit,
    runs: runsOfUnit(entries),
    sinceMs: bootMs,
    changedMs: changes.length === 0 ? undefined : Math.max(...changes),
    memoryLimit: memoryLimitOf(unit, properties, unitFiles),
  };
}
