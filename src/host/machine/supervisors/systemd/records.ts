/** Reads what systemd has recorded about the unit that runs etcd. */
import { attempt, inline, joinAdvice, shellWord, systemCommand } from '../../../../base/index.ts';
import {
  type MemoryLimit,
  type RestartCounter,
  runSystemctl,
  type SupervisedEnd,
  type SupervisedRun,
  type SupervisorRecords,
  unitStartProblem,
} from '../../facts/index.ts';
import { type UnitRun, UnitRuns } from '../../../etcd-log/index.ts';
import { readLines, statOf } from '../../files/node-root.ts';
import type { Journal, JournalEntry } from '../../logs/journal.ts';

export function runsOfUnit(entries: readonly JournalEntry[]): SupervisedRun[] {
  const unit = new UnitRuns<JournalEntry>();
  const runs = new Set<UnitRun<JournalEntry> | undefined>();
  for (const entry of entries) if (unit.add(entry.message, entry) !== undefined) runs.add(unit.last);
  return [...runs].flatMap((run) =>
    run?.start || (run?.exit && run.end)
      ? { startMs: run.start?.timeMs ?? 0, endMs: run.exit?.timeMs, end: run.end }
      : [],
  );
}

const RUN_PROPERTIES = [
  'NRestarts',
  'SubState',
  'ActiveState',
  'Result',
  'ExecMainCode',
  'ExecMainStatus',
  'ExecMainStartTimestampMonotonic',
  'ExecMainExitTimestampMonotonic',
];

/** systemd has counted since its release 235. It resets the count when somebody starts the unit. */
function restartsOf(properties: ReadonlyMap<string, string>, sinceMs: number | undefined): RestartCounter | undefined {
  const count = Number(properties.get('NRestarts'));
  if (!Number.isInteger(count)) return undefined;
  return { count, sinceMs, isBackingOff: isBackingOff(properties) };
}

const isBackingOff = (properties: ReadonlyMap<string, string>): boolean =>
  properties.get('SubState')?.startsWith('auto-restart') === true;

/** A unit that systemd starts again and again never reaches the state `failed`. */
function hasFailed(properties: ReadonlyMap<string, string>): boolean {
  const count = restartsOf(properties, undefined)?.count ?? 0;
  const state = properties.get('ActiveState');
  return state === 'failed' || (state === 'activating' && (isBackingOff(properties) || count > 0));
}

/** systemd itself knows the latest run, even if the journal is empty or cannot be read. */
function latestRun(properties: ReadonlyMap<string, string>, bootMs: number | undefined): SupervisedRun[] {
  const sinceBootMs = (event: string): number => Number(properties.get(`ExecMain${event}TimestampMonotonic`)) / 1000;
  const [start, exit] = [sinceBootMs('Start'), sinceBootMs('Exit')];
  if (bootMs === undefined || !(start > 0)) return [];
  const startMs = bootMs + start;
  return [exit >= start ? { startMs, endMs: bootMs + exit, end: latestEnd(properties) } : { startMs }];
}

/** The `si_code` of waitid(2) for a process that has exited by itself. Otherwise, the status is a signal's number. */
const EXITED = '1';
const SIGKILL = 9;

function latestEnd(properties: ReadonlyMap<string, string>): SupervisedEnd {
  const status = Number(properties.get('ExecMainStatus'));
  if (properties.get('Result') === 'oom-kill') return { kind: 'out-of-memory' };
  if (properties.get('ExecMainCode') === EXITED) return { kind: 'exited', status };
  return status === SIGKILL ? { kind: 'killed' } : { kind: 'exited', status: 128 + status };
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
  const assignment = new RegExp(`^[ \\t]*${setting}\\s*=`, 'm');
  const file = files.findLast((each) => attempt(() => assignment.test(readLines(each))));
  const changedMs = file === undefined ? undefined : changedMsOf(file);
  return { bytes: Number(properties.get(setting)), setting, place: file ?? unit, changedMs };
}

/**
 * @param settingsFiles the files with etcd's settings that people edit
 * @param initStartMs when systemd was started. In a container, that is long after the boot
 */
export async function readUnit(
  journal: Journal,
  unit: string,
  settingsFiles: readonly string[],
  bootMs: number | undefined,
  initStartMs = bootMs,
): Promise<SupervisorRecords> {
  const [entries, properties] = await Promise.all([
    // Any user can write the field UNIT, but only the journal writes the fields with an underscore.
    journal.entries(`UNIT=${unit}`, '_UID=0', '+', `UNIT=${unit}`, `_SYSTEMD_UNIT=${unit}`),
    journal.properties(unit, 'MemoryMax', 'MemoryLimit', 'FragmentPath', 'DropInPaths', ...RUN_PROPERTIES),
  ]);
  const unitFiles = ['FragmentPath', 'DropInPaths'].flatMap((name) => properties.get(name)?.match(/\S+/g) ?? []);
  const changes = [...unitFiles, ...settingsFiles].flatMap((file) => changedMsOf(file) ?? []);
  const runs = runsOfUnit(entries);
  return recordsOfUnit(unit, {
    runs: runs.length > 0 ? runs : latestRun(properties, bootMs),
    sinceMs: bootMs,
    changedMs: changes.length === 0 ? undefined : Math.max(...changes),
    memoryLimit: memoryLimitOf(unit, properties, unitFiles),
    restarts: restartsOf(properties, initStartMs),
    failedUnit: hasFailed(properties) ? unit : undefined,
  });
}

export type UnitState = Pick<
  SupervisorRecords,
  'runs' | 'sinceMs' | 'changedMs' | 'memoryLimit' | 'restarts' | 'failedUnit'
>;

export function recordsOfUnit(unit: string, state: UnitState): SupervisorRecords {
  const reload = runSystemctl('daemon-reload');
  const inUnit = joinAdvice([
    ', in the files that ',
    inline(`systemctl cat ${shellWord(unit)}`),
    ' shows or on the node',
  ]);
  return {
    ...state,
    title: 'systemd',
    showsEdits: true,
    removesRuns: false,
    willStart: false,
    advice: {
      raiseLimit: ({ setting, place }, gib) => [`set ${setting}=${gib}G in ${place}, or remove the limit`, reload],
      startProblem(error) {
        if (error === undefined) return undefined;
        const { text, steps } = unitStartProblem(error, inUnit);
        return { text, steps: [...steps, reload] };
      },
      findSender: joinAdvice([
        'find the script or program that sends the signal, and stop it: see what ran at these times in ',
        inline(systemCommand('journalctl', '--since=-1h')),
        `, and who depends on ${shellWord(unit)}`,
      ]),
      // systemd refuses to start a unit that has just failed several times.
      beforeStart: runSystemctl('reset-failed', unit),
    },
  };
}
