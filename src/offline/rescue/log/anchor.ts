import { crc32c } from '../../../base/crc32c.ts';
import { Flag, type Row } from '../records.ts';
import type { Steps, Workspace } from '../workspace.ts';
import { operationsOf } from './requests.ts';
import type { SurvivingLog } from './surviving-log.ts';

const fingerprint = ({ key, value }: { key: Uint8Array; value: Uint8Array }): string =>
  `${crc32c(key)} ${crc32c(value)}`;

/**
 * Finds the newest database record whose key and value match exactly one log entry. Returns the log index and the
 * revision just before that entry.
 */
export function* findAnchor(
  work: Workspace,
  log: SurvivingLog,
  rows: readonly Row[],
): Steps<{ index: bigint; revision: bigint } | undefined> {
  const { records } = work;

  const puts = rows
    .filter((row) => !records.is(row, Flag.TOMBSTONE))
    .map((row) => ({ row, print: fingerprint(records.read(row)) }));
  const matches = new Map(puts.map(({ print }) => [print, { rows: 0, indexes: new Set<bigint>() }]));
  for (const { print } of puts) {
    const match = matches.get(print);
    if (match) match.rows++;
  }
  const keyIds = new Set(puts.map(({ row }) => records.keyId(row)));
  work.begin('aligning the log', Number(log.lastIndex - log.firstIndex));
  for (const entry of puts.length > 0 ? log.entries() : []) {
    if (work.step()) yield;
    for (const put of operationsOf(entry).puts) {
      if (keyIds.has(records.idOf(put.key))) matches.get(fingerprint(put))?.indexes.add(entry.index);
    }
  }
  for (const { row, print } of puts.reverse()) {
    const match = matches.get(print);
    const [index] = match?.rows === 1 && match.indexes.size === 1 ? match.indexes : [];
    if (index !== undefined) return { index: index - 1n, revision: records.main(row) - 1n };
  }
  return undefined;
}
