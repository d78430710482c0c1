import { hint } from '../../../base/index.ts';
import { type Database, revisionBounds } from '../../../offline/snapshot/index.ts';
import { snapshotKeys } from '../../../operations/source/index.ts';
import type { Source } from '../../browser/source.ts';
import { browserFlags, requireTerminal, startBrowser } from '../../browser/start.ts';
import { defineCommand } from '../../program/command.ts';
import { badArgs, withDetails } from '../../errors/errors.ts';
import { prefixArgument } from '../../command-parts/arguments.ts';
import { keyBytes } from '../../command-parts/ranges.ts';
import { withKeys } from '../../command-parts/snapshot-keys.ts';
import { keyFileFlags } from '../../command-parts/lock-flags.ts';

/** Reports a compacted or future revision before the browser opens. */
function checkRevision(database: Database, asked: bigint): void {
  const { compacted, revision: latest } = revisionBounds(database, 0n);
  try {
    revisionBounds(database, asked);
  } catch (error) {
    const details = [
      `the database has the revisions ${compacted > 1n ? compacted : 1n} to ${latest}`,
      hint`check --rev`,
    ];
    throw withDetails(error, details);
  }
}

/** @param revision 0 for the latest */
const snapshotSource = (database: Database, path: string, delimiter: Uint8Array, revision = 0n): Source => ({
  name: path,
  delimiter,
  file: path,
  keys: (signal) => snapshotKeys(database, signal, revision),
  ...(revision > 0n && { past: { revision, latest: snapshotSource(database, path, delimiter) } }),
});

export const command = defineCommand({
  usage: '<filename|data-dir> [prefix]',
  flags: { ...browserFlags, ...keyFileFlags },
  offline: true,
  options(flags, { args }) {
    const [path, ...rest] = args;
    if (path === undefined || args.length > 2)
      throw badArgs('snapshot browse needs a filename as argument and an optional prefix');
    if (path === '-') throw badArgs('snapshot browse reads the keyboard from stdin: pass the snapshot as <(command)');
    return {
      ...flags,
      rev: flags.rev > 0n ? flags.rev : 0n,
      path,
      prefix: prefixArgument('snapshot browse', flags, rest),
    };
  },
  async run(context, options) {
    requireTerminal(context.io);
    return withKeys(context, { ...options, revision: options.rev }, (database) => {
      if (options.rev > 0n) checkRevision(database, options.rev);
      const source = snapshotSource(database, options.path, keyBytes(options.delimiter), options.rev);
      return startBrowser(context, source, options);
    });
  },
});
