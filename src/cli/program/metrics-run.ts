/** Runs a command with `-w prometheus`. The run prints its metrics exactly once, however it ends. */
import { type Family, formatFamilies } from '../../base/exposition.ts';
import { groupBy, hasRawBytes, hint, printable, rawTextBytes, unprintable } from '../../base/index.ts';
import { defaultSettings, UNSUPPORTED_FORMAT } from '../connection/index.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import type { Io } from '../io/io.ts';
import { createPrinter, type Printer } from '../printers/index.ts';
import type { Gauge, MetricFinding, ReportMetrics } from '../printers/report.ts';
import type { MetricsSpec } from './command.ts';
import { damageOf } from '../../offline/snapshot/errors.ts';
import { CliError } from '../errors/errors.ts';
import { flagsInGo } from './go-commands.ts';
import type { CommandNode } from './command-node.ts';

/**
 * The verdict is the exit code, so a failure before or after the report can never be printed as a success.
 * @param run runs the command with a printer that keeps the metrics of its report
 */
export async function runForMetrics(
  io: Io,
  { prefix, target }: MetricsSpec,
  run: (print: Printer) => Promise<number>,
): Promise<number> {
  let reported: ReportMetrics | undefined;
  const print: Printer = {
    ...(await createPrinter(io, defaultSettings, [])),
    report(report) {
      reported = report.metrics?.();
    },
  };
  let exitCode: number = ExitCode.Error;
  try {
    exitCode = await run(print);
    return exitCode;
  } catch (error) {
    reported ??= { findings: [findingOf(error)], gauges: [] };
    throw error;
  } finally {
    const gauges = [...verdictGauges(prefix, exitCode, reported?.findings ?? []), ...(reported?.gauges ?? [])];
    io.stdout.write(formatFamilies(gauges.map((gauge) => familyOf(gauge, target))));
  }
}

/** Runs a command that lacks the format. Go's commands treat it like any other unknown format, and ours give a hint. */
export async function runWithoutMetrics(path: readonly CommandNode[], run: () => Promise<number>): Promise<number> {
  try {
    return await run();
  } catch (error) {
    const isOwn = flagsInGo(path.map(({ name }) => name).join(' ')) === undefined;
    if (!(isOwn && error instanceof CliError && error.message === UNSUPPORTED_FORMAT)) throw error;
    const details = [hint`only doctor and snapshot verify have -w prometheus`];
    throw new CliError(error.exitCode, error.message, { details });
  }
}

/** The finding of a run that has ended without a report. */
const findingOf = (error: unknown): MetricFinding =>
  damageOf(error) === undefined ? { level: 'unknown', code: 'not-checked' } : { level: 'fail', code: 'damaged' };

function verdictGauges(prefix: string, exitCode: number, findings: readonly MetricFinding[]): Gauge[] {
  const alike = groupBy(findings, ({ level, code, member }) => JSON.stringify([level, code, member]));
  return [
    {
      name: `${prefix}_ok`,
      help: '1 if the check has passed, 0 if it has failed or could not be made.',
      samples: [{ value: Number(exitCode === ExitCode.Success) }],
    },
    {
      name: `${prefix}_timestamp_seconds`,
      help: 'When the check has ended, in Unix time.',
      samples: [{ value: Math.floor(Date.now() / 1000) }],
    },
    {
      name: `${prefix}_findings`,
      help: 'The number of findings with this level and code.',
      samples: [...alike.values()].map(([{ level, code, member }, ...others]) => ({
        labels: { level, code, ...(member !== undefined && { member }) },
        value: 1 + others.length,
      })),
    },
  ];
}

/** The label `target` keeps the series of several files apart, which node_exporter serves as one page. */
const familyOf = ({ name, help, samples }: Gauge, target: string): Family => ({
  name,
  help,
  type: 'gauge',
  samples: samples.map(({ labels, value }) => ({
    labels: Object.fromEntries(Object.entries({ target, ...labels }).map(([label, text]) => [label, labelText(text)])),
    value,
  })),
});

/** A label must be valid UTF-8, and the format has an escape for no control character but the newline. */
const labelText = (text: string): string =>
  hasRawBytes(text) || unprintable.test(text) ? printable(rawTextBytes(text)) : text;
