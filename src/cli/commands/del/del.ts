import { equalBytes, type KeyRange, prefixEnd, sleep, warning } from '../../../base/index.ts';
import type { Condition } from '../../../operations/key-edits/index.ts';
import type { DeleteRangeRequest } from '../../../protocol/wire/index.ts';
import { missingKeyHint } from '../../command-parts/argument-hints.ts';
import { checkSaveFirst, minFreeFlag } from '../../command-parts/min-free.ts';
import { defineCommand } from '../../program/command.ts';
import { canAsk } from '../../io/confirm.ts';
import type { Context } from '../../program/context.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, filePath, type FlagValues } from '../../flags/index.ts';
import { conditionFlags, conditionOf } from '../../command-parts/conditions.ts';
import { globFlag, patternOf } from '../../command-parts/glob.ts';
import { typedRange } from '../../command-parts/ranges.ts';
import type { RangeWords } from '../../command-parts/undo-hint.ts';
import { showsRemarks } from '../../io/audience.ts';
import { secretMask } from '../../program/mask-secrets.ts';
import { confirmRange } from './confirm.ts';
import { withoutExtraKeys } from './dashed-range-end.ts';

export const delFlags = {
  prefix: bool(false, 'delete all keys that begin with the key'),
  prevKv: bool(false, 'print the deleted key-value pairs'),
  fromKey: bool(false, 'delete all keys greater than or equal to the key, in byte order'),
  range: bool(false, 'delete a range without a warning or confirmation prompt'),
} as const;

type DelFlags = FlagValues<typeof delFlags>;

export interface DelOptions {
  readonly request: KeyRange & Pick<DeleteRangeRequest, 'prev_kv'>;
  readonly words: RangeWords;
  /** Whether the user confirmed with --range that a range should be deleted. */
  readonly isAnnounced: boolean;
  /** The key and range end to warn about, if a range was given without --range. */
  readonly unannouncedRange: readonly [key: string, rangeEnd: string] | undefined;
}

/** Validates the arguments of `del` in etcdctl's order. Also used for `del` lines in txn. */
export function delOptions(flags: DelFlags, args: readonly string[]): DelOptions {
  const [key, rangeEnd] = args;
  if (key === undefined || args.length > 2) {
    throw badArgs('del command needs one argument as key and an optional argument as range_end');
  }
  if (flags.prefix && flags.fromKey)
    throw badArgs('`--prefix` and `--from-key` cannot be set at the same time, choose one');
  if (rangeEnd !== undefined && (flags.prefix || flags.fromKey)) {
    throw badArgs('too many arguments, only accept one argument when `--prefix` or `--from-key` is set');
  }
  // `checkedRequest` deals with a mistyped range end.
  const { range, ...typed } = typedRange(args, flags, 'accept');
  return {
    request: { ...range, prev_kv: flags.prevKv },
    words: { ...typed, prefix: flags.prefix, fromKey: flags.fromKey },
    isAnnounced: flags.range,
    unannouncedRange: rangeEnd !== undefined && !flags.range ? [key, rangeEnd] : undefined,
  };
}

const allFlags = {
  ...delFlags,
  ...globFlag,
  ...conditionFlags,
  saveFirst: filePath('first save and verify a snapshot in this file, and delete only keys whose values it has', {
    empty: 'refused',
    emptyError: '--save-first needs a filename',
  }),
  ...minFreeFlag('with --save-first: '),
  dryRun: bool(false, 'print how many keys would be deleted; with --prev-kv, also list them'),
} as const;

/**
 * Returns the request to send.
 * @throws {CliError} if the range end is a mistyped flag, and the range holds more than the flag selects
 */
export async function checkedRequest(context: Context, options: DelOptions): Promise<DelOptions['request']> {
  const { request, words, isAnnounced } = options;
  if (words.mistypedEnd === undefined || isAnnounced) return request;
  return { ...request, ...(await withoutExtraKeys(context, request, words.mistypedEnd, allFlags)) };
}

const graceMs = 2000;

/**
 * Since 3.6, etcdctl warns about a range without --range and waits two seconds so that the user can
 * cancel. Without a terminal on stderr nobody can react, so there is no warning and no delay.
 */
export async function warnOfRange(context: Context, options: DelOptions): Promise<void> {
  const { stdin, stderr } = context.io;
  if (options.unannouncedRange === undefined || context.settings.yes || !stderr.isTty) return;
  const [key = '', rangeEnd = ''] = options.unannouncedRange.map(secretMask(options.unannouncedRange));
  const isWatched = stdin.isTty;
  const advice = isWatched ? ` Please interrupt the command within next ${graceMs / 1000} seconds to cancel.` : '';
  context.report(
    warning`Keys between "${key}" and "${rangeEnd}" will be deleted.${advice} You can provide \`--range\` flag to avoid the delay.`,
  );
  if (isWatched) await sleep(graceMs);
}

