import { formatSize, printable } from '../../../base/index.ts';
import { usagePercent } from '../../../operations/alarms/report.ts';
import type { DefragMember, DefragReport } from '../../../operations/defrag/report.ts';
import type { Facts, Printer } from '../printer.ts';
import { alarmTypeName, hex } from '../text.ts';
import type { Listing } from './draw.ts';
import type { Show } from './show.ts';

type Methods =
  | 'outcome'
  | 'line'
  | 'defrag'
  | 'replacement'
  | 'alarmResolution'
  | 'imported'
  | 'rollback'
  | 'report'
  | 'snapshotSaved';

/** The ends of commands that do more than one request. */
export function jobTables(show: Show): Pick<Printer, Methods> {
  return {
    outcome: (_text, facts) => {
      if (facts !== undefined) show(factTable(facts));
    },
    line: () => undefined,
    report: (report) => {
      const table = report.table();
      show({ ...table, texts: table.head });
    },
    defrag: (report) => show(defragTable(report)),
    replacement: ({ steps }) =>
      show({
        head: ['STEP', 'COMMAND', 'RESULT'],
        rows: steps.map(({ title, command, result }) => [title, command, result.replaceAll('_', ' ')]),
        texts: ['STEP', 'COMMAND'],
      }),
    alarmResolution: ({ alarms, compactedRevision, defrag, disarmed, usage = [] }) => {
      const spaceOf = (member: string): string[] => {
        const space = usage.find(({ name }) => name === member);
        return space === undefined ? ['', ''] : [formatSize(space.size), `${usagePercent(space).toFixed(0)}%`];
      };
      if (compactedRevision !== undefined) show(factTable({ compacted_revision: compactedRevision }));
      if (defrag !== undefined) show(defragTable(defrag));
      show({
        head: ['MEMBER', 'ALARM', 'DISARMED', 'DB SIZE', 'USED OF QUOTA'],
        rows: alarms.map(({ member, id, alarm }) => [
          member || hex(id),
          alarmTypeName(alarm),
          String(disarmed?.includes(id) ?? false),
          ...spaceOf(member),
        ]),
      });
    },
    rollback: ({ changes, skipped, permanent, leased, transactions, revision, undo }) => {
      const isLeased = new Set(leased);
      const rows = [
        ...changes.map(({ change, key }) => [isLeased.has(key) ? `${change}: live lease` : change, printable(key)]),
        ...skipped.map(({ reason, key }) => [`skipped: ${reason}`, printable(key)]),
        ...permanent.map((key) => ['permanent: lease-expired', printable(key)]),
      ];
      show({ head: ['CHANGE', 'KEY'], rows, texts: ['KEY'] });
      show(factTable({ transactions, revision, undo }));
    },
    imported: ({ added, replaced, equal, skipped }) => show(factTable({ added, replaced, equal, skipped })),
    snapshotSaved: ({ path, size, revision, keys, sha256, removed }) =>
      show({
        head: ['FILE', 'SIZE', 'REVISION', 'KEYS', 'SHA256', 'REMOVED'],
        rows: [[path, formatSize(size), String(revision), String(keys), sha256, removed.join('\n')]],
      }),
  };
}

const factTable = (facts: Facts): Listing => ({
  head: Object.keys(facts).map((name) => name.replaceAll('_', ' ').toUpperCase()),
  rows: [Object.values(facts).map((value) => (Array.isArray(value) ? value.join('\n') : String(value)))],
});

const defragTable = ({ members }: DefragReport): Listing => ({
  head: ['ENDPOINT', 'NAME', 'RESULT', 'TOOK', 'SIZE BEFORE', 'SIZE AFTER', 'TO GIVE BACK', 'REASON'],
  rows: members.map(defragRow),
});

const defragRow = (member: DefragMember): string[] => [
  member.endpoint,
  member.name,
  member.result.replaceAll('_', ' '),
  member.tookMs === undefined ? '' : `${Math.round(member.tookMs)}ms`,
  ...[member.sizeBefore, member.sizeAfter, member.free].map((size) => (size === undefined ? '' : formatSize(size))),
  member.reason ?? '',
];
