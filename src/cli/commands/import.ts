import { correction, etcdctl, type Message, printable, rawText, type ShellCommand } from '../../base/index.ts';
import { Spool } from '../../base/files/spool.ts';
import { createInspector } from '../../operations/cluster/index.ts';
import { asFolder } from '../../operations/keys/index.ts';
import {
  applyImport,
  checkImport,
  type ImportOptions,
  type ImportPlan,
  planImport,
  readInput,
} from '../../operations/export-import/index.ts';
import { changeKind, inKeyOrder } from '../../operations/rollback/index.ts';
import { factTable, type Report } from '../printers/report.ts';
import { jsonObject } from '../printers/shapes/struct.ts';
import { defineCommand } from '../program/command.ts';
import type { Context } from '../program/context.ts';
import { badArgs } from '../errors/errors.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import { bool, string } from '../flags/index.ts';
import { chunksOf } from '../process/pipes.ts';
import { isPersonAtShell } from '../io/audience.ts';
import { confirm } from '../io/confirm.ts';
import { progressBar } from '../io/progress.ts';
import { spoolOptions } from '../io/spooled-output.ts';
import { writingAccess } from '../command-parts/writing-access.ts';
import { userOf } from '../command-parts/user.ts';
import { type GuardFlags, printedGuardFlags, renamingGuardFlags } from '../command-parts/guard-flags.ts';
import { readEncryptionConfig } from '../command-parts/values/encryption-config.ts';
import { changeLines, changesJson, MAX_LISTED_CHANGES, requireConfirmable } from '../command-parts/planned-changes.ts';
import { stopError } from '../command-parts/outcome.ts';
import { showUndoOfKeys } from '../command-parts/undo-hint.ts';
import { keyBytes } from '../command-parts/ranges.ts';
import type { ImportJson, RollbackChange } from '../printers/documents/keys.ts';

/** How much of an export is held in memory if the temporary file cannot be written. */
const MAX_MEMORY_BYTES = 1024 * 1024 * 1024;

const policies = ['fail', 'skip', 'replace'] as const;
const leasePolicies = ['fail', 'skip', 'permanent'] as const;

interface Options extends Omit<ImportOptions, keyof GuardFlags | 'encryption'>, GuardFlags {
  /** `-` for stdin. */
  readonly path: string;
  readonly flatten: boolean;
  readonly dryRun: boolean;
  readonly exitCode: boolean;
}

async function run(context: Context, options: Options): Promise<number> {
  const { io } = context;
  const { path } = options;
  if (path === '-' && io.stdin.isTty)
    throw badArgs('import needs a file, or an export piped to stdin, but stdin is a terminal');
  // The keys are spooled because they are read several times. This includes a regular file, which could change after it
  // was validated.
  const spool = new Spool({ ...spoolOptions(io), maxMemoryBytes: MAX_MEMORY_BYTES });
  return importWith(context, spool, options).finally(() => spool.close());
}

