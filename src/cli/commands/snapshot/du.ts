import type { Grouping } from '../../../operations/usage/index.ts';
import type { KeyGroup } from '../../../offline/snapshot/index.ts';
import type { Report } from '../../printers/report.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, int } from '../../flags/index.ts';
import { byFlag, groupingOf } from '../../shared/grouping.ts';
import { usageLines, usageReport } from '../du/report.ts';
import { entriesReport } from '../ls/report.ts';
import { printInBatches } from './batches.ts';
import { withKeys } from './key-space.ts';
import { type GroupCommandOptions, groupFlags, groupOptions, withGroups } from './ls.ts';

const flags = {
  ...byFlag,
  all: bool(false, 'show single keys too', { short: 'a' }),
  depth: int(1, 'how many levels of names to show (0: only the total)'),
  history: bool(false, 'count superseded and deleted revisions too'),
  ...groupFlags,
} as const;

type Options = GroupCommandOptions & { readonly by: Grouping; readonly all: boolean; readonly history: boolean };

/** Yields the groups to print, followed by the total for the prefix. */
async function* withTotal(groups: AsyncIterable<KeyGroup>, { prefix, depth, all }: Options): AsyncGenerator<KeyGroup> {
  const name = Buffer.from(prefix);
  let total: KeyGroup = { name, isPrefix: true, keys: 0, bytes: 0, modRevision: 0n };
  for await (const group of groups) {
    const modRevision = group.modRevision > total.modRevision ? group.modRevision : total.modRevision;
    total = { ...total, keys: total.keys + group.keys, bytes: total.bytes + group.bytes, modRevision };
    if (depth > 0 && (group.isPrefix || all)) yield group;
  }
  yield total;
}

export const groupsReport = (rows: readonly KeyGroup[]): Report => ({
  ...entriesReport(rows),
  lines: (view) => usageLines({ of: 'prefix', rows }, view),
});

async function run(context: Context, options: Options): Promise<void> {
  if (options.by !== 'prefix' || options.history) return printUsage(context, options);
  await withGroups(context, options, (groups) =>
    printInBatches(withTotal(groups, options), context.settings.format, (batch) =>
      context.print.report(groupsReport(batch)),
    ),
  );
}

/** Prints what `etcdctl du` prints of a running cluster. */
async function printUsage(context: Context, options: Options): Promise<void> {
  const { prefix, by, history, revision, depth } = options;
  const { countDatabase, grouperOf, UsageCounter } = await import('../../../operations/usage/index.ts');
  const counter = new UsageCounter(await grouperOf(by, { ...options, skip: prefix.length }), history);
  await withKeys(context, options, (database, signal) =>
    countDatabase(database, { prefix, revision, history, signal }, counter),
  );
  context.print.report(usageReport(counter.usage(by, prefix, depth)));
}

export const command = defineCommand({
  usage: '[options] <filename|data-dir> [prefix]',
  examples: ['etcdctl snapshot du backup.db /registry/'],
  long: `Show the size and number of the keys below a prefix in a snapshot or data directory, grouped by the next part of their
names, and the total. Old revisions of keys are only counted with --history. With it, and by namespace or kind, the largest
groups come first.`,
  flags,
  offline: true,
  prints: () => ['report', 'fields'],
  options: (values, invocation): Options => {
    const by = groupingOf(values.by, invocation, ['all', 'depth', 'delimiter']);
    if (values.history && values.all) throw badArgs('--all shows single keys, which --history does not');
    if (values.history && values.rev > 0n) throw badArgs('--history is of the latest revision, without --rev');
    const { all, history } = values;
    return { ...groupOptions('du', invocation, values, Math.max(0, values.depth)), by, all, history };
  },
  run,
});
