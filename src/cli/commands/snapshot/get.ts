import { etcdutl, type KeyRange, type PrintedFlags } from '../../../base/index.ts';
import {
  type Database,
  liveKeys,
  type Prefetch,
  revisionBounds,
  storedPosition,
} from '../../../offline/snapshot/index.ts';
import { snapshotVersions } from '../../../operations/history/index.ts';
import { snapshotKeys } from '../../../operations/source/index.ts';
import type { KeyValue, ResponseHeader } from '../../../protocol/wire/index.ts';
import { defineCommand, type Arguments } from '../../program/command.ts';
import { scanProgress } from '../../io/long-work.ts';
import { showsRemarks } from '../../io/audience.ts';
import type { Context } from '../../program/context.ts';
import { badArgs, NoSuchKeyError } from '../../errors/errors.ts';
import type { FlagValues } from '../../flags/index.ts';
import { getFlags, getOptions, globConflicts, mustExist, type ReadOptions } from '../get/get.ts';
import { globFlag, hintAtGlobSyntax, loadGlob, matching, patternOf } from '../../command-parts/glob.ts';
import { countFilter } from '../../command-parts/revision-filters.ts';
import { typedRange } from '../../command-parts/ranges.ts';
import {
  objectFlags,
  objectOptions,
  objectSelectionOf,
  readingFlags,
  selectsObjects,
} from '../../command-parts/values/flags.ts';
import type { PrintRange } from '../../command-parts/values/print.ts';
import { rangeMethod, rangePrinter } from '../../command-parts/values/printer.ts';
import { selectKeys } from './get-order.ts';
import { type KeysOptions, withKeys } from '../../command-parts/snapshot-keys.ts';
import { keyFileFlags } from '../../command-parts/lock-flags.ts';

const { consistency: _consistency, stream: _stream, ...rangeFlags } = getFlags;
const flags = { ...rangeFlags, ...globFlag, mustExist, ...objectFlags, ...keyFileFlags } as const;

interface Options extends KeysOptions, ReadOptions {
  readonly range: KeyRange;
  readonly revision: bigint;
  /** 0 means no limit. */
  readonly limit: bigint;
}

/** Validates the arguments with the same messages as `get`. */
function options(values: FlagValues<typeof flags>, { args, given }: Arguments): Options {
  const [path, key] = args;
  if (path === undefined || (key === undefined && !selectsObjects(given)) || args.length > 3) {
    throw badArgs('snapshot get needs a filename and a key as arguments, and an optional argument as range_end');
  }
  const asGet = getOptions({ ...values, consistency: 'l', stream: false }, key === undefined ? [''] : args.slice(1));
  const { range, args: suggested } = typedRange(args.slice(1), values, 'accept');
  return {
    ...asGet,
    path,
    timeout: values.timeout,
    skipHashCheck: values.skipHashCheck,
    range,
    pattern: values.glob ? patternOf({ args: args.slice(1), given }, globConflicts) : undefined,
    selection: objectSelectionOf(values, given, key === undefined ? undefined : range),
    typed: { args: suggested, flags: readingFlags(values, given) },
    revision: values.rev > 0n ? values.rev : 0n,
    limit: values.limit > 0n ? values.limit : 0n,
    mustExist: values.mustExist,
    values: objectOptions(values, given),
  };
}

const loadMissingObjects = () => import('../../command-parts/values/missing-objects.ts');

async function run(context: Context, options: Options): Promise<void> {
  try {
    if (await read(context, options)) return;
    if (options.mustExist) throw new NoSuchKeyError();
    if (showsRemarks(context)) (await loadMissingObjects()).hintAtMissingObject(context, options);
  } catch (error) {
    if (!(error instanceof NoSuchKeyError)) throw error;
    throw (await loadMissingObjects()).withMissingObjectHint(error, options).withExitCodeFor(options);
  }
}

