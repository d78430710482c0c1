import { etcdctl, prefixRange } from '../../../base/index.ts';
import { hintAtNextLevel, hintAtSnapshot, hintAtWildcard } from '../../command-parts/argument-hints.ts';
import type { ListEntry } from '../../../operations/list/index.ts';
import type { KeySource, ListRequest } from '../../../operations/source/index.ts';
import { globFlag, hintAtGlobSyntax, loadGlob, patternOf } from '../../command-parts/glob.ts';
import type { Context } from '../../program/context.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, uint } from '../../flags/index.ts';
import { groupFlags, groupingOf } from '../../command-parts/key-reading.ts';
import { allowsStale, keyBytes } from '../../command-parts/ranges.ts';
import { defineTwins, type Origin, withKeySource, withListPrinter } from '../../command-parts/twins.ts';
import { printInBatches } from '../../command-parts/batches.ts';
import { entriesReport } from './report.ts';

const flags = {
  ...groupFlags,
  ...globFlag,
  recursive: bool(false, 'list every key', { short: 'r' }),
  tree: bool(false, 'show the levels as a tree, with the number of keys in each'),
  depth: uint(0, 'how many levels --tree shows (0: all)'),
} as const;

interface Options extends Omit<ListRequest, 'counts'> {
  readonly tree: boolean;
  readonly revision: bigint;
  readonly allowStale: boolean;
  /** The argument, with --glob. */
  readonly pattern: string | undefined;
}

/** Yields the keys that match a pattern. They are the keys that `get` and `del` would select, so there are no folders. */
async function* matchesIn(source: KeySource, pattern: string): AsyncGenerator<ListEntry> {
  for await (const { key, modRevision } of source.find(await loadGlob(pattern)))
    yield { name: Buffer.from(key), isPrefix: false, keys: 1, modRevision };
}

async function run(context: Context, options: Options & Origin): Promise<void> {
  const { format } = context.settings;
  const { pattern } = options;
  const request = { ...options, counts: options.tree || format !== 'simple' };
  if (options.path === undefined) hintAtSnapshot(context, options.prefix, (file) => etcdctl`snapshot ls ${file}`);
  let first: ListEntry | undefined;
  const range = pattern === undefined ? prefixRange(options.prefix) : undefined;
  const count = await withKeySource(context, { ...options, range }, (source) =>
    withListPrinter(context, options, (print) => {
      const levels = () => (options.tree ? source.tree(request) : source.list(request));
      const entries = pattern === undefined ? levels() : matchesIn(source, pattern);
      return printInBatches(entries, format, (batch) => {
        first ??= batch[0];
        return print(entriesReport(batch));
      });
    }),
  );
  if (count === 0 && pattern !== undefined) hintAtGlobSyntax(context);
  if (count === 0 && options.path === undefined && pattern === undefined) hintAtWildcard(context, options.prefix, 'ls');
  if (count === 1 && first?.isPrefix && !options.tree && options.by === 'prefix') hintAtNextLevel(context, first.name);
}

export const { command, snapshotCommand } = defineTwins({
  name: 'ls',
  argument: 'prefix',
  flags,
  prints: () => ['report', 'fields'],
  options(prefix, values, parsed): Options {
    const { tree, recursive, depth, rev } = values;
    if (tree && recursive) throw badArgs('`--tree` and `--recursive` cannot be set at the same time, choose one');
    if (!tree && parsed.given.has('depth')) throw badArgs('--depth needs --tree');
    return {
      pattern: values.glob ? patternOf(parsed, ['tree', 'by', 'delimiter']) : undefined,
      prefix: keyBytes(prefix),
      by: groupingOf(values.by, parsed, ['recursive', 'tree', 'delimiter']),
      tree,
      delimiter: keyBytes(values.delimiter),
      depth: tree || recursive ? depth || Number.POSITIVE_INFINITY : 1,
      revision: rev > 0n ? rev : 0n,
      allowStale: allowsStale(values.consistency),
    };
  },
  run,
});
