import { etcdctl, prefixRange } from '../../../base/index.ts';
import { findLargestKeys, rankKeys } from '../../../operations/usage/index.ts';
import { narrow } from '../../../operations/source/index.ts';
import { hintAtSnapshot, hintAtWildcard } from '../../command-parts/argument-hints.ts';
import { withKeyFilter } from '../../command-parts/key-filter.ts';
import { readWithProgress } from '../../command-parts/key-reading.ts';
import { withKeySource } from '../../command-parts/twins.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { usageReport } from '../du/report.ts';
import { flags, type KeyOptions, options, type WriteOptions } from './options.ts';

const countsWrites = (request: KeyOptions | WriteOptions): request is WriteOptions => 'groupBy' in request;

async function printKeys(context: Context, request: KeyOptions): Promise<void> {
  const { path, selection } = request;
  const usage = await withKeyFilter(context, selection, 'objects', (filterOf) =>
    path === undefined
      ? readWithProgress(context, (dependencies) => findLargestKeys(dependencies, { ...request, filterOf }))
      : withKeySource(context, { ...request, range: prefixRange(request.prefix) }, async (source) =>
          rankKeys(await narrow(source, filterOf), request),
        ),
  );
  context.print.report(usageReport(usage));
  if (usage.rows.length === 0 && path === undefined) hintAtWildcard(context, request.prefix);
}

export const command = defineCommand({
  usage: '[prefix]',
  completions: 'keys',
  takesKey: true,
  mutatesCluster: false,
  runsLong: (request: KeyOptions | WriteOptions) => countsWrites(request) && request.durationMs > 0,
  needsNoCluster: ({ path }: KeyOptions | WriteOptions) => path !== undefined,
  flags,
  prints: () => ['report', 'fields'],
  options,
  async run(context, request) {
    const { path, prefix, by } = request;
    if (path === undefined) hintAtSnapshot(context, prefix, (file) => etcdctl`top ${{ by, snapshot: file }}`);
    if (!countsWrites(request)) return printKeys(context, request);
    const { printWrites } = await import('./writes.ts');
    return printWrites(context, request);
  },
});
