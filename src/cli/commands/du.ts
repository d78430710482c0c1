import { defineCommand, type Invocation } from '../command.ts';
import type { Context } from '../context.ts';
import { badArgs } from '../errors.ts';
import { bool, type FlagValues, int, string } from '../flags/index.ts';
import { keyBytes } from './ranges.ts';
import { byFlag, groupingOf } from './usage/grouping.ts';
import { measureUsage, type UsageOptions } from './usage/measure.ts';

const flags = {
  ...byFlag,
  depth: int(1, 'how many levels of names to show (0: only the total)'),
  delimiter: string('/', 'separator between the levels of a name'),
  history: bool(false, 'count superseded and deleted revisions too, by reading a snapshot'),
} as const;

function options(values: FlagValues<typeof flags>, invocation: Invocation): UsageOptions {
  const [prefix = '', ...more] = invocation.args;
  if (more.length > 0) throw badArgs('du takes one prefix as argument, or none');
  const by = groupingOf(values.by, invocation, ['depth', 'delimiter']);
  const { delimiter, history } = values;
  return { prefix: keyBytes(prefix), by, depth: Math.max(0, values.depth), delimiter: keyBytes(delimiter), history };
}

async function run(context: Context, request: UsageOptions): Promise<void> {
  context.print.usage(await measureUsage(context, request));
}

export const command = defineCommand({
  usage: '[options] [prefix]',
  mutatesCluster: false,
  long: `Show the size and number of the keys under a prefix, largest first: by the next level of their names, or by the
namespace or kind of Kubernetes' objects. The keys are read from a follower in small pages, all at one revision.
Without a prefix, the levels that all keys share are skipped.`,
  flags,
  prints: () => ['usage'],
  options,
  run,
});
