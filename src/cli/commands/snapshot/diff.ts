import { hint, warning } from '../../../base/advice/message.ts';
import { pipeline } from '../../../base/advice/printed-chain.ts';
import { etcdctl, etcdutl, type KeyRange, prefixRange, printable } from '../../../base/index.ts';
import { decoderFor } from '../../../ecosystem/kubernetes/index.ts';
import { damageOf } from '../../../offline/snapshot/errors.ts';
import { diffKeys, hasKeysIn, type KeyChange, type LiveKey } from '../../../offline/snapshot/index.ts';
import { readEncryptionConfig } from '../../command-parts/values/encryption-config.ts';
import { writeKv } from '../../printers/fields/kv.ts';
import type { Report } from '../../printers/report.ts';
import { jsonObject } from '../../printers/shapes/struct.ts';
import { changedKey, changeKind, changeMarks, changeRows } from '../../printers/key-changes.ts';
import { keyLine } from '../../printers/keys-and-values.ts';
import { defineCommand, type Arguments } from '../../program/command.ts';
import { scanProgress } from '../../io/long-work.ts';
import type { Context } from '../../program/context.ts';
import { badArgs, commandError, withDetails } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { bool, type FlagValues } from '../../flags/index.ts';
import { keyRange } from '../../command-parts/ranges.ts';
import { valueFlags, type ValueOptions, valueOptions } from '../../command-parts/values/flags.ts';
import { printInBatches } from '../../command-parts/batches.ts';
import { withKeys } from '../../command-parts/snapshot-keys.ts';
import { keyFileFlags } from '../../command-parts/lock-flags.ts';
import type { DiffJson } from '../../printers/documents/keys.ts';

const flags = {
  prefix: bool(false, 'compare all keys that begin with the key'),
  exitCode: bool(false, 'exit with 8 if there are differences'),
  decode: bool(false, 'show the changed lines of Kubernetes objects, text and JSON'),
  encryptionConfig: valueFlags.encryptionConfig,
  ...keyFileFlags,
} as const;

interface Options {
  readonly paths: readonly [string, string];
  readonly range: KeyRange | undefined;
  readonly exitCode: boolean;
  readonly timeout: number;
  readonly skipHashCheck: boolean;
  readonly values: ValueOptions;
}

function options(values: FlagValues<typeof flags>, { args, given }: Arguments): Options {
  const { prefix, exitCode, timeout, skipHashCheck } = values;
  const [first, second, key, ...more] = args;
  if (first === undefined || second === undefined || more.length > 0) {
    const hints =
      first === undefined || second !== undefined
        ? []
        : [
            hint`to compare it with the cluster: ${pipeline(etcdctl`snapshot save -`, etcdctl`snapshot diff ${first} -`)}`,
          ];
    throw badArgs('snapshot diff needs two filenames as arguments and an optional key', hints);
  }
  if (first === '-' && second === '-') throw badArgs('only one of the two snapshots can come from stdin');
  const range = key === undefined ? undefined : keyRange(key, { prefix, fromKey: false });
  return { paths: [first, second], range, exitCode, timeout, skipHashCheck, values: valueOptions(values, given) };
}

/** The report for one batch of changes. Keys have the structure that `get` uses. */
export const diffReport = (changes: readonly KeyChange[]): Report => ({
  lines: (view) => changes.map((change) => keyLine(`${changeMarks[changeKind(change)]} `, changedKey(change), view)),
  // Values are read one after the other, so that they are not in memory together.
  *shape() {
    for (const change of changes) {
      const [before, after] = [change.before, change.after].map((side) => side && side.read());
      yield jsonObject<DiffJson>({ change: changeKind(change), key: changedKey(change), before, after });
    }
  },
  table: ({ hex }) => ({ ...changeRows(changes, hex), texts: ['KEY'] }),
  fields(page) {
    for (const change of changes) {
      page.field('Change', changeKind(change));
      if (change.before) writeKv(page, 'Prev', change.before.read());
      if (change.after) writeKv(page, '', change.after.read());
      page.end();
    }
  },
});

type Print = (changes: readonly KeyChange[]) => void | Promise<void>;

/** Returns the printer for changes. With --decode it also prints their values. */
async function printerOf({ print }: Context, { form, encryptionConfig }: ValueOptions): Promise<Print> {
  if (form !== 'decoded') return (changes) => print.report(diffReport(changes));
  const encryption = await readEncryptionConfig(encryptionConfig);
  return async (changes) => {
    const sides = changes.flatMap(({ before, after }) => [before ?? [], after ?? []].flat());
    print.decodedDiff(changes, await decoderFor(peeked(sides), encryption));
  };
}

/** Reads one value after the other, so that they are not in memory together. */
function* peeked(keys: readonly LiveKey[]): Generator<{ readonly key: Uint8Array; readonly value: Uint8Array }> {
  for (const key of keys) yield key.peek();
}

async function run(context: Context, options: Options): Promise<number> {
  const { paths, range, exitCode, values } = options;
  const print = await printerOf(context, values);
  const [first, second] = paths;
  const differences = await withKeys(context, { ...options, path: first }, (before, signal) =>
    withKeys(context, { ...options, path: second }, async (after) => {
      const diff = (keys: KeyRange | undefined) =>
        diffKeys(before, after, { ...(keys && { range: keys }), signal, onProgress: scanProgress(context) });
      try {
        const count = await printInBatches(diff(range), context.settings.format, print);
        if (count > 0 || range === undefined || (await hasKeysIn(before, { range, signal }))) return count;
        const hasDifferencesBelow = range.range_end.length === 0 && !(await diff(prefixRange(range.key)).next()).done;
        const problem = hasDifferencesBelow
          ? `neither snapshot has ${printable(range.key)}, but keys that begin with it differ: add --prefix`
          : `nothing was compared, because neither snapshot has a key that matches ${printable(range.key)}`;
        if (exitCode) throw commandError(problem);
        context.report(hasDifferencesBelow ? problem : warning`${problem}`);
        return count;
      } catch (error) {
        return blameEither(error, [first, second]);
      }
    }),
  );
  return exitCode && differences > 0 ? ExitCode.ConditionFalse : ExitCode.Success;
}

/**
 * The error for a damaged page does not say which of the two snapshots is damaged, so this function adds hints to
 * verify both.
 */
function blameEither(error: unknown, paths: readonly string[]): never {
  if (damageOf(error) === undefined) throw error;
  const details = paths.map(
    (path) => hint`check whether this file is damaged, and how to salvage it: ${etcdutl`snapshot verify ${path}`}`,
  );
  throw withDetails(error, details);
}

export const command = defineCommand({
  usage: '<filename|data-dir> <filename|data-dir> [key]',
  flags,
  offline: true,
  prints: ({ values }: Options) => (values.form === 'decoded' ? ['decodedDiff'] : ['report', 'fields']),
  options,
  run,
});
