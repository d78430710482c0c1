import { hint } from '../../../base/index.ts';
import type { Selection } from '../../../operations/objects/index.ts';
import {
  type Init,
  type RangeRequest,
  RangeRequest_SortOrder,
  RangeRequest_SortTarget,
} from '../../../protocol/wire/index.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { badArgs, badFeature, NoSuchKeyError, validValues } from '../../errors/errors.ts';
import { bool, type FlagValues, int64, string } from '../../flags/index.ts';
import { printOne, printRange } from './range.ts';
import { mergeRangeStream } from './stream.ts';
import { globFlag, patternOf } from '../../command-parts/glob.ts';
import { allowsStale, typedRange } from '../../command-parts/ranges.ts';
import {
  objectFlags,
  objectOptions,
  orderFlags,
  objectSelectionOf,
  readingFlags,
  selectsObjects,
  type TypedRead,
  type ValueOptions,
} from '../../command-parts/values/flags.ts';
import type { PrintRange } from '../../command-parts/values/print.ts';
import { isPlain, rangeMethod, rangePrinter } from '../../command-parts/values/printer.ts';
import { showsRemarks } from '../../io/audience.ts';

export const getFlags = {
  consistency: string('l', 'with l (linearizable), a read needs a quorum; with s (serializable), it may be stale', {
    values: ['l', 's'],
    empty: 'invalid',
  }),
  order: string('', 'order of results: ASCEND or DESCEND (ASCEND by default)', {
    values: ['ASCEND', 'DESCEND'],
    empty: 'meaningful',
  }),
  sortBy: string('', 'what to sort by: CREATE, KEY, MODIFY, VALUE or VERSION', {
    values: ['CREATE', 'KEY', 'MODIFY', 'VALUE', 'VERSION'],
    empty: 'meaningful',
  }),
  limit: int64(0n, 'maximum number of results'),
  prefix: bool(false, 'get all keys that begin with the key'),
  fromKey: bool(false, 'get all keys greater than or equal to the key, in byte order'),
  rev: int64(0n, 'read the keys as of this revision'),
  keysOnly: bool(false, 'get only the keys'),
  countOnly: bool(false, 'get only the number of keys'),
  printValueOnly: bool(false, 'print only the values (with --write-out=simple)'),
  minCreateRev: int64(0n, 'lowest create revision'),
  maxCreateRev: int64(0n, 'highest create revision'),
  minModRev: int64(0n, 'lowest modification revision'),
  maxModRev: int64(0n, 'highest modification revision'),
  stream: bool(false, 'let the server send the range in parts (etcd 3.7 and later)'),
} as const;

type GetFlags = FlagValues<typeof getFlags>;

/** The `--must-exist` flag of commands that print keys. The `get` lines in txn do not accept it. */
export const mustExist = bool(false, 'fail with exit code 8 if no key was found');

export interface GetOptions {
  readonly request: Init<RangeRequest>;
  readonly countOnly: boolean;
  readonly keysOnly: boolean;
  readonly valueOnly: boolean;
  readonly stream: boolean;
}

/** Validates the arguments of `get` in etcdctl's order and builds the request. Also used for `get` lines in txn. */
export function getOptions(flags: GetFlags, args: readonly string[]): GetOptions {
  const [key, rangeEnd] = args;
  if (key === undefined) {
    const hints = flags.prefix || flags.fromKey ? [hint`for all keys, give '' as the key`] : [];
    throw badArgs('get command needs one argument as key and an optional argument as range_end', hints);
  }
  if (flags.prefix && flags.fromKey)
    throw badArgs('`--prefix` and `--from-key` cannot be set at the same time, choose one');
  if (flags.keysOnly && flags.countOnly)
    throw badArgs('`--keys-only` and `--count-only` cannot be set at the same time, choose one');
  const serializable = allowsStale(flags.consistency);
  if (rangeEnd !== undefined && (flags.prefix || flags.fromKey)) {
    throw badArgs('too many arguments, only accept one argument when `--prefix` or `--from-key` is set');
  }
  const sort = sortOf(flags.order, flags.sortBy);
  checkBounds('CreateRev', flags.minCreateRev, flags.maxCreateRev);
  checkBounds('ModRev', flags.minModRev, flags.maxModRev);
  const request: Init<RangeRequest> = {
    ...typedRange(args, flags, 'accept').range,
    ...sort,
    serializable,
    limit: flags.limit,
    revision: positive(flags.rev),
    keys_only: flags.keysOnly,
    count_only: flags.countOnly,
    min_create_revision: positive(flags.minCreateRev),
    max_create_revision: positive(flags.maxCreateRev),
    min_mod_revision: positive(flags.minModRev),
    max_mod_revision: positive(flags.maxModRev),
  };
  const { keysOnly, countOnly, printValueOnly: valueOnly, stream } = flags;
  return { request, keysOnly, countOnly, valueOnly, stream };
}

/** The flags of `get` that only a server can apply, or that select keys in another way than `--glob`. */
export const globConflicts = [...orderFlags, 'stream', 'namespace', 'kind', 'manifest', 'fieldManagers'];

const positive = (value: bigint): bigint => (value > 0n ? value : 0n);

