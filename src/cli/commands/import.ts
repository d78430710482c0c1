import { correction, etcdctl, hint, type Message, printable, rawText, type ShellCommand } from '../../base/index.ts';
import { Spool } from '../../base/files/spool.ts';
import { createInspector } from '../../operations/cluster/index.ts';
import { checkSizes } from '../../operations/guarded-writer/index.ts';
import { asFolder } from '../../operations/keys/index.ts';
import {
  applyImport,
  checkImport,
  type ImportOptions,
  type ImportPlan,
  planImport,
  prefixesOf,
  readInput,
} from '../../operations/export-import/index.ts';
import { changeKind, inKeyOrder } from '../../operations/rollback/index.ts';
import { factTable, type Report } from '../printers/report.ts';
import { jsonObject } from '../printers/shapes/struct.ts';
import { defineCommand } from '../program/command.ts';
import type { Context } from '../program/context.ts';
import { badArgs, commandError } from '../errors/errors.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import { bool, string, stringArray } from '../flags/index.ts';
import { chunksOf } from '../process/pipes.ts';
import { isPersonAtShell } from '../io/audience.ts';
import { canAsk, confirm } from '../io/confirm.ts';
import { progressBar } from '../io/progress.ts';
import { spoolOptions } from '../io/spooled-output.ts';
import { writingAccess } from '../command-parts/writing-access.ts';
import { userOf } from '../command-parts/user.ts';
import { type GuardFlags, printedGuardFlags, renamingGuardFlags } from '../command-parts/guard-flags.ts';
import { readEncryptionConfig } from '../command-parts/values/encryption-config.ts';
import {
  changeLines,
  changesJson,
  checkDiffFormat,
  diffFlag,
  listValues,
  requireConfirmable,
} from '../command-parts/planned-changes.ts';
import { stopError } from '../command-parts/outcome.ts';
import { mappingFlags } from '../command-parts/mapping-flags.ts';
import { rangesOf, showUndoOfKeys } from '../command-parts/undo-hint.ts';
import { WayBack } from '../command-parts/way-back.ts';
import { keyBytes } from '../command-parts/ranges.ts';
import type { ImportJson, RollbackChange } from '../printers/documents/keys.ts';

/** How much of an export is held in memory if the temporary file cannot be written. */
const MAX_MEMORY_BYTES = 1024 * 1024 * 1024;

const policies = ['fail', 'skip', 'replace'] as const;
const leasePolicies = ['fail', 'skip', 'permanent'] as const;

interface Options extends Omit<ImportOptions, keyof GuardFlags | 'encryption' | 'keepsValues'>, GuardFlags {
  /** `-` for stdin. */
  readonly path: string;
  readonly flatten: boolean;
  readonly dryRun: boolean;
  readonly diff: boolean;
  readonly exitCode: boolean;
}

async function run(context: Context, options: Options): Promise<number> {
  const { io } = context;
  const { path } = options;
  checkDiffFormat(context, options);
  if (options.exitCode && !options.dryRun) throw badArgs('--exit-code needs --dry-run', [wholeLine(context, options)]);
  if (options.prune.some((prefix) => !rawText(prefix).endsWith('/')))
    throw badArgs('the prefix of --prune must end with a slash', [wholeLine(context, options)]);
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
  const asFolders = { fromPrefix: asFolder(options.fromPrefix), toPrefix: asFolder(options.toPrefix) };
  const withSlashes = correction('end both with a slash', commandOf({ ...options, ...asFolders }));
  const planning = {
    ...options,
    encryption,
    withSlashes,
    wholeLine: wholeLine(context, options),
    keepsValues: options.diff,
  };
  const plan = await planImport(dependencies, input, planning).finally(() => bars.comparing.clear());
  const shown = inKeyOrder(plan.changes.slice(0, options.diff ? plan.changes.length : 0));
  const limit = await listValues(context, options, shown, ({ readCurrent }) => readCurrent?.());
  const report = importReport(plan, options.dryRun, limit);
  if (options.dryRun) {
    for (const line of plan.changes.length > 0 ? previewOf(plan) : []) context.report(line);
    context.print.report(report);
  }
  // The comparison is complete, so it must not fail because this user could not write the changes.
  if (options.exitCode) {
    await checkSizes(dependencies, plan.store, plan.changes);
    return exitCodeOf(plan);
  }
  await checkImport(dependencies, plan, options.dryRun);
  if (!options.dryRun) {
    const prunes = options.prune.length > 0;
    if (prunes && plan.changes.length > 0) await confirmPruning(context, plan, limit);
    await plan.admission.confirm();
    const wayBack = new WayBack(context, () => rangesOf(plan.changes, options.prune));
    const control = wayBack.begin();
    const outcome = await applyImport(dependencies, plan, control);
    const { revisions, written, stop } = outcome;
    bars.writing.clear();
    if (stop === undefined) context.print.report(report);
    // Scripts that run import on a terminal may read stderr with its output.
    if (!wayBack.showIfUncertain(outcome) && (isPersonAtShell(context.io) || prunes))
      await showUndoOfKeys(context, plan.store, revisions, {
        keys: plan.changes.map(({ key }) => key),
        isPrefix: false,
        isForScripts: true,
        mayBeContinued: options.resume,
      });
    if (stop !== undefined) {
      context.report(
        `${written} of ${plan.changes.length} ${prunes ? 'changes were made' : 'keys were imported'}; to continue, run the same command with --resume`,
      );
      throw stopError(stop, { progress: 'import stopped', signal: control.signal });
    }
  }
  if (plan.incompleteness !== undefined) throw plan.incompleteness;
  return ExitCode.Success;
}

