import { prefixRange } from '../../../base/index.ts';
import type { Selection } from '../../../operations/objects/index.ts';
import type { Rank } from '../../../operations/usage/index.ts';
import type { WriteGrouping } from '../../../operations/write-counts/index.ts';
import { prefixArgument, prefixFlag } from '../../command-parts/arguments.ts';
import { consistencyFlag } from '../../command-parts/key-reading.ts';
import { keyFileFlags } from '../../command-parts/lock-flags.ts';
import { allowsStale, keyBytes } from '../../command-parts/ranges.ts';
import { selectionFlags, selectionOf, valueFlags } from '../../command-parts/values/flags.ts';
import { badArgs } from '../../errors/errors.ts';
import {
  duration,
  filePath,
  flagName,
  type FlagValues,
  freeText,
  int64,
  string,
  stringSlice,
  uint,
} from '../../flags/index.ts';
import type { Arguments } from '../../program/command.ts';

const ranks = ['size', 'versions', 'writes', 'written-bytes'] as const;
const groupings: readonly WriteGrouping[] = ['key', 'prefix', 'kind', 'namespace', 'manager'];

/** Each of these flags implies `--by=writes`. */
const writeFlags = {
  groupBy: stringSlice(['manager', 'prefix'], 'count writes by key, prefix, kind, namespace or field manager', {
    values: groupings,
    empty: 'refused',
    emptyError: '--group-by must not be empty',
  }),
  for: duration('0s', 'count the writes during this time from now, instead of the writes in the history'),
  rev: int64(0n, 'count the writes from this revision on'),
  depth: uint(0, 'count writes by prefixes with this many levels below the argument (0: up to the last delimiter)'),
  delimiter: freeText('/', 'separator between the levels of a key, to count writes by prefix', { empty: 'meaningful' }),
  encryptionConfig: valueFlags.encryptionConfig,
} as const;

export const flags = {
  by: string('size', 'what to rank by: size, versions (changes since a key was created), writes or written-bytes', {
    values: ranks,
    empty: 'invalid',
  }),
  limit: uint(10, 'number of rows to show'),
  snapshot: filePath('read this snapshot or data directory instead of the cluster', {
    empty: 'refused',
    emptyError: '--snapshot needs a filename',
  }),
  skipHashCheck: keyFileFlags.skipHashCheck,
  identity: keyFileFlags.identity,
  ...writeFlags,
  ...selectionFlags,
  ...prefixFlag,
  ...consistencyFlag,
} as const;

interface CommonOptions {
  readonly prefix: Uint8Array;
  readonly selection: Selection | undefined;
  readonly limit: number;
  /** Undefined for the cluster. */
  readonly path: string | undefined;
  readonly skipHashCheck: boolean;
  readonly timeout: number;
}

export interface KeyOptions extends CommonOptions {
  readonly by: Rank;
  readonly allowStale: boolean;
}

export interface WriteOptions extends CommonOptions {
  readonly by: 'writes' | 'written-bytes';
  readonly groupBy: readonly WriteGrouping[];
  readonly isDefaultGrouping: boolean;
  readonly depth: number;
  readonly delimiter: Uint8Array;
  readonly firstRevision: bigint;
  /** 0 counts the writes in the history. */
  readonly durationMs: number;
  readonly encryptionConfig: string;
}

export function options(values: FlagValues<typeof flags>, { args, given }: Arguments): KeyOptions | WriteOptions {
  const { limit, snapshot, skipHashCheck } = values;
  const prefix = keyBytes(prefixArgument('top', values, args));
  const writeFlag = Object.keys(writeFlags).find((name) => given.has(name));
  const by = writeFlag !== undefined && !given.has('by') ? 'writes' : ranks.find((name) => name === values.by);
  if (by === undefined) {
    const isGrouping = groupings.some((name) => name === values.by);
    throw badArgs(
      `unknown --by "${values.by}": must be size, versions, writes or written-bytes` +
        (isGrouping ? `; --group-by=${values.by} counts the writes of each ${values.by}` : ''),
    );
  }
  if (limit === 0) throw badArgs('--limit has to be 1 or more');
  const selection = selectionOf(values, given, prefix.length === 0 ? undefined : prefixRange(prefix));
  const file = { path: snapshot === '' ? undefined : snapshot, skipHashCheck, timeout: keyFileFlags.timeout.default };
  const common = { prefix, selection, limit, ...file };
  if (by === 'writes' || by === 'written-bytes') return { ...common, by, ...writeOptions(values, given) };
  if (writeFlag !== undefined)
    throw badArgs(`--${flagName(writeFlag)} only works with --by=writes or --by=written-bytes, not with --by=${by}`);
  return { ...common, by, allowStale: allowsStale(values.consistency) };
}

function writeOptions(
  values: FlagValues<typeof flags>,
  given: ReadonlySet<string>,
): Omit<WriteOptions, keyof CommonOptions | 'by'> {
  const { rev, depth, encryptionConfig } = values;
  const groupBy = [...new Set(values.groupBy)].map((text) => {
    const grouping = groupings.find((name) => name === text);
    if (grouping !== undefined) return grouping;
    throw badArgs(`unknown --group-by "${text}": must be key, prefix, kind, namespace or manager`);
  });
  if (!groupBy.includes('prefix') && (given.has('depth') || given.has('delimiter')))
    throw badArgs('--depth and --delimiter only work with --group-by=prefix');
  if (rev < 0n) throw badArgs('--rev must not be negative');
  if (given.has('for') && values.for <= 0) throw badArgs('--for must be a positive time, such as --for=30s');
  if (given.has('for') && (given.has('rev') || given.has('snapshot')))
    throw badArgs('--for counts new writes, so it cannot be combined with --rev or --snapshot');
  if (allowsStale(values.consistency))
    throw badArgs("--consistency=s cannot count writes; without a quorum, count those in a member's snapshot");
  return {
    groupBy,
    isDefaultGrouping: !given.has('groupBy'),
    depth,
    delimiter: keyBytes(values.delimiter),
    firstRevision: rev,
    durationMs: values.for,
    encryptionConfig,
  };
}
