/** The reports of `etcdutl inspect`, `wal` and `salvage`. */
import { type AdviceText } from '../../io/adviser.ts';
import { maxInt64, printable, quote } from '../../../base/index.ts';
import type { Doubt, Inspection, Inspections, ListedEntry, Salvaged } from '../../../offline/rescue/index.ts';
import { Compare_CompareResult, Compare_CompareTarget } from '../../../protocol/wire/index.ts';
import type { Report } from '../../printers/report.ts';
import { isZero, jsonObject, type Struct } from '../../printers/shapes/struct.ts';
import type {
  DoubtEntry,
  InspectedMember,
  InspectJson,
  SalvageJson,
  WalJson,
} from '../../printers/documents/rescue.ts';
import { laterReleaseText } from '../../../base/etcd/releases.ts';

/**
 * Text output is shortened: `salvage` lists only this many keys or revision ranges per warning, and long values are
 * cut. JSON and YAML show everything.
 */
const MAX_LISTED = 20;
const MAX_VALUE_BYTES = 64;

const ENTRY_HEAD = ['INDEX', 'TERM', 'COMMITTED', 'USER', 'KIND', 'REQUEST'];
const STARTS = { yes: 'etcd will start', no: 'etcd will not start', unsafe: 'etcd may fail, or start with wrong data' };

/**
 * @param hasDefinitions whether the members' manifests, units or settings files were given, so that the upgrade check
 * covers etcd's flags
 */
export const inspectionReport = (
  { members, furthest }: Inspections,
  hasDefinitions: boolean,
  text: AdviceText,
): Report => ({
  lines: () => [
    ...members.flatMap((member) => inspectionLines(member, text)),
    ...(members.length > 1
      ? [
          `furthest: ${furthest.map((path) => furthestText(path, members)).join(', ') || 'unknown, because the cluster IDs differ'}`,
        ]
      : []),
    `not checked: etcd's flags${hasDefinitions ? ' (except for the upgrade)' : ''}, the other members, and values that are not in the log (database pages have no checksums)`,
  ],
  shape: () => jsonObject<InspectJson>({ members: members.map((member) => inspectionShape(member, text)), furthest }),
  table: () => ({
    head: ['DATA DIRECTORY', 'STARTS', 'FURTHEST', 'DETAILS'],
    rows: members.map((member) => [
      printable(member.dataDir),
      member.starts,
      String(furthest.includes(member.dataDir)),
      inspectionLines(member, text)
        .slice(1)
        .map((line) => line.trim())
        .join('\n'),
    ]),
  }),
});

/** An equal index does not make a damaged member as good as an intact member. */
function furthestText(path: string, members: readonly Inspection[]): string {
  const { needsBackup, starts } = members.find(({ dataDir }) => dataDir === path) ?? {};
  if (needsBackup) return `${printable(path)} (needs a backup)`;
  const isWorse = starts !== 'yes' && members.some((member) => member.starts === 'yes');
  return `${printable(path)}${isWorse ? ' (damaged)' : ''}`;
}

function verdictOf({ starts, mayLackEntries, release, laterRelease, needsRoot, neverJoined }: Inspection): string {
  if (neverJoined) return `${STARTS[starts]} (this member has never joined a cluster)`;
  const checked =
    laterRelease !== undefined
      ? laterReleaseText(laterRelease)
      : release === undefined
        ? 'the files do not show which etcd release wrote them'
        : `checked for etcd ${release}`;
  const verdict = starts === 'yes' && mayLackEntries ? 'etcd may start' : STARTS[starts];
  return `${verdict} (${checked}${needsRoot && starts === 'yes' ? ', running as root' : ''})`;
}

function inspectionLines(member: Inspection, text: AdviceText): string[] {
  const { dataDir, memberId, clusterId, name, database, log, term, findings, nextRelease, nextSteps } = member;
  const details = [
    memberId !== undefined &&
      `member: ${memberId.toString(16)}${name ? ` (${printable(name)})` : ''} of cluster ${clusterId?.toString(16)}`,
    database &&
      `database: ${database.isPartial ? 'partial, readable up to ' : ''}revision ${database.revision}, index ${database.index}`,
    log && `log: entries ${log.firstIndex} to ${log.lastIndex}, committed ${log.commit}, term ${term}`,
    ...findings.map(({ severity, part, message }) => `${severity}: ${part}: ${printable(message)}`),
    ...(nextRelease?.obstacles.map((each) => `obstacle to etcd ${nextRelease.release}: ${printable(each)}`) ?? []),
    ...nextSteps.map((step) => `next: ${printable(text(step))}`),
    nextRelease &&
      `next: before you start etcd ${nextRelease.release}, see how to fix that: ${text(nextRelease.command)}`,
  ];
  return [`${printable(dataDir)}: ${verdictOf(member)}`, ...details.flatMap((line) => (line ? `  ${line}` : []))];
}

function inspectionShape(member: Inspection, text: AdviceText): Struct<InspectedMember> {
  const { nextRelease: next, database, log } = member;
  return jsonObject({
    dataDir: member.dataDir,
    walDir: member.walDir ?? null,
    starts: member.starts,
    release: member.release ?? null,
    laterRelease: member.laterRelease ?? null,
    nextRelease: next
      ? jsonObject({ release: next.release, obstacles: next.obstacles, command: text(next.command) })
      : null,
    needsRoot: member.needsRoot,
    neverJoined: member.neverJoined,
    memberId: member.memberId?.toString(16) ?? null,
    clusterId: member.clusterId?.toString(16) ?? null,
    name: member.name ?? null,
    database: database
      ? jsonObject({ index: database.index, revision: database.revision, partial: database.isPartial })
      : null,
    log: log ? jsonObject({ firstIndex: log.firstIndex, lastIndex: log.lastIndex, commit: log.commit }) : null,
    term: member.term,
    index: member.index,
    findings: member.findings.map(({ part, severity, message }) => jsonObject({ part, severity, message })),
    needsBackup: member.needsBackup,
    nextSteps: member.nextSteps.map(text),
  });
}

