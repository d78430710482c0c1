/** Runs a command with `-w prometheus`. The run prints its metrics exactly once, however it ends. */
import { type Family, formatFamilies } from '../../base/exposition.ts';
import { groupBy } from '../../base/collections/group-by.ts';
import { hasRawBytes, printable, rawTextBytes, unprintable } from '../../base/index.ts';
import { defaultSettings } from '../connection/index.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import { createPrinter, type Printer } from '../printers/index.ts';
import type { Gauge, MetricFinding, ReportMetrics } from '../printers/report.ts';
import { damageOf } from '../../offline/snapshot/errors.ts';
import type { CommandLine, MetricsRun } from './invocation.ts';

/** A command without the format refuses it later, like any other unknown format. */
export async function withMetrics(line: CommandLine): Promise<CommandLine> {
  const { io, command, typed, args } = line;
  if (command.metrics === undefined) return line;
  const { prefix, target } = command.metrics({ env: io.env, typed, args });
  let reported: ReportMetrics | undefined;
  const print: Printer = {
    ...(await createPrinter(line, defaultSettings, [])),
    report(report) {
      reported = report.metrics?.();
    },
  };
  const end: MetricsRun['end'] = (exitCode, error) => {
    const findings = reported?.findings ?? (error === undefined ? [] : [findingOf(error)]);
    const gauges = [...verdictGauges(prefix, exitCode, findings), ...(reported?.gauges ?? [])];
    io.stdout.write(formatFamilies(gauges.map((gauge) => familyOf(gauge, target))));
  };
  return { ...line, metrics: { print, end } };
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
