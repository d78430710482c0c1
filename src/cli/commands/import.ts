import { printable } from '../../base/index.ts';
import { Spool } from '../../base/spool.ts';
import { createInspector } from '../../operations/cluster/index.ts';
import {
  applyImport,
  checkImport,
  type ImportOptions,
  type ImportReport,
  planImport,
  readInput,
} from '../../operations/transfer/index.ts';
import { factTable, type Report } from '../printers/report.ts';
import { structOf } from '../printers/shapes/struct.ts';
import { defineCommand } from '../program/command.ts';
import type { Context } from '../program/context.ts';
import { badArgs } from '../errors/errors.ts';
import { bool, string } from '../flags/index.ts';
import { chunksOf } from '../process/pipes.ts';
import { progressBar } from '../io/progress.ts';
import { spoolOptions } from '../io/spooled-output.ts';
import { writingAccess } from '../command-parts/writing-access.ts';
import { orInterrupted } from '../command-parts/interruptible.ts';
import { keyBytes } from '../command-parts/ranges.ts';

/** How much of an export is held in memory if the temporary file cannot be written. */
const MAX_MEMORY_BYTES = 1024 * 1024 * 1024;

const policies = ['fail', 'skip', 'replace'] as const;
const leasePolicies = ['fail', 'skip', 'permanent'] as const;

interface Options extends ImportOptions {
  /** `-` for stdin. */
  readonly path: string;
  readonly dryRun: boolean;
}

async function run(context: Context, options: Options): Promise<void> {
  const { io } = context;
  const { path } = options;
  if (path === '-' && io.stdin.isTty)
    throw badArgs('import needs a file, or an export piped to stdin, but stdin is a terminal');
  // The keys are spooled because they are read several times. This includes a regular file, which could change after it
  // was validated.
  const spool = new Spool({ ...spoolOptions(io), maxMemoryBytes: MAX_MEMORY_BYTES });
  await importWith(context, spool, options).finally(() => spool.close());
}

/** Reads the same files as the option `data` of a test cluster. */
const parseMapping = async (text: string) => (await import('../../embed/data/yaml-values.ts')).yamlValues(text);

async function importWith(context: Context, spool: Spool, options: Options): Promise<void> {
  const source = options.path === '-' ? context.io.stdin : chunksOf(options.path);
  const input = readInput(source, { maxRequestBytes: context.settings.client.maxRequestBytes, parseMapping });
  const bars = { comparing: progressBar(context.io, 'comparing'), writing: progressBar(context.io, 'writing') };
  let written = '0';
  const dependencies = {
    access: writingAccess(context),
    inspector: createInspector(context.settings.client),
    spool,
    onWarning: (text: string) => context.note(`Warning: ${text}`),
    onProgress: (step: keyof typeof bars, done: number, total: number) => {
      bars[step].update(done, total);
      if (step === 'writing') written = `${done} of ${total}`;
    },
  };
  const plan = await planImport(dependencies, input, options).finally(() => bars.comparing.clear());
  const report = importReport(plan.report, plan.leftOut, options.dryRun);
  if (options.dryRun) {
    for (const { from, to } of plan.examples) context.note(`${printable(from)} becomes ${printable(to)}`);
    context.print.report(report);
  }
  await checkImport(dependencies, plan);
  if (!options.dryRun) {
    // Until here, a signal may end the process at once, because nothing has been written.
    const signal = context.io.interrupts();
    try {
      await orInterrupted(signal, () => applyImport(dependencies, plan, signal)).finally(() => bars.writing.clear());
    } catch (error) {
      context.note(`${written} keys were imported; to continue, run the same command with --resume`);
      throw error;
    }
    context.print.report(report);
  }
  if (plan.incompleteness !== undefined) throw plan.incompleteness;
}

function importReport({ added, replaced, equal, skipped }: ImportReport, leftOut: number, isDryRun: boolean): Report {
  const counts = { added, replaced, equal, skipped, ...(leftOut > 0 && { left_out: leftOut }) };
  const more = (skipped > 0 ? `, ${skipped} skipped` : '') + (leftOut > 0 ? `, ${leftOut} left out` : '');
  const words = isDryRun
    ? `${added} to add, ${replaced} to replace, ${equal} equal${more}; nothing was written (--dry-run)`
    : `${added} added, ${replaced} replaced, ${equal} equal${more}`;
  return {
    lines: ({ columns }) => [columns === undefined ? `+ ${added} ~ ${replaced} = ${equal}${more}` : words],
    shape: () => structOf({ ...counts, dry_run: isDryRun || undefined }),
    table: () => factTable(counts),
  };
}

export const command = defineCommand({
  usage: '[options] [file]',
  long: `Write keys from a file or stdin to the cluster: the output of export or of get --prefix -w json, or YAML or JSON that maps keys
to values. The whole input is checked and compared with the cluster before anything is written, and no concurrent change by
another client is lost.`,
  examples: [
    'etcdctl import keys.jsonl',
    'etcdctl import keys.jsonl --if-exists=replace --dry-run',
    'etcdctl import keys.jsonl --from-prefix=/app/ --to-prefix=/copy/',
  ],
  flags: {
    fromPrefix: string('', 'import only the keys with this prefix'),
    toPrefix: string('', 'replace --from-prefix with this prefix (default: keep the prefix)'),
    ifExists: string('fail', 'what to do if keys exist: fail, skip or replace', { values: policies }),
    expiredLeases: string(
      'fail',
      'what to do with keys whose lease is gone: fail (skip them, exit code 1), skip, or permanent (write without a lease)',
      { values: leasePolicies },
    ),
    includeLocks: bool(false, 'also import the keys of locks and elections that the input names with their lease'),
    dryRun: bool(false, 'print how many keys are new (+), different (~) or equal (=), and write nothing'),
    resume: bool(false, 'continue an interrupted import: skip keys that already have the same value'),
  },
  mutatesCluster: ({ dryRun }) => !dryRun,
  prints: () => ['line', 'report'],
  options: (flags, { args, given }): Options => {
    const [path = '-', ...more] = args;
    if (more.length > 0) throw badArgs('import takes one file as argument, or reads stdin');
    const ifExists = policies.find((name) => name === flags.ifExists);
    if (ifExists === undefined) throw badArgs(`unknown --if-exists "${flags.ifExists}": must be fail, skip or replace`);
    const expiredLeases = leasePolicies.find((name) => name === flags.expiredLeases);
    if (expiredLeases === undefined) throw badArgs('--expired-leases must be fail, skip or permanent');
    return {
      path,
      fromPrefix: keyBytes(flags.fromPrefix),
      toPrefix: keyBytes(given.has('toPrefix') ? flags.toPrefix : flags.fromPrefix),
      ifExists,
      expiredLeases,
      includeLocks: flags.includeLocks,
      dryRun: flags.dryRun,
      resume: flags.resume,
    };
  },
  run,
});
