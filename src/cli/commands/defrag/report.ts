import { formatSize, printable } from '../../../base/index.ts';
import { type DefragMember, type DefragReport, freeText } from '../../../operations/defrag/report.ts';
import type { Report } from '../../printers/report.ts';
import { type Struct, jsonObject } from '../../printers/shapes/struct.ts';
import { hex } from '../../printers/text.ts';
import type { DefragEntry, DefragJson } from '../../printers/documents/maintenance.ts';

/** In the text formats each step was already printed as it ran, so this report only adds the plan of `--dry-run`. */
export const defragReport = (report: DefragReport): Report => ({
  lines: () => (report.isDryRun && report.ok ? planLines(report) : []),
  shape: () => defragShape(report),
  table: () => ({
    head: ['ENDPOINT', 'NAME', 'RESULT', 'TOOK', 'SIZE BEFORE', 'SIZE AFTER', 'TO GIVE BACK', 'REASON'],
    rows: report.members.map(memberRow),
    texts: [],
  }),
});

export const defragShape = ({ members, leaderMoved, isDryRun, ok }: DefragReport): Struct<DefragJson> =>
  jsonObject({
    members: members.map(memberShape),
    leader_moved: leaderMoved && jsonObject({ from: hex(leaderMoved.from), to: hex(leaderMoved.to) }),
    dry_run: isDryRun || undefined,
    ok,
  });

const memberShape = (member: DefragMember): Struct<DefragEntry> =>
  jsonObject({
    id: member.id === 0n ? undefined : hex(member.id),
    name: member.name || undefined,
    endpoint: member.endpoint,
    result: member.result,
    took_ms: member.tookMs === undefined ? undefined : Math.round(member.tookMs),
    size_before: member.sizeBefore,
    size_after: member.sizeAfter,
    free: member.free,
    reason: member.reason,
  });

const memberRow = (member: DefragMember): string[] => [
  member.endpoint,
  member.name,
  member.result.replaceAll('_', ' '),
  member.tookMs === undefined ? '' : `${Math.round(member.tookMs)}ms`,
  ...[member.sizeBefore, member.sizeAfter, member.free].map((size) => (size === undefined ? '' : formatSize(size))),
  member.reason ?? '',
];

function planLines(report: DefragReport): string[] {
  const members = report.members.map((each) => ({
    ...each,
    name: printable(each.name),
    endpoint: printable(each.endpoint),
  }));
  const names = width(members.map(({ name }) => name));
  const endpoints = width(members.map(({ endpoint }) => endpoint));
  const lines = members.map((member) =>
    [...(names > 0 ? [member.name.padEnd(names)] : []), member.endpoint.padEnd(endpoints), plan(member)].join('  '),
  );
  return [...lines, 'nothing was done (--dry-run)'];
}

const width = (texts: readonly string[]): number => Math.max(0, ...texts.map((text) => text.length));

function plan(member: DefragMember): string {
  const { result, reason, sizeBefore } = member;
  if (result !== 'planned') return `left out: ${reason}`;
  return sizeBefore === undefined ? 'one of several members' : `${formatSize(sizeBefore)}, ${freeText(member)}`;
}
