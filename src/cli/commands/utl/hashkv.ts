import { hashKv } from '../../../offline/snapshot/read/hash-kv.ts';
import { defineCommand } from '../../program/command.ts';
import { int64 } from '../../flags/index.ts';
import { keyFileFlags } from '../../command-parts/lock-flags.ts';
import { withKeys } from '../../command-parts/snapshot-keys.ts';
import { withLongWork } from '../../io/long-work.ts';
import { oneArgument } from './usage-errors.ts';

const flags = {
  rev: int64(0n, 'highest revision to hash (0: the latest)'),
  ...keyFileFlags,
} as const;

export const command = defineCommand({
  usage: '<filename>',
  flags,
  offline: true,
  prints: () => ['offlineHashKv'],
  options: ({ rev, ...file }, parsed) => ({ ...file, path: oneArgument(parsed), revision: rev }),
  run: async (context, options) => {
    await withKeys(context, options, async ({ file }, signal, files) => {
      context.print.offlineHashKv(
        await withLongWork(context, 'hashing', () => hashKv(file.path, options.revision, { files, signal })),
      );
    });
  },
});