async function importWith(context: Context, spool: Spool, options: Options): Promise<number> {
  const source = options.path === '-' ? context.io.stdin : chunksOf(options.path);
  const onWarning = (message: Message): void => context.report(message);
  const { maxRequestBytes } = context.settings.client;
  const input = readInput(source, { maxRequestBytes, fileName: options.path, flatten: options.flatten, onWarning });
  const bars = { comparing: progressBar(context, 'comparing'), writing: progressBar(context, 'writing') };
  const dependencies = {
    access: writingAccess(context),
    inspector: createInspector(context.settings.client),
    spool,
    onWarning,
    user: userOf(context),
    onProgress: (step: keyof typeof bars, done: number, total: number) => bars[step].update(done, total),
  };
  const encryption = await readEncryptionConfig(options.encryptionConfig);
  const withSlashes = correction('end both with a slash', commandWithSlashes(options));
  const plan = await planImport(dependencies, input, { ...options, encryption, withSlashes }).finally(() =>
    bars.comparing.clear(),
  );
  const report = importReport(plan, options.dryRun);
  if (options.dryRun) {
    for (const line of previewOf(plan)) context.report(line);
    context.print.report(report);
  }
  await checkImport(dependencies, plan, options.dryRun);
  if (!options.dryRun) {
    if (options.prune && plan.changes.length > 0) await confirmPruning(context, plan);
    await plan.admission.confirm();
    // Until here, a signal may end the process at once, because nothing has been written.
    const signal = context.io.interrupts();
    const { revisions, written, stop } = await applyImport(dependencies, plan, signal);
    bars.writing.clear();
    if (stop === undefined) context.print.report(report);
    // Scripts that run import on a terminal may read stderr with its output.
    if (isPersonAtShell(context.io) || options.prune)
      await showUndoOfKeys(context, plan.store, revisions, {
        keys: plan.changes.map(({ key }) => key),
        isPrefix: false,
        isForScripts: true,
      });
    if (stop !== undefined) {
      context.report(
        `${written} of ${plan.changes.length} ${options.prune ? 'changes were made' : 'keys were imported'}; to continue, run the same command with --resume`,
      );
      throw stopError(stop, { progress: 'import stopped', signal });
    }
  }
  if (plan.incompleteness !== undefined) throw plan.incompleteness;
  return options.exitCode && plan.changes.length > 0 ? ExitCode.Error : ExitCode.Success;
}

async function confirmPruning(context: Context, { changes, report, deleted }: ImportPlan): Promise<void> {
  const { io, settings } = context;
  const counts = `${report.added} to add, ${report.replaced} to replace, ${deleted} to delete`;
  const lines = [...changeLines(inKeyOrder(changes), settings.hex, MAX_LISTED_CHANGES), counts].join('\n');
  requireConfirmable(context, lines);
  await confirm(io, settings.yes, { text: `${lines}\nApply these changes?` });
}

function commandWithSlashes(options: Options): ShellCommand {
  const { path, flatten, ifExists, expiredLeases, includeLocks, resume, dryRun, exitCode, prune } = options;
  const flags = {
    fromPrefix: rawText(asFolder(options.fromPrefix)) || undefined,
    toPrefix: rawText(asFolder(options.toPrefix)),
    ifExists: ifExists === 'fail' ? undefined : ifExists,
    expiredLeases: expiredLeases === 'fail' ? undefined : expiredLeases,
    prune: prune && rawText(prune),
    ...printedGuardFlags(options),
  };
  return etcdctl`import ${path === '-' ? 'FILE' : path} ${{ ...flags, flatten, includeLocks, resume, dryRun, exitCode }}`;
}

/** Shows how the first keys of the input are stored. It shows no values, which may be secrets. */
function previewOf({ renaming, nested }: ImportPlan): string[] {
  const lines = renaming.examples();
  if (nested.count === 0) return lines;
  return [
    ...lines,
    ...nested.examples.map(({ key, nested: kind }) => `${printable(key)} is a ${kind}, and becomes one value in JSON`),
    `maps and lists that become one value each: ${nested.count}; --flatten makes a key of each leaf instead`,
  ];
}

