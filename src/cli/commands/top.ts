import { defineCommand, type Invocation } from '../command.ts';
import type { Context } from '../context.ts';
import { badArgs } from '../errors.ts';
import { type FlagValues, string, uint } from '../flags/index.ts';
import { keyBytes, prefixKeys } from './ranges.ts';
import { LargestKeys, type Rank } from './usage/largest.ts';
import { connectToFollower, sumKeys } from './usage/live-keys.ts';

const ranks = ['size', 'versions'] as const;

const flags = {
  by: string('size', 'what to rank keys by: size, or versions (changes since the key was created)', { values: ranks }),
  limit: uint(10, 'number of keys to show'),
} as const;

interface Options {
  readonly prefix: Uint8Array;
  readonly by: Rank;
  readonly limit: number;
}

function options({ by, limit }: FlagValues<typeof flags>, { args }: Invocation): Options {
  const [prefix = ''] = args;
  if (args.length > 1) throw badArgs('top takes one prefix as argument, or none');
  const rank = ranks.find((name) => name === by);
  if (rank === undefined) throw badArgs(`unknown --by "${by}": there are ${ranks.join(', ')}`);
  if (limit === 0) throw badArgs('--limit has to be 1 or more');
  return { prefix: keyBytes(prefix), by: rank, limit };
}

async function run(context: Context, { prefix, by, limit }: Options): Promise<void> {
  const client = await connectToFollower(context);
  // The number of versions is sent without the values.
  const reading = { range: prefixKeys(prefix), keysOnly: by === 'versions' };
  const largest = await sumKeys(context, client, reading, () => new LargestKeys(by, limit));
  context.print.usage({ of: 'key', rows: largest.rows() });
}

export const command = defineCommand({
  usage: '[options] [prefix]',
  mutatesCluster: false,
  long: `Show the keys under a prefix that are largest, or were changed most often. The keys are read from a follower in small
pages, all at one revision.`,
  flags,
  prints: () => ['usage'],
  options,
  run,
});
