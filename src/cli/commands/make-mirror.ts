import type { CallBounds, Client, WatchUpdate } from '../../client/index.ts';
import { eachKey, readPages } from '../../client/pages.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { badArgs } from '../errors.ts';
import { bool, type FlagValues, int64, string, uint } from '../flags/index.ts';
import { only } from './arguments.ts';
import type { Checkpoint } from './make-mirror/checkpoint.ts';
import { checkDestinationFlags, destinationConfig, destinationFlags } from './make-mirror/destination.ts';
import { type Rename, replacePrefix } from './make-mirror/rename.ts';
import { at, failureAt, inDestinationFlags } from './make-mirror/sides.ts';
import { Tally } from './make-mirror/tally.ts';
import { transactions } from './make-mirror/updates.ts';
import { forEachParallel } from '../../operations/keys/index.ts';
import { keyBytes, keyRange, type KeyRange } from './ranges.ts';

const flags = {
  prefix: string('', 'mirror only the keys that begin with this'),
  rev: int64(0n, 'revision to mirror changes from, without the keys as they are (1 or less: these first)'),
  maxTxnOps: uint(128, 'maximum number of changes in one transaction at the destination (0: no limit)'),
  destPrefix: string('', 'prefix that the keys have at the destination (the same as --prefix by default)'),
  noDestPrefix: bool(false, 'mirror keys without their prefix'),
  once: bool(false, 'end when all keys are copied, and print the number of changes'),
  checkpoint: string('', 'file with the revision that was reached, from which the next run goes on'),
  ...destinationFlags,
} as const;

interface Options {
  readonly destination: string;
  readonly flags: FlagValues<typeof flags>;
  readonly range: KeyRange;
  /** Where the keys are at the destination. */
  readonly targetRange: KeyRange;
  readonly rename: Rename;
}

interface Mirror extends Options {
  readonly source: Client;
  readonly target: Client;
  /** The limit of each call: without one, a call waits until its cluster can be reached again. */
  readonly bounds: () => CallBounds;
  readonly tally: Tally;
  readonly checkpoint: Checkpoint | undefined;
}

async function run(context: Context, options: Options): Promise<void> {
  const config = await destinationConfig(context.io, options.destination, options.flags);
  const target = await at('destination', context.connect(config, inDestinationFlags));
  const source = await at('source', context.client());
  const { rev, once } = options.flags;
  const bounds = (): CallBounds => (once ? context.freshBounds() : {});
  const tally = new Tally(context);
  try {
    const checkpoint = await openCheckpoint({ ...options, source, target, bounds });
    const mirror = { ...options, source, target, bounds, tally, checkpoint };
    if (rev > 1n) await repeatChanges(mirror, rev);
    const known = checkpoint?.read() ?? 0n;
    let reached = known > 0n && !once ? known : await copyKeys(mirror);
    checkpoint?.write(reached);
    if (once) return tally.finish();
    for (;;) {
      await repeatChanges(mirror, reached + 1n);
      reached = await copyKeys(mirror);
      checkpoint?.write(reached);
    }
  } finally {
    tally.stop();
  }
}

async function openCheckpoint(mirror: Omit<Mirror, 'tally' | 'checkpoint'>): Promise<Checkpoint | undefined> {
  const { checkpoint } = mirror.flags;
  if (checkpoint === '') return undefined;
  return (await import('./make-mirror/checkpoint.ts')).startCheckpoint(checkpoint, mirror);
}

/** Copies all keys. With a checkpoint the destination is the mirror's own, so that keys that are gone are deleted. */
const copyKeys = async (mirror: Mirror): Promise<bigint> =>
  mirror.checkpoint === undefined
    ? copyBase(mirror)
    : (await import('./make-mirror/align.ts')).align(mirror, putsAtOnce);

/** Maximum number of concurrent puts: enough to hide the network and disk latency of the destination. */
const putsAtOnce = 64;

/** Copies the current keys and returns the revision at which they were read. */
async function copyBase({ source, target, range, rename, bounds, tally }: Mirror): Promise<bigint> {
  const base = await readPages((request) => at('source', source.kv.range(request, bounds())), range);
  const total = Number(base.count);
  await forEachParallel(eachKey(base.pages), putsAtOnce, async ({ key, value }) => {
    await at('destination', target.kv.put({ key: rename(key), value }, bounds()));
    tally.copied(total);
  });
  tally.reached(base.revision, base.revision);
  return base.revision;
}

/**
 * Applies the source's changes to the destination in order, starting at a revision. Returns only if there is a
 * checkpoint, and the revision has been compacted.
 */
async function repeatChanges(mirror: Mirror, startRevision: bigint): Promise<void> {
  const { source, target, range, rename, tally, flags, checkpoint } = mirror;
  for await (const update of source.watch.watch({ key: range.key, rangeEnd: range.range_end, startRevision })) {
    if (update.canceled && update.compactRevision > 0n && checkpoint !== undefined) return;
    if (update.canceled) throw endOf(update);
    for (const ops of transactions(update.events, rename, flags.maxTxnOps)) {
      await at('destination', target.kv.txn({ success: ops }));
      tally.repeated(ops.length);
    }
    const reached = update.events.at(-1)?.kv?.mod_revision;
    if (reached === undefined) continue;
    checkpoint?.write(reached);
    tally.reached(reached, update.header?.revision ?? reached);
  }
  throw new Error('the watch of the source has ended');
}

const endOf = ({ error, cancelReason }: WatchUpdate): unknown =>
  error === undefined ? new Error(cancelReason) : failureAt('source', error);

export const command = defineCommand({
  usage: '[options] <destination>',
  flags,
  waits: ({ flags }) => !flags.once,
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
    checkDestinationFlags(flags, invocation.given);
    const destPrefix = flags.noDestPrefix ? '' : flags.destPrefix || flags.prefix;
    return {
      destination,
      flags,
      range: keyRange(flags.prefix, { prefix: true, fromKey: false }),
      targetRange: keyRange(destPrefix, { prefix: true, fromKey: false }),
      rename: replacePrefix(keyBytes(flags.prefix), keyBytes(destPrefix)),
    };
  },
  mutatesCluster: ({ destination }) => ({ endpoints: [destination] }),
  run,
});
