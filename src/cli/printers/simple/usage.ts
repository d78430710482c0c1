import { formatSize } from '../../../base/index.ts';
import type { Printer, PrinterOptions } from '../printer.ts';
import { printTo, type Sink } from '../sink.ts';
import type { Usage, UsageRow } from '../../../operations/usage/index.ts';
import { usageName } from '../usage-rows.ts';

/** Prints a line per row: `150 kB, 300, /registry/events/`. On a terminal, the columns are aligned and have bars. */
export function usagePrinter({ out, hex, columns }: PrinterOptions): Pick<Printer, 'usage'> {
  const print = printTo(out);
  return {
    usage: (usage) =>
      print((sink) => (columns === undefined ? writePlain(sink, usage, hex) : writeAligned(sink, usage, hex, columns))),
  };
}

/** At least 1. There may be more numbers than a call takes arguments. */
const maxOf = (numbers: readonly number[]): number => numbers.reduce((a, b) => Math.max(a, b), 1);

const linesOf = ({ rows, total }: Usage): readonly UsageRow[] => (total === undefined ? rows : [...rows, total]);

function writePlain(sink: Sink, usage: Usage, isHex: boolean): void {
  for (const row of linesOf(usage)) {
    sink.text(`${cellsOf(row).join(', ')}, `);
    if (isHex || row.name === undefined || row.name.length === 0) sink.text(`${usageName(row, usage.of, isHex)}\n`);
    else sink.line(row.name);
  }
}

function writeAligned(sink: Sink, usage: Usage, isHex: boolean, columns: number): void {
  const lines = linesOf(usage).map((row) => ({ row, cells: cellsOf(row) }));
  const widths = lines[0]?.cells.map((_, at) => maxOf(lines.map(({ cells }) => cells[at]?.length ?? 0))) ?? [];
  const barOf = barsOf(usage, columns);
  for (const { row, cells } of lines) {
    const aligned = cells.map((cell, at) => cell.padStart(widths[at] ?? 0));
    sink.text(`${[...aligned, ...barOf(row), usageName(row, usage.of, isHex)].join('  ')}\n`);
  }
}

function cellsOf({ bytes, keys, historyBytes, version }: UsageRow): string[] {
  return [
    ...(bytes === undefined ? [] : [formatSize(bytes)]),
    ...(keys === undefined ? [] : [String(keys)]),
    ...(historyBytes === undefined ? [] : [`${formatSize(historyBytes)} history`]),
    ...(version === undefined ? [] : [String(version)]),
  ];
}

const barColumns = 20;
/** On a narrower terminal the names need the space. */
const enoughColumns = 60;

/** Returns a function that draws a row's share of the total, or of the largest row; as a cell, or none. */
function barsOf({ rows, total }: Usage, columns: number): (row: UsageRow) => readonly string[] {
  if (columns < enoughColumns || rows.length < 2) return () => [];
  const whole = maxOf((total === undefined ? rows : [total]).map(amountOf));
  return (row) => {
    const length = row === total ? 0 : Math.round((barColumns * amountOf(row)) / whole);
    return ['█'.repeat(length).padEnd(barColumns)];
  };
}

const amountOf = ({ bytes, historyBytes = 0, version = 0n }: UsageRow): number =>
  bytes === undefined ? Number(version) : bytes + historyBytes;
