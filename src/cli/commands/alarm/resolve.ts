import { formatSize } from '../../../base/index.ts';
import { percentFlag } from '../../cluster/defragment/thresholds.ts';
import { defineCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { bool, uint64 } from '../../flags/index.ts';
import { usageName } from '../../printers/usage-rows.ts';
import { exactly } from '../arguments.ts';
import { clusterMembers } from '../endpoint/targets.ts';
import { keyBytes } from '../ranges.ts';

const flags = {
  dryRun: bool(false, 'print what would be done'),
  keep: uint64(0n, 'leave this many revisions of history'),
  maxUsage: percentFlag(80, 'disarm only if every database is then under this share of its quota'),
} as const;

const shownPrefixes = 5;

async function largestPrefixes(context: Context): Promise<string[]> {
  const { measureUsage } = await import('../usage/measure.ts');
  const everything = {
    prefix: keyBytes(''),
    by: 'prefix',
    depth: 1,
    delimiter: keyBytes('/'),
    history: false,
  } as const;
  const { rows } = await measureUsage(context, everything);
  return rows.slice(0, shownPrefixes).map((row) => {
    const { bytes = 0, keys = 0 } = row;
    return `${formatSize(bytes)} in ${keys} keys under ${usageName(row, 'prefix', false)}`;
  });
}

export const command = defineCommand({
  usage: '[options]',
  long: `End a NOSPACE alarm, so that etcd accepts writes again: compact the history, defragment one member after the
other, and disarm the alarm. Watches that begin at a compacted revision end.`,
  flags,
  prints: () => ['line', 'alarmResolution'],
  options: ({ dryRun, keep, maxUsage }, invocation) => {
    exactly(0, invocation, 'alarm resolve command accepts no arguments');
    return { isDryRun: dryRun, keep, maxUsage };
  },
  mutatesCluster: ({ isDryRun }) => !isDryRun,
  run: async (context, options) => {
    const { Resolution } = await import('../../cluster/alarms/index.ts');
    const resolution = new Resolution(context, await clusterMembers(context), {
      ...options,
      largestPrefixes: () => largestPrefixes(context),
    });
    try {
      await resolution.run();
    } finally {
      context.print.alarmResolution(resolution.report);
    }
  },
});
