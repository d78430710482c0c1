import { prefixRange } from '../../base/index.ts';
import { type Client, failedWith } from '../../client/index.ts';
import type { Context } from '../program/context.ts';
import { clusterSource } from '../browser/cluster-source.ts';
import { browserFlags, requireTerminal, startBrowser } from '../browser/start.ts';
import { defineCommand } from '../program/command.ts';
import { prefixArgument } from '../command-parts/arguments.ts';
import { keyBytes } from '../command-parts/ranges.ts';

/** Reports a compacted or future revision before the browser opens. Permission errors are left to the browser. */
async function checkRevision(
  context: Context,
  { kv }: Client,
  { prefix, rev }: { prefix: string; rev: bigint },
): Promise<void> {
  try {
    await kv.range({ key: prefixRange(keyBytes(prefix)).key, revision: rev, count_only: true }, context.freshBounds());
  } catch (error) {
    if (!failedWith(error, 'permission-denied')) throw error;
  }
}

export const command = defineCommand({
  usage: '[prefix]',
  flags: browserFlags,
  mutatesCluster: false,
  options(flags, { args }) {
    return { ...flags, rev: flags.rev > 0n ? flags.rev : 0n, prefix: prefixArgument('browse', flags, args) };
  },
  async run(context, options) {
    requireTerminal(context.io);
    const client = await context.client();
    const source = clusterSource(context, client, keyBytes(options.delimiter), options.rev);
    // Connects before the browser opens, so that connection errors print as usual and kubectl can use the terminal for
    // a login.
    await source.cluster?.ping(keyBytes(options.prefix));
    if (options.rev > 0n) await checkRevision(context, client, options);
    return startBrowser(context, source, options);
  },
});
