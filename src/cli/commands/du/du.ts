import { formatSize, systemClock } from '../../../base/index.ts';
import { measureHistory, measureUsage, type Usage, type UsageOptions } from '../../../operations/usage/index.ts';
import { defineCommand, type Invocation } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, type FlagValues, int, string } from '../../flags/index.ts';
import { progressBar } from '../../io/progress.ts';
import { allowsStale, consistencyFlag, readWithProgress } from '../../shared/key-reading.ts';
import { keyBytes } from '../../shared/ranges.ts';
import { byFlag, groupingOf } from '../../shared/grouping.ts';
import { usageReport } from './report.ts';

const flags = {
  ...byFlag,
  depth: int(1, 'how many levels of names to show (0: only the total)'),
  delimiter: string('/', 'separator between the levels of a name'),
  history: bool(false, 'count superseded and deleted revisions too, by reading a snapshot'),
  ...consistencyFlag,
} as const;

type Options = UsageOptions & { readonly history: boolean };

function options(values: FlagValues<typeof flags>, invocation: Invocation): Options {
  const [prefix = '', ...more] = invocation.args;
  if (more.length > 0) throw badArgs('du takes one prefix as argument, or none');
  const by = groupingOf(values.by, invocation, ['depth', 'delimiter']);
  const { delimiter, history } = values;
  return {
    prefix: keyBytes(prefix),
    by,
    depth: Math.max(0, values.depth),
    delimiter: keyBytes(delimiter),
    history,
    allowStale: allowsStale(values.consistency),
  };
}

async function run(context: Context, request: Options): Promise<void> {
  const usage = request.history
    ? await withHistory(context, request)
    : await readWithProgress(context, (dependencies) => measureUsage(dependencies, request));
  context.print.report(usageReport(usage));
}

async function withHistory(context: Context, request: Options): Promise<Usage> {
  const { withKeys } = await import('../snapshot/key-space.ts');
  return readWithProgress(
    context,
    (dependencies) =>
      measureHistory(
        {
          ...dependencies,
          clock: systemClock,
          withDatabase: (path, work) => withKeys(context, { path, timeout: 0 }, work),
        },
        request,
      ),
    progressBar(context.io, 'snapshot', formatSize),
  );
}

export const command = defineCommand({
  usage: '[options] [prefix]',
  completions: 'keys',
  mutatesCluster: false,
  long: `Show the size and number of the keys under a prefix, largest first: by the next level of their names, or by the
namespace or kind of Kubernetes' objects. The keys are read from a follower in small pages, all at one revision.
Without a prefix, the levels that all keys share are skipped.`,
  examples: ['etcdctl du', 'etcdctl du /registry/ --by=namespace', 'etcdctl du --history --depth=2'],
  flags,
  prints: () => ['report', 'fields'],
  options,
  run,
});
