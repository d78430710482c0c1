import { formatSize } from '../../base/index.ts';
import type { Rows } from './rows.ts';
import { keyText } from './stored.ts';
import type { Usage, UsageRow } from '../../operations/usage/index.ts';

export function usageRows({ of, rows, total }: Usage, isHex: boolean): Rows {
  const all = total === undefined ? rows : [...rows, total];
  const [first] = all;
  const measures = measureNames.filter((name) => first?.[name] !== undefined);
  return {
    head: [of.toUpperCase(), ...measures.map((name) => titles[name])],
    rows: all.map((row) => [usageName(row, of, isHex), ...measures.map((name) => measureText(row, name))]),
  };
}

const measureNames = ['keys', 'bytes', 'historyBytes', 'version'] as const;
type Measure = (typeof measureNames)[number];

const titles = { keys: 'KEYS', bytes: 'SIZE', historyBytes: 'HISTORY', version: 'VERSION' } as const;

function measureText(row: UsageRow, name: Measure): string {
  const value = row[name] ?? 0;
  return name === 'bytes' || name === 'historyBytes' ? formatSize(value) : String(value);
}

/** Returns the name of a row as one line of text. Only a total has an empty name. */
export function usageName({ name }: UsageRow, of: Usage['of'], isHex: boolean): string {
  if (name === undefined) return `(no ${of})`;
  return name.length === 0 ? 'total' : keyText(name, isHex);
}
