import { type Against, amount, type Figure, type Growth, type Section, type Spread } from './results.ts';

/** Formats one section with all its figures. */
export function sectionText({ title, goal, figures, growth, notes }: Section): string {
  return [
    `## ${title}\n`,
    ...(goal === undefined ? [] : [`Goal: ${goal}.\n`]),
    ...figures.map(figureTable),
    ...(growth.length === 0 ? [] : [growthTable(growth)]),
    ...notes.map((note) => `${note}\n`),
  ].join('\n');
}

function figureTable({ label, unit, contenders }: Figure): string {
  const bases = contenders.flatMap(({ against }) => against.map(({ base }) => base));
  const ratios = ratioColumns(
    [...new Set(bases)],
    contenders.map(({ against }) => against),
  );
  const hasCpu = contenders.some(({ cpu }) => cpu !== null);
  const hasPeak = contenders.some(({ peakMib }) => peakMib !== null);
  return table(
    [
      label,
      unit === 'ms' ? 'time' : unit,
      ...(hasCpu ? ['CPU time'] : []),
      ...(hasPeak ? ['memory'] : []),
      ...ratios.heads,
    ],
    contenders.map(({ name, value, cpu, peakMib }, row) => [
      name,
      amount(value.median, unit),
      ...(hasCpu ? [cpu === null ? '-' : amount(cpu.median, unit === 'ms' ? 'ms' : 'us')] : []),
      ...(hasPeak ? [peakMib === null ? '-' : amount(peakMib, 'MiB')] : []),
      ...(ratios.cells[row] ?? []),
    ]),
  );
}

/** Builds the columns of ratios to the named contenders: for time or memory, and for CPU time if it was measured. */
function ratioColumns(names: readonly string[], rows: readonly (readonly Against[])[]): RatioColumns {
  const hasCpu = rows.some((row) => row.some(({ cpuRatio }) => cpuRatio !== null));
  const cells = (found: Against | undefined): string[] => [
    found === undefined ? '' : ratioText(found.ratio),
    ...(hasCpu ? [found?.cpuRatio ? ratioText(found.cpuRatio) : ''] : []),
  ];
  return {
    heads: names.flatMap((name) => [`to ${name}`, ...(hasCpu ? ['CPU time'] : [])]),
    cells: rows.map((row) => names.flatMap((name) => cells(row.find(({ base }) => base === name)))),
  };
}

interface RatioColumns {
  readonly heads: readonly string[];
  /** The cells of each row. */
  readonly cells: readonly (readonly string[])[];
}

/** A single turn has no spread, so only its value is shown. */
const ratioText = ({ low, median, high }: Spread): string =>
  low === high ? median.toFixed(2) : `${median.toFixed(2)} (${low.toFixed(2)} to ${high.toFixed(2)})`;

/** Formats the cost per item at a tenth of the usual size, at the usual size, and at ten times that. */
function growthTable(growth: readonly Growth[]): string {
  const short = (size: number): string =>
    size >= 1e6 ? `${size / 1e6}M` : size >= 1000 ? `${size / 1000}k` : `${size}`;
  return table(
    ['cost of each', 'of so many', 'a tenth', 'usual', 'tenfold'],
    growth.map(({ label, unit, sizes, each }) => [
      label,
      sizes.map(short).join(', '),
      ...each.map((cost) => amount(cost, unit)),
    ]),
  );
}

/** Formats a table with aligned columns, so that it is also readable in a terminal. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = head.map((_, column) => Math.max(3, ...[head, ...rows].map((row) => row[column]?.length ?? 0)));
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell, column) => (column === 0 ? cell.padEnd(widths[0] ?? 0) : cell.padStart(widths[column] ?? 0))).join(' | ')} |\n`;
  const rule = widths.map((width, column) => (column === 0 ? '-'.repeat(width) : `${'-'.repeat(width - 1)}:`));
  return line(head) + line(rule) + rows.map(line).join('');
}
