import { equalBytes, etcdctl, prefixRange } from '../../../base/index.ts';
import { createInspector } from '../../../operations/cluster/index.ts';
import type { Selection } from '../../../operations/objects/index.ts';
import { narrow } from '../../../operations/source/index.ts';
import {
  findSharedLevels,
  measureHistory,
  measureUsage,
  readFileSpace,
  sumUsage,
  type Usage,
  type UsageRow,
  usageInKeyOrder,
  type UsageOptions,
} from '../../../operations/usage/index.ts';
import type { Context } from '../../program/context.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, int } from '../../flags/index.ts';
import { progressBar } from '../../io/progress.ts';
import { groupFlags, groupingOf } from '../../command-parts/key-reading.ts';
import { withPast } from '../../command-parts/past-reading.ts';
import { hintAtNextLevel, hintAtSnapshot, hintAtWildcard } from '../../command-parts/argument-hints.ts';
import { allowsStale, keyBytes } from '../../command-parts/ranges.ts';
import { defineTwins, type Origin, readCluster, withKeySource } from '../../command-parts/twins.ts';
import { printInBatches } from '../../command-parts/batches.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { withKeyFilter } from '../../command-parts/key-filter.ts';
import { selectionFlags, selectionOf } from '../../command-parts/values/flags.ts';
import { fileSpaceLine } from './file-space.ts';
import { groupsReport, usageReport } from './report.ts';

const flags = {
  ...groupFlags,
  all: bool(false, 'show single keys too', { short: 'a' }),
  depth: int(1, 'how many levels of the key tree to show (0: only the total)'),
  history: bool(false, 'count superseded and deleted revisions too, which are read from a snapshot'),
  ...selectionFlags,
} as const;

type Request = UsageOptions & { readonly selection: Selection | undefined };
type Options = Request & Origin;

const run = (context: Context, options: Options): Promise<void> =>
  withKeyFilter(context, options.selection, 'objects', (filterOf) =>
    (options.path === undefined ? printCluster : printSnapshot)(context, { ...options, filterOf }),
  );

/** A single row that has all keys only repeats the total. */
function hintAtOnlyFolder(
  context: Context,
  rows: readonly UsageRow[],
  total: UsageRow | undefined,
  { by, prefix, delimiter }: Options,
): void {
  const name = by === 'prefix' && rows.length === 1 && rows[0]?.keys === total?.keys ? rows[0]?.name : undefined;
  if (name !== undefined && name.length > prefix.length && equalBytes(name.subarray(-delimiter.length), delimiter))
    hintAtNextLevel(context, name);
}

async function printSnapshot(context: Context, options: Options): Promise<void> {
  const { io, print, settings } = context;
  return withKeySource(context, { ...options, range: prefixRange(options.prefix) }, async (allKeys) => {
    const source = await narrow(allKeys, options.filterOf);
    // Scripts rely on rows that begin at the first level, so the shared levels are skipped only for people.
    const isForPeople = io.stdout.isTty && (settings.format === 'simple' || settings.format === 'table');
    const shared = isForPeople ? await findSharedLevels(source, options) : 0;
    if (options.by !== 'prefix' || options.history)
      return print.report(usageReport(await sumUsage(source, options, shared)));
    const rows = usageInKeyOrder(source, { ...options, depth: shared + options.depth });
    // Columns on a terminal are aligned like those of a table, which needs all rows.
    const format = isForPeople ? 'table' : settings.format;
    await printInBatches(rows, format, (batch) => {
      print.report(groupsReport(batch));
      if (isForPeople) hintAtOnlyFolder(context, batch.slice(0, -1), batch.at(-1), options);
    });
  });
}

async function printCluster(context: Context, options: Options): Promise<void> {
  const { io, print, settings } = context;
  hintAtSnapshot(context, options.prefix, (file) => etcdctl`snapshot du ${file}`);
  const usage = await measureCluster(context, options);
  print.report(usageReport(usage));
  hintAtOnlyFolder(context, usage.rows, usage.total, options);
  if (usage.total?.keys === 0) hintAtWildcard(context, options.prefix);
  // The line about the database file is printed only on a terminal, because scripts expect the total in the last line.
  if (settings.format !== 'simple' || !io.stdout.isTty) return;
  const space = await readFileSpace({ access: clusterAccess(context), inspector: createInspector(settings.client) });
  const isWhole = options.prefix.length === 0 && options.revision === 0n && options.selection === undefined;
  if (space !== undefined) print.line(fileSpaceLine(space, isWhole ? usage.total : undefined));
}

async function measureCluster(context: Context, options: Options): Promise<Usage> {
  if (!options.history)
    return readCluster(
      context,
      options,
      (dependencies) => measureUsage(dependencies, options),
      progressBar(context, 'keys'),
    );
  return withPast(context, {}, ({ snapshots, metrics }) =>
    readCluster(context, options, (dependencies) => measureHistory({ ...dependencies, snapshots, metrics }, options)),
  );
}

export const { command, snapshotCommand } = defineTwins({
  name: 'du',
  argument: 'prefix',
  flags,
  prints: () => ['report', 'fields'],
  options(prefix, values, parsed): Request {
    const { all, history, rev } = values;
    const by = groupingOf(values.by, parsed, ['all', 'depth', 'delimiter']);
    if (history && all) throw badArgs('--all cannot be combined with --history, which does not show individual keys');
    if (history && rev > 0n)
      throw badArgs('--history cannot be combined with --rev: it always reads the latest revision');
    return {
      prefix: keyBytes(prefix),
      selection: selectionOf(values, parsed.given, prefix === '' ? undefined : prefixRange(keyBytes(prefix))),
      by,
      depth: Math.max(0, values.depth),
      delimiter: keyBytes(values.delimiter),
      all,
      history,
      revision: rev > 0n ? rev : 0n,
      allowStale: allowsStale(values.consistency),
    };
  },
  run,
});
