import { printable } from '../../../base/index.ts';
import type { Printer, PrinterOptions } from '../printer.ts';
import { contextFields, targetOf } from '../context-rows.ts';

export function contextPrinter({ out }: PrinterOptions): Pick<Printer, 'contextList' | 'contextShow'> {
  return {
    contextList(list) {
      const width = Math.max(0, ...list.map(({ name }) => name.length));
      for (const entry of list) {
        const mark = entry.isCurrent ? '*' : ' ';
        const note = entry.isProtected ? '  protected' : '';
        out.write(`${mark} ${entry.name.padEnd(width)}  ${printable(targetOf(entry))}${note}\n`);
      }
    },
    contextShow: (entry) =>
      contextFields(entry).forEach(([name, value]) => out.write(`${name}: ${printable(String(value))}\n`)),
  };
}
