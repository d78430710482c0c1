import { snapshotSource } from '../../browser/snapshot-source.ts';
import { browserFlags, requireTerminal, startBrowser } from '../../browser/start.ts';
import { defineCommand } from '../../program/command.ts';
import { badArgs } from '../../errors/errors.ts';
import { keyBytes } from '../../shared/ranges.ts';
import { withKeys } from './key-space.ts';
import { lockFlags } from './lock-flags.ts';

export const command = defineCommand({
  usage: '[options] <filename|data-dir> [prefix]',
  long: `Browse the keys, values and history in a snapshot or data directory in the terminal. Nothing is changed.
Press ? for the keys, and q to quit.`,
  examples: ['etcdutl snapshot browse backup.db', 'etcdutl snapshot browse /var/lib/etcd /registry/'],
  flags: { ...browserFlags, ...lockFlags },
  offline: true,
  options(flags, { args }) {
    const [path, prefix = ''] = args;
    if (path === undefined || args.length > 2)
      throw badArgs('snapshot browse needs a filename as argument and an optional prefix');
    if (path === '-') throw badArgs('snapshot browse reads the keyboard from stdin: pass the snapshot as <(command)');
    return { ...flags, path, prefix };
  },
  async run(context, options) {
    requireTerminal(context.io);
    return withKeys(context, options, (database) =>
      startBrowser(context.io, snapshotSource(database, options.path, keyBytes(options.delimiter)), options),
    );
  },
});
