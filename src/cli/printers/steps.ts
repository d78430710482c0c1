import { type DefragMember, type DefragReport, freeText } from '../../operations/defrag/report.ts';
import { formatSize, printable } from '../../base/index.ts';
import type { Printer, PrinterOptions } from './printer.ts';

/**
 * Prints what a command did as text, as Go's etcdctl does in every format. json, table and yaml replace some or all of
 * these methods.
 */
export function stepsPrinter({
  out,
}: Pick<PrinterOptions, 'out'>): Pick<
  Printer,
  'outcome' | 'line' | 'defrag' | 'replacement' | 'alarmResolution' | 'imported' | 'rollback'
> {
  return {
    outcome: (text) => out.write(text),
    line: (text) => out.write(`${text}\n`),
    defrag: (report) => {
      if (report.isDryRun && report.ok) out.write(planText(report));
    },
    replacement: ({ steps, isDryRun }) => {
      if (!isDryRun) return;
      steps.forEach(({ title }, index) => out.write(`${index + 1}/${steps.length} ${title}\n`));
      out.write('nothing was done (--dry-run)\n');
    },
    alarmResolution: () => undefined,
    rollback: () => undefined,
    imported: ({ added, replaced, equal, skipped }) =>
      out.write(`+ ${added} ~ ${replaced} = ${equal}${skipped > 0 ? `, ${skipped} skipped` : ''}\n`),
  };
}

function planText(report: DefragReport): string {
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
  return [...lines, 'nothing was done (--dry-run)', ''].join('\n');
}

const width = (texts: readonly string[]): number => Math.max(0, ...texts.map((text) => text.length));

function plan(member: DefragMember): string {
  const { result, reason, sizeBefore } = member;
  if (result !== 'planned') return `left out: ${reason}`;
  return sizeBefore === undefined ? 'one of several members' : `${formatSize(sizeBefore)}, ${freeText(member)}`;
}
