import { formatMs, prefixRange } from '../../../base/index.ts';
import { type KeyReader, openKeyReader } from '../../../operations/keys/index.ts';
import {
  type ListEntry,
  listInParts,
  listKubernetes,
  type ListOptions,
  listTree,
} from '../../../operations/list/index.ts';
import type { Grouping } from '../../../operations/usage/index.ts';
import { defineCommand, type Invocation } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, duration, type FlagValues, int64, string, uint } from '../../flags/index.ts';
import { createPrinter } from '../../printers/index.ts';
import { withSpooledOutput } from '../../io/spooled-output.ts';
import { withTimeLimit } from '../../shared/time-limit.ts';
import { allowsStale, consistencyFlag, readDependencies } from '../../shared/key-reading.ts';
import { keyBytes } from '../../shared/ranges.ts';
import { printInBatches } from '../snapshot/batches.ts';
import { byFlag, groupingOf } from '../../shared/grouping.ts';
import { entriesReport, treeLine } from './report.ts';

const flags = {
  ...byFlag,
  recursive: bool(false, 'list every key', { short: 'r' }),
  tree: bool(false, 'show the levels as a tree, with the number of keys in each'),
  depth: uint(0, 'how many levels --tree shows (0: all)'),
  delimiter: string('/', 'separator between the levels of a name'),
  rev: int64(0n, 'read the keys as of this revision'),
  timeout: duration('0s', 'fail if the list is not complete after this time (0: no limit)'),
  ...consistencyFlag,
} as const;

interface Options extends Required<Omit<ListOptions, 'counts' | 'roundTrip'>> {
  readonly by: Grouping;
  readonly tree: boolean;
  readonly timeoutMs: number;
  readonly allowStale: boolean;
}

function options(values: FlagValues<typeof flags>, invocation: Invocation): Options {
  const [prefix = '', ...more] = invocation.args;
  const { tree, recursive, depth, rev, timeout } = values;
  if (more.length > 0) throw badArgs('ls takes one prefix as argument, or none');
  if (tree && recursive) throw badArgs('`--tree` and `--recursive` cannot be set at the same time, choose one');
  if (!tree && invocation.given.has('depth')) throw badArgs('--depth needs --tree');
  if (timeout < 0) throw badArgs('--timeout must not be negative');
  return {
    prefix: keyBytes(prefix),
    by: groupingOf(values.by, invocation, ['recursive', 'tree', 'delimiter']),
    tree,
    delimiter: keyBytes(values.delimiter),
    depth: tree || recursive ? depth || Number.POSITIVE_INFINITY : 1,
    revision: rev > 0n ? rev : 0n,
    timeoutMs: timeout,
    allowStale: allowsStale(values.consistency),
  };
}

async function list(context: Context, request: Options, signal?: AbortSignal): Promise<void> {
  const { io, settings } = context;
  const { format, hex } = settings;
  const dependencies = { ...readDependencies(context), ...(signal && { signal }) };
  const reader = await openKeyReader(dependencies, prefixRange(request.prefix).key, request.allowStale);
  const revision = request.revision || (reader.source.isCurrent ? (reader.source.header?.revision ?? 0n) : 0n);
  const listing = { ...request, revision, counts: request.tree || format !== 'simple' };
  await withSpooledOutput(io, async (stdout) => {
    if (request.tree && format === 'simple') {
      return printInBatches(listTree(reader.range, listing), format, (batch) =>
        stdout.write(batch.map((entry) => treeLine(entry, hex)).join('')),
      );
    }
    const print = await createPrinter({ ...io, stdout }, settings, ['report', 'fields']);
    return printInBatches(entriesOf(reader, listing), format, (batch) => print.report(entriesReport(batch)));
  });
}

async function* entriesOf({ range }: KeyReader, listing: Options & ListOptions): AsyncGenerator<ListEntry, undefined> {
  if (listing.by !== 'prefix') yield* listKubernetes(range, listing, listing.by);
  else if (listing.tree) yield* listTree(range, listing);
  else for await (const { entries } of listInParts(range, listing)) yield* entries;
}

export const command = defineCommand({
  usage: '[options] [prefix]',
  mutatesCluster: false,
  long: `List the keys below a prefix, without reading their values. Keys with a further delimiter in their name are listed
once for each prefix that ends with it. --by lists the namespaces or kinds of Kubernetes' objects instead.`,
  examples: ['etcdctl ls /registry/', 'etcdctl ls /registry/ --tree --depth=2', 'etcdctl ls --by=namespace -w table'],
  flags,
  completions: 'keys',
  prints: () => ['report', 'fields'],
  options,
  run: (context, request) => {
    if (request.timeoutMs === 0) return list(context, request);
    const expired = new Error(`the list is not complete after ${formatMs(request.timeoutMs)}`);
    return withTimeLimit(request.timeoutMs, expired, (signal) => list(context, request, signal));
  },
});
