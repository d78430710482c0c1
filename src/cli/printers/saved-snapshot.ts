import { formatSize } from '../../base/index.ts';
import type { KeptSnapshot } from '../../operations/backup/index.ts';
import type { Rows } from './rows.ts';

export const keptRows = (list: readonly KeptSnapshot[]): Rows => ({
  head: ['AGE', 'SIZE', 'REVISION', 'STATE', 'FILE'],
  rows: list.map(({ path, ageMs, size, revision, problem }) => [
    ageText(ageMs),
    formatSize(size),
    String(revision),
    problem || 'sound',
    path,
  ]),
});

const units = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
] as const;

/** `3d`, `5h`, `12m`; `0m` for a snapshot of a clock that went back. */
function ageText(ageMs: number): string {
  const [unit, length] = units.find(([, each]) => ageMs >= each) ?? ['m', 60_000];
  return `${Math.max(0, Math.floor(ageMs / length))}${unit}`;
}