const VERDICTS = {
  exact: 'all data comes from files with correct checksums',
  unverified: 'nothing is known to be missing, but data comes from database pages, which have no checksums',
  doubtful: 'the snapshot may differ from what the member had',
};

export const salvageReport = (result: Salvaged, text: AdviceText): Report => ({
  lines: () => [
    `${result.verdict}: ${VERDICTS[result.verdict]}`,
    `snapshot: ${printable(result.output)}, revision ${result.revision}, index ${result.index}`,
    `from: ${result.database === undefined ? '' : `${printable(result.database)} and `}${result.replayedEntries} log entries`,
    `keys: ${result.keys}, leases: ${result.leases}, users: ${result.users}, roles: ${result.roles}, members: ${result.members}`,
    `authentication: ${result.isAuthEnabled ? 'on' : 'off'}`,
    ...result.doubts.flatMap(doubtLines),
    ...result.nextSteps.map((step) => `next: ${printable(text(step))}`),
  ],
  shape: () =>
    jsonObject<SalvageJson>({
      verdict: result.verdict,
      output: result.output,
      database: result.database ?? null,
      replayedEntries: result.replayedEntries,
      index: result.index,
      revision: result.revision,
      compactRevision: result.compactRevision,
      keys: result.keys,
      leases: result.leases,
      users: result.users,
      roles: result.roles,
      members: result.members,
      warnings: result.warnings.map((each) => text(each.text)),
      nextSteps: result.nextSteps.map(text),
      authEnabled: result.isAuthEnabled,
      doubts: result.doubts.map(doubtShape),
    }),
  table() {
    const { verdict, output, revision, keys, isAuthEnabled, doubts } = result;
    return {
      head: ['VERDICT', 'SNAPSHOT', 'REVISION', 'KEYS', 'AUTHENTICATION', 'DOUBTS'],
      rows: [
        [
          verdict,
          printable(output),
          `${revision}`,
          `${keys}`,
          isAuthEnabled ? 'on' : 'off',
          doubts.flatMap(doubtLines).join('\n'),
        ],
      ],
    };
  },
});

const list = <Item>(items: readonly Item[], text: (item: Item) => string): string[] => [
  ...items.slice(0, MAX_LISTED).map((item) => `  ${text(item)}`),
  ...(items.length > MAX_LISTED ? [`  and ${items.length - MAX_LISTED} more (-w json lists all)`] : []),
];

function doubtLines({ message, keys = [], revisions = [] }: Doubt): string[] {
  return [
    `doubt: ${printable(message)}`,
    ...list(revisions, ({ from, to }) => `revisions ${from} ${to === maxInt64 ? 'and later' : `to ${to}`}`),
    ...list(keys, (key) => `key ${printable(key)}`),
  ];
}

const doubtShape = ({ kind, message, keys = [], revisions = [] }: Doubt): Struct<DoubtEntry> =>
  jsonObject({
    kind,
    message,
    keys,
    revisions: revisions.map(({ from, to }) => jsonObject({ from, to: to === maxInt64 ? null : to })),
  });

/**
 * The report for log entries. It is printed for each entry as it is read, except for a table, which gets all entries at
 * once.
 */
export const entriesReport = (entries: readonly ListedEntry[]): Report => ({
  lines: () =>
    entries.map(({ index, term, isCommitted, kind, user, content }) =>
      [
        `${index}`,
        `term=${term}`,
        !isCommitted && 'uncommitted',
        user && `user=${quote(user)}`,
        kind,
        fieldsText(content),
      ]
        .filter(Boolean)
        .join(' '),
    ),
  shape: () =>
    entries
      .map(({ index, term, isCommitted, kind, user, content }) =>
        jsonObject<WalJson>({ index, term, committed: isCommitted, user, kind, request: content }),
      )
      .values(),
  table: () => ({
    head: ENTRY_HEAD,
    rows: entries.map(({ index, term, isCommitted, kind, user, content }) => [
      `${index}`,
      `${term}`,
      `${isCommitted}`,
      printable(user),
      kind,
      fieldsText(content),
    ]),
  }),
});

const ENUMS: Readonly<Record<string, object>> = { result: Compare_CompareResult, target: Compare_CompareTarget };

function fieldsText(message: object): string {
  const fields: [string, unknown][] = Object.entries(message);
  // Zero fields are hidden, except in a txn comparison, where zero is meaningful.
  const isShown = (value: unknown): boolean => !isZero(value) || ('target' in message && (value === 0 || value === 0n));
  return fields.flatMap(([name, value]) => (isShown(value) ? `${name}=${fieldText(name, value)}` : [])).join(' ');
}

function fieldText(name: string, value: unknown): string {
  if (value instanceof Uint8Array && name === 'value' && value.length > MAX_VALUE_BYTES)
    return `${quote(value.subarray(0, MAX_VALUE_BYTES))}...(${value.length} bytes)`;
  if (value instanceof Uint8Array || typeof value === 'string') return quote(value);
  if (Array.isArray(value)) return `[${value.map((item) => fieldText(name, item)).join(' ')}]`;
  if (typeof value === 'object' && value !== null) return `{${fieldsText(value)}}`;
  if (typeof value === 'bigint' && /^lease$|ID$/.test(name)) return value.toString(16);
  return Object.entries(ENUMS[name] ?? {}).find(([, number]) => number === value)?.[0] ?? String(value);
}
