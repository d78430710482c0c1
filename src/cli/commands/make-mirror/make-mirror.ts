import { tryLockFile } from '../../../base/file-lock.ts';
import { nodeFiles } from '../../../base/index.ts';
import { sleep } from '../../../operations/cluster/index.ts';
import { type MirrorOptions, runMirror, SideError } from '../../../operations/mirror/index.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, type FlagValues, int64, string, uint } from '../../flags/index.ts';
import { spoolOptions } from '../../io/spooled-output.ts';
import { only } from '../../shared/arguments.ts';
import { checkDestinationFlags, destinationConfig, destinationFlags } from './destination.ts';
import { destinationWording, explainSide } from './sides.ts';
import { Tally } from './tally.ts';
import { keyBytes } from '../../shared/ranges.ts';
import { writingAccess } from '../../shared/writing-access.ts';

const flags = {
  prefix: string('', 'mirror only the keys that begin with this'),
  rev: int64(0n, 'start at this revision and skip the initial copy (if above 1)'),
  maxTxnOps: uint(128, 'maximum number of changes in one transaction at the destination (0: no limit)'),
  destPrefix: string('', 'prefix that the keys have at the destination (the same as --prefix by default)'),
  noDestPrefix: bool(false, 'mirror keys without their prefix'),
  once: bool(false, 'end when all keys are copied, and print the number of changes'),
  checkpoint: string('', 'file with the revision that was reached, from which the next run continues'),
  resync: bool(false, 'with --checkpoint: make the destination equal to the source, even after a restore or a wipe'),
  ...destinationFlags,
} as const;

interface Options extends MirrorOptions {
  readonly destination: string;
  readonly flags: FlagValues<typeof destinationFlags>;
}

async function run(context: Context, options: Options): Promise<void> {
  const config = await destinationConfig(context.io, options.destination, options.flags);
  const reword = destinationWording(config);
  const progress = new Tally(context);
  const dependencies = {
    source: writingAccess(context),
    destination: writingAccess(context, config, reword),
    files: nodeFiles,
    tryLock: (path: string) => tryLockFile(path, 'exclusive'),
    spool: spoolOptions(context.io),
    sleep,
    progress,
    onWarning: (text: string) => context.note(`Warning: ${text}`),
  };
  try {
    await runMirror(dependencies, options);
    progress.finish();
  } catch (error) {
    throw error instanceof SideError ? explainSide(error, reword) : error;
  } finally {
    progress.stop();
  }
}

export const command = defineCommand({
  usage: '[options] <destination>',
  flags,
  examples: [
    'etcdctl make-mirror --prefix=/app/ standby.example.com:2379',
    'etcdctl make-mirror --once --checkpoint=app.json --prefix=/app/ --dest-prefix=/copy/ standby.example.com:2379',
  ],
  // With a checkpoint, the mirror itself retries and reports the cause.
  waits: ({ once, checkpoint }) => !once && checkpoint === undefined,
  prints: () => ['outcome'],
  options: (flags, invocation): Options => {
    const destination = only(invocation, 'make-mirror takes one destination argument');
    if (flags.noDestPrefix && flags.destPrefix !== '') {
      throw badArgs('`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one');
    }
    if (flags.rev > 1n && (flags.once || flags.checkpoint !== '')) {
      throw badArgs('`--rev` cannot be set together with `--once` or `--checkpoint`');
    }
    if (flags.checkpoint !== '' && flags.noDestPrefix && flags.prefix !== '') {
      throw badArgs(
        '`--checkpoint` needs a prefix at the destination: keys that are gone at the source are deleted there',
      );
    }
    if (flags.resync && flags.checkpoint === '') throw badArgs('`--resync` needs `--checkpoint`');
    checkDestinationFlags(flags, invocation.given);
    const destPrefix = flags.noDestPrefix ? '' : flags.destPrefix || flags.prefix;
    return {
      destination,
      flags,
      prefix: keyBytes(flags.prefix),
      destPrefix: keyBytes(destPrefix),
      revision: flags.rev,
      maxTxnOps: flags.maxTxnOps,
      once: flags.once,
      checkpoint: flags.checkpoint || undefined,
      resync: flags.resync,
    };
  },
  mutatesCluster: ({ destination }) => ({ endpoints: [destination] }),
  run,
});
