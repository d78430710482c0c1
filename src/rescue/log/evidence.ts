/** What a log shows about a database without being replayed. Entries have no revisions, so they are matched by content. */
import { crc32c } from '../../base/index.ts';
import { AlarmRequest_AlarmAction } from '../../wire/index.ts';
import { Flag, type Row } from '../records.ts';
import type { Steps, Workspace } from '../workspace.ts';
import { operationsOf } from './requests.ts';
import type { SurvivingLog } from './surviving-log.ts';

export interface Evidence {
  /** The rows whose value the log contains. */
  readonly confirmed: readonly Row[];
  /** The rows whose key the log overwrites with another value. */
  readonly overwritten: readonly Row[];
  /** The rows whose key the log deletes, and does not write again. */
  readonly deleted: readonly Row[];
}

const Finding = { NONE: 0, CONFIRMED: 1, OVERWRITTEN: 2, DELETED: 3 } as const;

/** Compares the live keys of a database with the entries up to its index. Only requests that cannot fail contradict it. */
export function* compareWithLog(
  work: Workspace,
  log: SurvivingLog,
  live: readonly Row[],
  { index, isAuthEnabled }: { readonly index: bigint; readonly isAuthEnabled: boolean },
): Steps<Evidence> {
  const { records } = work;
  const rowOf = new Int32Array(records.keyLimit).fill(-1);
  for (const row of live) rowOf[records.keyId(row)] = row;
  const findings = new Uint8Array(records.keyLimit);
  const forgetContradictions = (): void =>
    findings.set(findings.map((found) => (found === Finding.CONFIRMED ? found : Finding.NONE)));
  let mayFail = false;
  let previous = 0n;
  work.begin('comparing with the log', Number(index - log.firstIndex));
  for (const entry of log.entries(0n, index)) {
    if (work.step()) yield;
    const { put, delete_range: deletion, header, alarm, auth_disable } = entry.request ?? {};
    const isDisarmed = alarm?.action === AlarmRequest_AlarmAction.DEACTIVATE;
    // Missing entries may have written any key, and an alarm or authentication may have rejected earlier requests.
    if (entry.index !== previous + 1n || isDisarmed || auth_disable) forgetContradictions();
    previous = entry.index;
    if (alarm && alarm.action !== AlarmRequest_AlarmAction.GET) mayFail = !isDisarmed;
    const succeeds = !mayFail && (!isAuthEnabled || header?.username === 'root');
    if (deletion && succeeds)
      records.eachIdIn(deletion.key, deletion.range_end, (id) => (findings[id] = Finding.DELETED));
    for (const { key, value, lease, ignore_value, ignore_lease } of operationsOf(entry).puts) {
      const id = records.idOf(key);
      const row = rowOf[id] ?? -1;
      if (row < 0 || ignore_value) continue;
      const isCertain = put !== undefined && succeeds && lease === 0n && !ignore_lease;
      if (Buffer.compare(records.read(row).value, value) === 0) findings[id] = Finding.CONFIRMED;
      else if (isCertain || findings[id] === Finding.DELETED) findings[id] = Finding.OVERWRITTEN;
    }
  }
  if (previous < index) forgetContradictions();
  const rowsWith = (finding: number): Row[] => live.filter((row) => findings[records.keyId(row)] === finding);
  return {
    confirmed: rowsWith(Finding.CONFIRMED),
    overwritten: rowsWith(Finding.OVERWRITTEN),
    deleted: rowsWith(Finding.DELETED),
  };
}

const fingerprint = ({ key, value }: { key: Uint8Array; value: Uint8Array }): string =>
  `${crc32c(key)} ${crc32c(value)}`;

/** Finds the newest of `rows` that exactly one entry can have written. Returns the position before that entry. */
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

/** Whether authentication is on according to the last entry that shows it; undefined if none does. */
export function* isAuthEnabledInLog(work: Workspace, log: SurvivingLog, from: bigint): Steps<boolean | undefined> {
  let isEnabled: boolean | undefined;
  for (const { kind, request } of log.entries(from)) {
    if (work.step()) yield;
    const user = request?.header?.username;
    if (kind === 'auth_disable' && user === 'root') isEnabled = false;
    else if (kind === 'auth_enable' || kind === 'authenticate') isEnabled = true;
  }
  return isEnabled;
}
