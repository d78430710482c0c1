import type { Client } from '../../client/index.ts';
import { defineCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { badArgs, badFeature, CliError } from '../errors.ts';
import { ExitCode } from '../exit-codes.ts';
import { bool, int64 } from '../flags/index.ts';
import { progressBar } from '../progress.ts';
import type { KeyValue } from '../../wire/index.ts';
import { keyBytes, type KeyRange, prefixKeys } from './ranges.ts';
import { valueFlags, type ValueOptions, valueOptions } from './values/flags.ts';

interface Options {
  readonly range: KeyRange;
  /** 0 means the latest. */
  readonly revision: bigint;
  readonly values: ValueOptions;
}

/** Formats a key as a line. */
type Line = (kv: KeyValue, ttl: bigint | undefined) => string;

async function run(context: Context, options: Options): Promise<void> {
  const { format } = context.settings;
  if (format !== 'simple' && format !== 'json') throw badFeature(`${format} not supported as output format`);
  const { connectToFollower } = await import('./usage/live-keys.ts');
  const { isCompacted } = await import('../../client/pages.ts');
  try {
    await write(context, await connectToFollower(context), options);
  } catch (error) {
    if (!isCompacted(error)) throw error;
    throw new CliError(ExitCode.Error, 'the revision to export has been compacted', {
      details: ['hint: run it again, without --rev or with a later one; what was written is incomplete'],
      cause: error,
    });
  }
}

async function write(context: Context, client: Client, { range, revision, values }: Options): Promise<void> {
  const { io } = context;
  const { readPages } = await import('../../client/pages.ts');
  const { endLine, headerLine } = await import('./export/format.ts');
  const isDecoded = values.form === 'decoded';
  const linesOf = await formatter(isDecoded ? values : undefined);
  const read = await readPages((page) => client.kv.range(page, context.freshBounds()), { ...range, revision });
  const ttlOf = leaseTtls(context, client, revision > 0n);
  const bar = progressBar(io, 'keys');
  let done = 0;
  try {
    io.stdout.write(
      headerLine({ clusterId: read.header?.cluster_id ?? 0n, revision: read.revision, keys: read.count, isDecoded }),
    );
    for await (const kvs of read.pages) {
      const line = await linesOf(kvs);
      const lines: string[] = [];
      for (const kv of kvs) lines.push(line(kv, await ttlOf(kv.lease)));
      io.stdout.write(lines.join(''));
      done += kvs.length;
      bar.update(done, Number(read.count));
    }
    io.stdout.write(endLine(BigInt(done)));
  } finally {
    bar.clear();
  }
}

/**
 * Returns what makes the lines of a page.
 * @param decoding undefined for values as they are stored
 */
async function formatter(decoding: ValueOptions | undefined): Promise<(kvs: readonly KeyValue[]) => Promise<Line>> {
  if (decoding !== undefined) return (await import('./export/decoded.ts')).decodedLines(decoding);
  const { entryLine } = await import('./export/format.ts');
  return async () =>
    ({ key, value }, ttl) =>
      entryLine({ key, value, ttl });
}

/**
 * Returns a function that reads the time to live of a lease, in seconds. A lease that ended during the export gets one
 * second, so that its key is not kept for ever. Of an old revision, such keys are what is to be brought back: they have
 * no lease.
 */
function leaseTtls(context: Context, { lease }: Client, isPast: boolean): (id: bigint) => Promise<bigint | undefined> {
  const known = new Map<bigint, Promise<bigint | undefined>>();
  const read = async (ID: bigint): Promise<bigint | undefined> => {
    const { TTL, grantedTTL } = await lease.leaseTimeToLive({ ID }, context.freshBounds());
    if (TTL > 0n) return grantedTTL;
    return isPast ? undefined : 1n;
  };
  return async (id) => {
    if (id === 0n) return undefined;
    const ttl = known.get(id) ?? read(id);
    known.set(id, ttl);
    return ttl;
  };
}

export const command = defineCommand({
  usage: '[options] [prefix]',
  mutatesCluster: false,
  long: `Write the keys below a prefix, or all, to stdout as JSON Lines, all of one revision. import reads them.
Keys with a lease have its time to live. With --decode, the file is for reading only.`,
  flags: {
    rev: int64(0n, 'read the keys as of this revision'),
    ...valueFlags,
    decode: bool(false, 'write values decoded: Kubernetes objects, JSON and text'),
  },
  options: ({ rev, ...flags }, { args, given }): Options => {
    const [prefix = '', ...more] = args;
    if (more.length > 0) throw badArgs('export takes one prefix as argument, or none');
    return { range: prefixKeys(keyBytes(prefix)), revision: rev > 0n ? rev : 0n, values: valueOptions(flags, given) };
  },
  run,
});
