/** The report on several backup files or folders. */
import { basename } from 'node:path';
import { DAY_MS } from '../../../base/time/units.ts';
import { formatSize, printable, rawTextBytes } from '../../../base/index.ts';
import type { BackupCheck, CheckedBackup } from '../../../operations/backup/check/index.ts';
import { type JsonColumn, type Report, rowShape, tableOf, type View, writeFields } from '../../printers/report.ts';
import { jsonObject } from '../../printers/shapes/struct.ts';
import { backupCheckMetrics } from './verify-metrics.ts';
import type { BackupCheckJson, BackupJson } from '../../printers/documents/snapshots.ts';
import { fileLines, markedState } from './file-rows.ts';

const AGE_UNITS = [
  ['d', DAY_MS],
  ['h', 3_600_000],
  ['m', 60_000],
] as const;

/** Formats an age as `3d`, `5h` or `12m`. A negative age, after the clock was set back, becomes `0m`. */
export function shortAge(ageMs: number): string {
  const [unit, length] = AGE_UNITS.find(([, each]) => ageMs >= each) ?? ['m', 60_000];
  return `${Math.max(0, Math.floor(ageMs / length))}${unit}`;
}

export const fileText = ({ path, entry }: CheckedBackup): string =>
  printable(rawTextBytes(entry === undefined ? path : `${path} (${entry})`));

function stateText(backup: CheckedBackup, view: View): string {
  const state = markedState(backup.state, backup, view);
  return printable(backup.detail ? `${state}: ${backup.detail}` : state);
}

const sourceText = ({ timeFrom, copyOf }: CheckedBackup): string =>
  copyOf === undefined ? timeFrom : printable(`${timeFrom} of ${basename(copyOf)}`);

/**
 * One column says how each backup's age was determined. It appears only on a terminal, because an extra column would
 * break scripts that read columns by position.
 */
const columnsAt = (nowMs: number, view?: View): JsonColumn<CheckedBackup, BackupJson>[] => [
  {
    name: 'ageSeconds',
    title: 'AGE',
    value: ({ savedAtMs }) => (savedAtMs === undefined ? undefined : Math.floor((nowMs - savedAtMs) / 1000)),
    text: ({ savedAtMs = nowMs }) => shortAge(nowMs - savedAtMs),
  },
  {
    name: 'savedAt',
    title: null,
    value: ({ savedAtMs }) => (savedAtMs === undefined ? undefined : new Date(savedAtMs).toISOString()),
  },
  {
    name: 'timeFrom',
    title: view?.columns === undefined ? null : 'AGE FROM',
    value: ({ savedAtMs, timeFrom }) => (savedAtMs === undefined ? undefined : timeFrom),
    text: sourceText,
  },
  { name: 'size', value: ({ size }) => size, text: ({ size = 0 }) => formatSize(size) },
  { name: 'revision', value: ({ revision }) => revision },
  { name: 'state', value: ({ state }) => state, text: stateText },
  { name: 'detail', title: null, value: ({ detail }) => detail || undefined },
  { name: 'path', title: 'FILE', value: ({ path }) => path, text: fileText },
  { name: 'entry', title: null, value: ({ entry }) => entry },
  { name: 'copyOf', title: null, value: ({ copyOf }) => copyOf },
];

export function backupCheckReport(check: BackupCheck): Report {
  const { ok, nowMs, backups, newest, ignored, problems, warnings } = check;
  const columns = columnsAt(nowMs);
  const sound = backups.filter(({ state }) => state === 'sound').length;
  const summary = [
    `${ok ? 'ok' : 'failed'}: ${sound} of ${backups.length} backups sound`,
    ...(newest?.savedAtMs === undefined ? [] : [`the newest ${shortAge(nowMs - newest.savedAtMs)} old`]),
    ...(ignored.length > 0 ? [`${ignored.length} other ${ignored.length > 1 ? 'files' : 'file'} ignored`] : []),
    ...(newest === undefined ? [] : [`age from the ${sourceText(newest)}`]),
    ...(newest?.nameTime?.mtimeZone === undefined
      ? []
      : [`name and mtime agree in the time zone ${newest.nameTime.mtimeZone}`]),
    ...(newest?.state === 'unchecked' ? ['encrypted content not checked'] : []),
  ];
  return {
    lines: (view) => [...fileLines(tableOf(columnsAt(nowMs, view), backups, view), view), summary.join(', ')],
    shape: () =>
      jsonObject<BackupCheckJson>({
        ok,
        problems: problems.map(({ code, message }) => jsonObject({ code, message })),
        warnings: warnings.map(({ code, message }) => jsonObject({ code, message })),
        newest: newest ? rowShape(columns, newest) : null,
        backups: backups.map((backup) => rowShape(columns, backup)),
        ignored: ignored.map(({ path, detail }) => jsonObject({ path, detail })),
      }),
    table: (view) => tableOf(columnsAt(nowMs, view), backups, view),
    metrics: () => backupCheckMetrics(check),
    fields(page) {
      page.field('Ok', ok);
      for (const { message } of problems) page.quoted('Problem', message);
      for (const { message } of warnings) page.quoted('Warning', message);
      for (const backup of backups) {
        page.end();
        writeFields(page, columns, backup);
      }
    },
  };
}