type Sort = Pick<RangeRequest, 'sort_order' | 'sort_target'>;

const { NONE, ASCEND, DESCEND } = RangeRequest_SortOrder;
const { KEY, VERSION, CREATE, MOD, VALUE } = RangeRequest_SortTarget;
const orders: Readonly<Record<string, Sort['sort_order']>> = { '': NONE, ASCEND, DESCEND };
const targets: Readonly<Record<string, Sort['sort_target']>> = {
  '': KEY,
  KEY,
  VERSION,
  CREATE,
  MODIFY: MOD,
  VALUE,
};

const namesIn = (choices: object): string[] => Object.keys(choices).filter((name) => name !== '');

function sortOf(order: string, target: string): Sort {
  const sort_order = orders[order.toUpperCase()];
  if (sort_order === undefined) throw badFeature(`bad sort order ${order}`, validValues(namesIn(orders)));
  const sort_target = targets[target.toUpperCase()];
  if (sort_target === undefined) throw badFeature(`bad sort target ${target}`, validValues(namesIn(targets)));
  // Results are already in ascending key order. With an explicit ASCEND the server would sort them again.
  return { sort_order: sort_order === ASCEND && sort_target === KEY ? NONE : sort_order, sort_target };
}

function checkBounds(name: string, min: bigint, max: bigint): void {
  if (max > 0n && min > max) throw badFeature(`getMin${name}(=${min}) > getMax${name}(=${max})`);
}

/** The options that `get` and `snapshot get` share. */
export interface ReadOptions extends GetOptions {
  readonly mustExist: boolean;
  readonly values: ValueOptions;
  readonly selection: Selection | undefined;
  readonly typed: TypedRead;
  /** The key argument, with --glob. */
  readonly pattern: string | undefined;
}

type Options = ReadOptions & { readonly args: readonly string[] };

async function run(context: Context, options: Options): Promise<void> {
  const { format } = context.settings;
  if (options.valueOnly && format !== 'simple') throw badArgs('print-value-only is only for `--write-out=simple`');
  try {
    const found =
      options.selection !== undefined || options.values.form === 'manifest'
        ? await getObjects(context, options)
        : await getRange(
            context,
            options,
            addingLeases(context, options, await rangePrinter(context, options.values, options)),
          );
    if (options.mustExist && !found) throw new NoSuchKeyError();
    if (!found && showsRemarks(context)) {
      const { hintAfterRead } = await import('./hints.ts');
      await hintAfterRead(context, options);
    }
  } catch (error) {
    if (!(error instanceof NoSuchKeyError)) throw error;
    const { withHint } = await import('./hints.ts');
    throw (await withHint(context, options, error)).withExitCodeFor(options);
  }
}

/** Our own formats show each key's lease, which a keys-only response may lack. Go's formats print the response as it is. */
function addingLeases(context: Context, { keysOnly, request, values }: Options, print: PrintRange): PrintRange {
  const { format } = context.settings;
  const showsLeases = format === 'table' || (values.form === 'decoded' && format !== 'simple');
  if (!showsLeases) return print;
  return async (stored) => {
    const { ttlsForTable, withLeases } = await import('./leases.ts');
    const response = keysOnly ? await withLeases(context, request, stored) : stored;
    const leases = response.kvs.map(({ lease }) => lease);
    return print(response, await ttlsForTable(context, leases));
  };
}

async function getRange(context: Context, options: Options, print: PrintRange): Promise<boolean> {
  if (options.pattern !== undefined) {
    const { getMatches } = await import('./glob.ts');
    return printOne(await getMatches(context, options.pattern, options.request), options.request, { print });
  }
  if (options.countOnly) {
    const { countFiltered } = await import('./count.ts');
    const counted = await countFiltered(context, options.request);
    if (counted) return printOne(counted, options.request, { print });
  }
  if (options.stream) {
    const { kv } = await context.client();
    const response = await mergeRangeStream(kv.rangeStream(options.request, context.bounds));
    return printOne(response, options.request, { print });
  }
  const plain = isPlain(context, options.values.form) ? options : undefined;
  return printRange(context, options.request, { print, plain });
}

async function getObjects(context: Context, options: Options): Promise<boolean> {
  const { printClusterObjects } = await import('./objects.ts');
  return printClusterObjects(context, options, {
    readRange: (print) => getRange(context, options, print),
    addLeases: (print) => addingLeases(context, options, print),
  });
}

export const command = defineCommand({
  usage: '<key> [range_end]',
  completions: 'keys',
  takesKey: true,
  mutatesCluster: false,
  flags: { ...getFlags, ...globFlag, ...objectFlags, mustExist },
  prints: ({ values }) => [rangeMethod(values)],
  options(flags, { args, given }): Options {
    const { range, args: suggested } = typedRange(args, flags, 'accept');
    return {
      pattern: flags.glob ? patternOf({ args, given }, globConflicts) : undefined,
      ...getOptions(flags, args.length === 0 && selectsObjects(given) ? [''] : args),
      selection: objectSelectionOf(flags, given, args.length === 0 ? undefined : range),
      args,
      typed: { args: suggested, flags: readingFlags(flags, given) },
      mustExist: flags.mustExist,
      values: objectOptions(flags, given),
    };
  },
  run,
});