/** Returns whether it has found a key. */
async function read(context: Context, options: Options): Promise<boolean> {
  const { format } = context.settings;
  if (options.valueOnly && format !== 'simple') throw badArgs('print-value-only is only for `--write-out=simple`');
  const isRange = options.selection === undefined && options.pattern === undefined;
  const file = { ...options, range: isRange ? options.range : options.selection?.range };
  if (options.selection !== undefined || options.values.form === 'manifest') {
    return withKeys(context, file, (database, signal) => getObjects(context, database, options, signal));
  }
  const printRange = await rangePrinter(context, options.values, options);
  const isStreamed = format === 'simple' && options.values.form !== 'raw';
  return withKeys(context, file, (database, signal) =>
    print(context, database, options, { printRange, isStreamed }, signal),
  );
}

async function getObjects(
  context: Context,
  database: Database,
  options: Options,
  signal: AbortSignal,
): Promise<boolean> {
  const { printObjects } = await import('../../command-parts/values/objects.ts');
  const { manifestRanges } = await import('../../../operations/objects/index.ts');
  const prefetch = options.values.form === 'manifest' ? { ranges: manifestRanges(options.range) } : undefined;
  const header = headerOf(database);
  const source = {
    store: snapshotKeys(database, signal, options.revision, scanProgress(context), prefetch),
    current: undefined,
    isSnapshot: true,
    revision: options.revision,
    range: options.range,
    versions: snapshotVersions(database, signal),
    command: (form: PrintedFlags) =>
      etcdutl`snapshot get ${options.path} ${options.typed.args} ${{ ...options.typed.flags, skipHashCheck: options.skipHashCheck, ...form }}`,
    header: () => header,
    readRange: (printRange: PrintRange) =>
      print(context, database, options, { printRange, isStreamed: false, prefetch }, signal),
  };
  return printObjects(context, source, options);
}

interface Target {
  readonly printRange: PrintRange;
  /** Whether the response can be printed in parts. */
  readonly isStreamed: boolean;
  readonly prefetch?: Prefetch | undefined;
}

/** In formats that can print in parts, values are printed whenever this many bytes have been collected. */
const batchBytes = 1 << 20;

/**
 * Prints the response that a member with this database would send. `simple` prints only keys and
 * values, so it can print them in parts. Returns whether it has found a key.
 */
async function print(
  context: Context,
  database: Database,
  options: Options,
  { printRange, isStreamed, prefetch }: Target,
  signal: AbortSignal,
): Promise<boolean> {
  const header = headerOf(database);
  const { revision, request, pattern } = options;
  const glob = pattern === undefined ? undefined : await loadGlob(pattern);
  const keys = liveKeys(database, {
    range: glob?.range ?? options.range,
    revision,
    signal,
    onProgress: scanProgress(context),
    prefetch,
  });
  let kvs: KeyValue[] = [];
  let held = 0;
  let isFound = false;
  const totals = { more: false, count: 0n };
  const isCounted = countFilter(request, context.settings);
  const flush = async (): Promise<void> => {
    await printRange({ header, kvs, ...totals });
    kvs = [];
    held = 0;
  };
  for await (const key of selectKeys(glob ? matching(keys, glob) : keys, request, totals, isCounted)) {
    isFound = true;
    const kv = key.read();
    kvs.push(options.keysOnly ? { ...kv, value: new Uint8Array(0) } : kv);
    held += key.valueSize;
    if (isStreamed && held >= batchBytes) await flush();
  }
  await flush();
  if (glob && !isFound && totals.count === 0n) hintAtGlobSyntax(context);
  return options.countOnly ? totals.count > 0n : isFound;
}

/**
 * Builds the response header. The database contains the revision and the Raft term, but not the
 * cluster and member IDs.
 */
function headerOf(database: Database): ResponseHeader {
  const { revision } = revisionBounds(database, 0n);
  return { cluster_id: 0n, member_id: 0n, revision, raft_term: storedPosition(database).term };
}

export const command = defineCommand({
  usage: '<filename|data-dir> <key> [range_end]',
  flags,
  offline: true,
  prints: ({ values }) => [rangeMethod(values)],
  options,
  run,
});
