import { hint, parseInt64 } from '../../base/index.ts';
import { compactLatest } from '../../operations/cluster/index.ts';
import { clusterAccess } from '../command-parts/cluster-access.ts';
import { defineCommand, type Arguments } from '../program/command.ts';
import type { Context } from '../program/context.ts';
import { badArgs } from '../errors/errors.ts';
import { bool, type FlagValues, uint64 } from '../flags/index.ts';

const flags = {
  physical: bool(false, 'wait until the compacted revisions are removed from the database'),
  latest: bool(false, 'compact at the latest revision'),
  keep: uint64(0n, 'with --latest: keep this many revisions of history'),
} as const;

interface Options {
  /** Undefined with `--latest`. */
  readonly revision: bigint | undefined;
  readonly keep: bigint;
  readonly physical: boolean;
}

function options({ physical, latest, keep }: FlagValues<typeof flags>, { args, given }: Arguments): Options {
  const [revision] = args;
  if (latest) {
    if (revision !== undefined) throw badArgs('compaction takes either a revision or --latest');
    return { revision: undefined, keep, physical };
  }
  if (given.has('keep')) throw badArgs('--keep needs --latest');
  if (revision === undefined || args.length > 1) {
    const fix = hint`give a revision, or --latest to discard all history. --latest --keep=N keeps the last N revisions`;
    throw badArgs('compaction command needs 1 argument', revision === undefined ? [fix] : []);
  }
  return { revision: parseInt64(revision), keep, physical };
}

async function run(context: Context, { revision, keep, physical }: Options): Promise<void> {
  if (revision !== undefined) {
    const { kv } = await context.client();
    await kv.compact({ revision, physical }, context.bounds);
    context.print.outcome(`compacted revision ${revision}\n`, { compacted_revision: revision });
    return;
  }
  const bounds = () => (physical ? context.explicitBounds : context.freshBounds());
  const compacted = await compactLatest(clusterAccess(context), { keep, physical }, bounds);
  const text = compacted === 0n ? 'nothing to compact\n' : `compacted revision ${compacted}\n`;
  context.print.outcome(text, { compacted_revision: compacted });
}

export const command = defineCommand({
  usage: '[<revision>]',
  flags,
  mutatesCluster: true,
  prints: () => ['outcome'],
  options,
  run,
});