function exitCodeOf({ changes, report, incompleteness }: ImportPlan): number {
  if (incompleteness !== undefined) throw incompleteness;
  if (changes.length > 0) return ExitCode.ConditionFalse;
  if (report.equal + report.skipped === 0) throw commandError('nothing was compared, because the input has no keys');
  return ExitCode.Success;
}

async function confirmPruning(
  context: Context,
  { changes, report, deleted }: ImportPlan,
  limit: number,
): Promise<void> {
  const { io, settings } = context;
  const counts = `${report.added} to add, ${report.replaced} to replace, ${deleted} to delete`;
  const lines = [...changeLines(inKeyOrder(changes), settings.hex, limit), counts].join('\n');
  requireConfirmable(context, lines);
  await confirm(io, settings.yes, { text: `${lines}\nApply these changes?` });
}

/** Adds all that the line lacks, so that the user does not meet one refusal after the other. */
function wholeLine({ io, settings }: Context, options: Options): Message {
  const dryRun = options.dryRun || options.exitCode;
  const ifExists = options.ifExists === 'fail' ? 'replace' : options.ifExists;
  const prune = options.prune.map((prefix) => asFolder(prefix));
  const yes = settings.yes || (prune.length > 0 && !dryRun && !canAsk(io));
  const purpose = dryRun
    ? 'to compare the file with the cluster'
    : `to apply the file, and ${ifExists} keys that differ`;
  return hint`${purpose}: ${commandOf({ ...options, dryRun, ifExists, prune }, yes)}`;
}

function commandOf(options: Options, yes = false): ShellCommand {
  const { path, flatten, ifExists, expiredLeases, includeLocks, resume, dryRun, diff, exitCode, prune } = options;
  const flags = {
    fromPrefix: rawText(options.fromPrefix) || undefined,
    toPrefix: rawText(options.toPrefix) || (options.fromPrefix.length > 0 ? '' : undefined),
    ifExists: ifExists === 'fail' ? undefined : ifExists,
    expiredLeases: expiredLeases === 'fail' ? undefined : expiredLeases,
    prune: prune.map((prefix) => rawText(prefix)),
    ...printedGuardFlags(options),
  };
  return etcdctl`import ${path === '-' ? 'FILE' : path} ${{ ...flags, flatten, includeLocks, resume: resume && !exitCode, dryRun, diff, exitCode, yes }}`;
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

function importReport({ report, leftOut, deleted, changes }: ImportPlan, isDryRun: boolean, limit: number): Report {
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
      yield* changeLines(listed, hex, limit);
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
  usage: '[file]',
  flags: {
    ...mappingFlags(),
    ifExists: string('fail', 'what to do if keys exist: fail, skip or replace', { values: policies, empty: 'invalid' }),
    expiredLeases: string(
      'fail',
      'what to do with keys whose lease has ended: fail (leave them out and exit with 1), skip, or permanent (write them without a lease)',
      { values: leasePolicies, empty: 'invalid' },
    ),
    includeLocks: bool(false, 'also import the keys of locks and elections'),
    ...renamingGuardFlags,
    dryRun: bool(false, 'list the keys that would change, and write nothing'),
    ...diffFlag,
    exitCode: bool(false, 'with --dry-run: exit with 8 if keys would change'),
    prune: stringArray(
      'also delete the keys below this prefix that the input lacks, unless they have a lease; may be repeated',
      { completes: 'keys', empty: 'refused' },
    ),
    resume: bool(false, 'continue an interrupted import: skip keys that already have the same value'),
  },
  mutatesCluster: ({ dryRun }) => !dryRun,
  isCheck: ({ exitCode }) => exitCode,
  runsLong: true,
  prints: () => ['line', 'report'],
  options: (flags, { args, given }): Options => {
    const [path = '-', ...more] = args;
    if (more.length > 0) throw badArgs('import takes one file as argument, or reads stdin');
    const ifExists = policies.find((name) => name === flags.ifExists);
    if (ifExists === undefined) throw badArgs(`unknown --if-exists "${flags.ifExists}": must be fail, skip or replace`);
    const expiredLeases = leasePolicies.find((name) => name === flags.expiredLeases);
    if (expiredLeases === undefined) throw badArgs('--expired-leases must be fail, skip or permanent');
    const { fromPrefix, toPrefix } = prefixesOf({
      ...flags,
      toPrefix: given.has('toPrefix') ? flags.toPrefix : undefined,
    });
    return {
      ...flags,
      path,
      fromPrefix: keyBytes(fromPrefix),
      toPrefix: keyBytes(toPrefix),
      ifExists,
      expiredLeases,
      prune: flags.prune.map((prefix) => keyBytes(prefix)),
      // Keys that are equal are no difference.
      resume: flags.resume || flags.exitCode,
    };
  },
  run,
});
