import { clusterSource } from '../browser/cluster-source.ts';
import { browserFlags, requireTerminal, startBrowser } from '../browser/start.ts';
import { defineCommand } from '../program/command.ts';
import { badArgs } from '../errors/errors.ts';
import { keyBytes } from '../shared/ranges.ts';

export const command = defineCommand({
  usage: '[options] [prefix]',
  long: `Browse keys, values, history, live changes and members in the terminal. Nothing is changed.
Press ? for the keys, and q to quit.`,
  examples: ['etcdctl browse', 'etcdctl browse /registry/'],
  flags: browserFlags,
  mutatesCluster: false,
  options(flags, { args }) {
    if (args.length > 1) throw badArgs('browse takes at most one argument, a prefix');
    return { ...flags, prefix: args[0] ?? '' };
  },
  async run(context, options) {
    requireTerminal(context.io);
    const source = clusterSource(context, await context.client(), keyBytes(options.delimiter));
    // A wrong endpoint or certificate is reported as by other commands, and kubectl may need the terminal for a login.
    await source.cluster?.ping(keyBytes(options.prefix));
    return startBrowser(context.io, source, options);
  },
});
