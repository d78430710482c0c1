/** Test helper that prints one response in one format, and returns the output. */
import { describe, expect, it } from 'vitest';
import { CliError } from '../../../../src/cli/errors/errors.ts';
import { openFormat } from '../../../../src/cli/printers/create.ts';
import type { Format, Printer, PrinterOptions, Writer } from '../../../../src/cli/printers/index.ts';
import { formats } from '../../../../src/cli/printers/printer.ts';
import type { Report } from '../../../../src/cli/printers/report.ts';

export interface Rendered {
  readonly out: Buffer;
  readonly err: Buffer;
  /** How often something was written to stdout. */
  readonly writes: number;
}

export type RenderOptions = Partial<Pick<PrinterOptions, 'hex' | 'columns' | 'lacksSize' | 'paint'>>;

export async function render(
  format: Format,
  print: (printer: Printer) => void,
  options: RenderOptions = {},
): Promise<Rendered> {
  const out: Buffer[] = [];
  const err: Buffer[] = [];
  const { printer } = await openFormat(
    format,
    { out: collector(out), err: collector(err), hex: false, columns: undefined, ...options },
    ['fields'],
  );
  print(printer);
  return { out: Buffer.concat(out), err: Buffer.concat(err), writes: out.length };
}

const collector = (chunks: Buffer[]): Writer => ({
  write: (chunk) => void chunks.push(typeof chunk === 'string' ? Buffer.from(chunk) : Buffer.from(chunk)),
});

export const renderText = async (
  format: Format,
  print: (printer: Printer) => void,
  options?: RenderOptions,
): Promise<string> => (await render(format, print, options)).out.toString();

/**
 * The expected result for a format that cannot print the response. Expected protobuf output is written in hexadecimal.
 */
export const refused = Symbol('refused');

type Expected = string | typeof refused;

export interface PrinterCase<Args> {
  readonly name?: string;
  readonly args: Args;
  readonly hex?: boolean;
  readonly simple?: Expected;
  readonly json?: Expected;
  readonly fields?: Expected;
  readonly table?: Expected;
  readonly protobuf?: Expected;
  readonly yaml?: Expected;
}

/** Defines one test for each format for which a case gives an expected output. */
export const describePrinting = <Method extends keyof Printer>(
  method: Method,
  cases: readonly PrinterCase<Parameters<Printer[Method]>>[],
): void => describeCases(method, cases, (printer, args) => Reflect.apply(printer[method], undefined, args));

/** Like `describePrinting`, for the function that makes a report. */
export const describeReport = <Args extends unknown[]>(
  reportOf: (...args: Args) => Report,
  cases: readonly PrinterCase<NoInfer<Args>>[],
): void => describeCases(reportOf.name, cases, (printer, args) => printer.report(reportOf(...args)));

function describeCases<Args>(
  title: string,
  cases: readonly PrinterCase<Args>[],
  call: (printer: Printer, args: Args) => void,
): void {
  describe(title, () => {
    for (const { name, args, hex = false, ...expected } of cases) {
      const print = (printer: Printer): void => call(printer, args);
      for (const format of formats) {
        const wanted = expected[format];
        if (wanted === undefined) continue;
        it([name, hex ? '--hex' : undefined, `-w ${format}`].filter(Boolean).join(' '), async () => {
          if (wanted === refused) {
            const failure = await render(format, print, { hex }).catch((error: unknown) => error);
            expect(failure).toBeInstanceOf(CliError);
            expect(failure).toMatchObject({ message: `${format} not supported as output format`, exitCode: 4 });
            return;
          }
          const { out } = await render(format, print, { hex });
          expect(out.toString(format === 'protobuf' ? 'hex' : 'utf8')).toBe(wanted);
        });
      }
    }
  });
}

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