interface Options extends DelOptions {
  readonly dryRun: boolean;
  /** The file for a snapshot before the deletion; empty for none. */
  readonly saveFirst: string;
  readonly minFree: string;
  readonly condition: Condition | undefined;
  /** The key argument, with --glob. */
  readonly pattern: string | undefined;
}

async function run(context: Context, options: Options): Promise<void> {
  const { dryRun, condition, pattern } = options;
  const request = await checkedRequest(context, options);
  const how = { ...options, key: request.key, prevKv: request.prev_kv };
  if (pattern !== undefined) {
    const { deleteMatches } = await import('./glob.ts');
    return deleteMatches(context, pattern, how);
  }
  if (condition !== undefined) {
    const { deleteIf } = await import('./conditional.ts');
    return deleteIf(context, condition, how);
  }
  const { kv } = await context.client();
  if (dryRun) {
    const { prev_kv, ...range } = request;
    const { header, count, kvs } = await kv.range({ ...range, count_only: !prev_kv }, context.bounds);
    context.print.del({ header, deleted: count, prev_kvs: kvs });
    context.inform('nothing was deleted (--dry-run)');
    return count === 0n ? hintAtMeaning(context, request) : undefined;
  }
  // Scripts for Go's etcdctl also run on terminals, so only a protected context prompts for confirmation.
  if (context.settings.context?.isProtected !== true || !canAsk(context.io)) await warnOfRange(context, options);
  else if (!options.isAnnounced) await confirmRange(context, request);
  const words = wordsOf(request, options);
  const deleted = await deleteRange(context, request, options, words);
  if (deleted === 0n) await hintAtMeaning(context, request);
}

/** A range that `checkedRequest` has cut back is the prefix or the key alone. */
function wordsOf({ key, range_end }: KeyRange, { request, words }: DelOptions): RangeWords {
  if (equalBytes(range_end, request.range_end)) return words;
  const prefix = equalBytes(range_end, prefixEnd(key));
  return { args: words.args.slice(0, 1), prefix, fromKey: false, mistypedEnd: undefined };
}

async function deleteRange(
  context: Context,
  request: DelOptions['request'],
  options: Options,
  words: RangeWords,
): Promise<bigint> {
  if (options.saveFirst !== '') {
    const { deleteAfterSave } = await import('./save-first.ts');
    return deleteAfterSave(context, request, options, words);
  }
  const response = await (await context.client()).kv.deleteRange(request, context.freshBounds());
  const { deleted, header } = response;
  context.print.del(response);
  if (request.range_end.length > 0 && deleted > 0n && header && showsRemarks(context)) {
    const { showUndo } = await import('../../command-parts/undo-hint.ts');
    showUndo(context, [header.revision], words);
  }
  return deleted;
}

async function hintAtMeaning(context: Context, range: KeyRange): Promise<void> {
  if (!showsRemarks(context)) return;
  const hint = await missingKeyHint(context, 'del', range);
  if (hint !== undefined) context.report(hint);
}

export const command = defineCommand({
  usage: '<key> [range_end]',
  completions: 'keys',
  flags: allFlags,
  takesKey: true,
  mutatesCluster: ({ dryRun }) => !dryRun,
  onlyReports: ({ dryRun, request }) => !dryRun && !request.prev_kv,
  runsLong: ({ pattern, saveFirst }) => pattern !== undefined || saveFirst !== '',
  prints: () => ['del'],
  options(flags, parsed): Options {
    const pattern = flags.glob ? patternOf(parsed, ['ifModRev', 'ifValue']) : undefined;
    const options = delOptions(flags, parsed.args);
    const condition = conditionOf(flags, parsed.given);
    if (condition !== undefined && (flags.prefix || flags.fromKey || parsed.args.length > 1))
      throw badArgs('a condition is about one key, so it cannot be combined with --prefix, --from-key or range_end');
    const { dryRun, saveFirst, minFree } = flags;
    checkSaveFirst(flags);
    if (saveFirst !== '' && (pattern ?? condition) !== undefined)
      throw badArgs('--save-first cannot be combined with --glob or a condition');
    return { ...options, dryRun, saveFirst, minFree, condition, pattern };
  },
  run,
});