function importReport({ report, leftOut, deleted, changes }: ImportPlan, isDryRun: boolean): Report {
  const { added, replaced, equal, skipped } = report;
  const listed = inKeyOrder(changes.slice(0, isDryRun ? changes.length : 0));
  const counts = { ...report, ...(deleted !== undefined && { deleted }), ...(leftOut > 0 && { left_out: leftOut }) };
  const more =
    (deleted === undefined ? '' : `, ${deleted} ${isDryRun ? 'to delete' : 'deleted'}`) +
    (skipped > 0 ? `, ${skipped} skipped` : '') +
    (leftOut > 0 ? `, ${leftOut} left out` : '');
  const words = isDryRun
    ? `${added} to add, ${replaced} to replace, ${equal} equal${more}; nothing was written (--dry-run)`
    : `${added} added, ${replaced} replaced, ${equal} equal${more}`;
  return {
    *lines({ columns, hex }) {
      yield* changeLines(listed, hex, Number.POSITIVE_INFINITY);
      yield columns === undefined ? `+ ${added} ~ ${replaced} = ${equal}${more}` : words;
    },
    shape: () =>
      jsonObject<ImportJson>({
        added,
        replaced,
        equal,
        skipped,
        deleted,
        left_out: leftOut || undefined,
        dry_run: isDryRun || undefined,
        changes: isDryRun ? changesJson(listed).map(jsonObject<RollbackChange>) : undefined,
      }),
    table() {
      const rows = Array.from(listed, (change) => [changeKind(change), printable(change.key)]);
      return [...(isDryRun ? [{ head: ['CHANGE', 'KEY'], rows }] : []), factTable(counts)];
    },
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
    'etcdctl import config.yaml --flatten --to-prefix=/app/',
    'etcdctl import app.yaml --prune=/app/ --if-exists=replace --dry-run --exit-code',
  ],
  flags: {
    fromPrefix: string('', 'import only the keys with this prefix', { empty: 'ignored' }),
    toPrefix: string('', 'replace --from-prefix with this prefix (default: keep the prefix)', { empty: 'meaningful' }),
    flatten: bool(
      false,
      'make a key of each leaf of nested YAML or JSON, such as /db/host (default: one value in JSON)',
    ),
    ifExists: string('fail', 'what to do if keys exist: fail, skip or replace', { values: policies, empty: 'invalid' }),
    expiredLeases: string(
      'fail',
      'what to do with keys whose lease is gone: fail (skip them, exit code 1), skip, or permanent (write without a lease)',
      { values: leasePolicies, empty: 'invalid' },
    ),
    includeLocks: bool(false, 'also import the keys of locks and elections'),
    ...renamingGuardFlags,
    dryRun: bool(false, 'list the keys that would change, and write nothing'),
    exitCode: bool(false, 'with --dry-run: exit with 1 if keys would change'),
    prune: string('', 'also delete the keys below this prefix that the input lacks, unless they have a lease', {
      empty: 'refused',
    }),
    resume: bool(false, 'continue an interrupted import: skip keys that already have the same value'),
  },
  mutatesCluster: ({ dryRun }) => !dryRun,
  runsLong: true,
  prints: () => ['line', 'report'],
  options: (flags, { args, given }): Options => {
    const [path = '-', ...more] = args;
    if (more.length > 0) throw badArgs('import takes one file as argument, or reads stdin');
    const ifExists = policies.find((name) => name === flags.ifExists);
    if (ifExists === undefined) throw badArgs(`unknown --if-exists "${flags.ifExists}": must be fail, skip or replace`);
    const expiredLeases = leasePolicies.find((name) => name === flags.expiredLeases);
    if (expiredLeases === undefined) throw badArgs('--expired-leases must be fail, skip or permanent');
    if (flags.exitCode && !flags.dryRun) throw badArgs('--exit-code needs --dry-run');
    if (/[^/]$/.test(flags.prune)) throw badArgs('the prefix of --prune must end with a slash');
    if (flags.prune !== '' && flags.fromPrefix !== '')
      throw badArgs('--prune cannot be combined with --from-prefix, which leaves out keys of the input');
    // Flattened keys begin with a slash, which a prefix such as /app/ must not double.
    const fromPrefix = flags.fromPrefix || (flags.flatten && flags.toPrefix.endsWith('/') ? '/' : '');
    return {
      ...flags,
      path,
      fromPrefix: keyBytes(fromPrefix),
      toPrefix: keyBytes(given.has('toPrefix') ? flags.toPrefix : flags.fromPrefix),
      ifExists,
      expiredLeases,
      prune: flags.prune === '' ? undefined : keyBytes(flags.prune),
      // Keys that are equal are no difference.
      resume: flags.resume || flags.exitCode,
    };
  },
  run,
});
