/**
 * Makes the disk fail under a busy server. Every acknowledged write must be there after the disk is repaired, and the
 * server must log why it exited.
 */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { beforeAll, describe, expect, it } from 'vitest';
import { Deadline } from '../../../src/base/index.ts';
import { kv } from '../../../src/protocol/wire/services/kv.ts';
import { maintenance } from '../../../src/protocol/wire/services/maintenance.ts';
import { OwnCluster } from '../../support/servers/own-cluster.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import type { Fault } from './faulty-files.ts';
import { type Revision, EventHistory, type Write } from './event-history.ts';
import { Watchers } from './watchers.ts';
import { Writers } from './writers.ts';
import { Random } from '../../support/random.ts';

const scratch = temporaryFolder('faulty-etcd-');
const faulty = join(scratch, 'etcd.cjs');
const command = [process.execPath, faulty] as const;

// The server is bundled once, because loading its source would cost each case several seconds of CPU time.
beforeAll(async () => {
  const entryPoints = [fileURLToPath(new URL('faulty-etcd.ts', import.meta.url))];
  await build({ entryPoints, outfile: faulty, bundle: true, platform: 'node', target: 'node26' });
});

const FLAGS = ['--snapshot-count=100', '--snapshot-catchup-entries=20'];
const WORKING_MS = 300;
const LIMIT_MS = 240_000;

const LOG = String.raw`\.wal$`;
const SNAP = String.raw`\.snap(\.tmp)?$`;
const DATABASE = '/db$';
const NO_ROOM = /write .*: no space left on device/;
const BROKEN = /(write|fsync|fdatasync) .*: input\/output error/;

interface Case {
  readonly name: string;
  readonly where: string;
  readonly what: Fault['what'];
  readonly cause: RegExp;
}

const cases: readonly Case[] = [
  { name: 'the log finds no room', where: LOG, what: 'ENOSPC', cause: NO_ROOM },
  { name: 'the log is torn for want of room', where: LOG, what: 'torn', cause: NO_ROOM },
  { name: 'the log cannot be written', where: LOG, what: 'EIO', cause: BROKEN },
  { name: 'the log cannot be made durable', where: LOG, what: 'fsync', cause: BROKEN },
  { name: 'a .snap file finds no room', where: SNAP, what: 'ENOSPC', cause: NO_ROOM },
  { name: 'a .snap file is torn', where: SNAP, what: 'torn', cause: NO_ROOM },
  { name: 'a .snap file cannot be made durable', where: SNAP, what: 'fsync', cause: BROKEN },
  { name: 'the database finds no room', where: DATABASE, what: 'ENOSPC', cause: NO_ROOM },
  { name: 'the database is torn', where: DATABASE, what: 'torn', cause: NO_ROOM },
  { name: 'the database cannot be written', where: DATABASE, what: 'EIO', cause: BROKEN },
  { name: 'the database cannot be made durable', where: DATABASE, what: 'fsync', cause: BROKEN },
];

/** Starts the first of `size` members on a disk with a fault that the test can switch on. */
async function onBadDisk(size: number, { where, what }: Pick<Fault, 'where' | 'what'>) {
  const cluster = await OwnCluster.plan({ size, flags: FLAGS });
  const bad = cluster.places[0]!;
  const armed = `${cluster.dataDir(bad)}.armed`;
  cluster.start(bad, { FAULT: JSON.stringify({ where, what, armed } satisfies Fault) }, command);
  for (const place of cluster.places.slice(1)) cluster.start(place);
  await cluster.ready();
  return { cluster, bad, arm: () => writeFileSync(armed, ''), disarm: () => rmSync(armed) };
}

interface Scene extends Awaited<ReturnType<typeof onBadDisk>> {
  readonly writers: Writers;
}

/**
 * Runs a failure on the first of `size` members while clients are writing, then restarts that member on a healthy disk.
 */
async function mended(
  size: number,
  fault: Pick<Fault, 'where' | 'what'>,
  happens: (scene: Scene) => Promise<void>,
): Promise<void> {
  const place = await onBadDisk(size, fault);
  const { cluster, bad } = place;
  const faults: string[] = [];
  const writers = new Writers(cluster, 4, 1, faults);
  const watchers = new Watchers(cluster, new Random(1));
  try {
    await happens({ ...place, writers });
    cluster.start(bad);
    await cluster.ready();
    await sleep(WORKING_MS);
    await writers.stop();
    await untilAgreed(cluster, watchers);
    expect(writers.acknowledged).toBeGreaterThan(0);
    expect([...faults, ...(await judge(cluster, writers.promised, watchers.histories))]).toEqual([]);
  } finally {
    await writers.stop();
    await watchers.stop();
    await cluster.end();
  }
}

/** Returns the problems found in the keys of one member. */
async function judge(
  cluster: OwnCluster,
  promised: ReadonlyMap<Revision, Write>,
  histories: readonly EventHistory[],
): Promise<string[]> {
  const [history = new EventHistory('nobody', 1n)] = histories;
  const faults = histories.flatMap((each) => [...each.faults, ...each.missing(promised), ...each.differences(history)]);
  for (const place of cluster.places) {
    const channel = cluster.channel(place);
    const { kvs } = await channel.unary(kv.range, { key: Buffer.of(0), range_end: Buffer.of(0) });
    const there = new Map(kvs.map(({ key, value }) => [Buffer.from(key).toString(), Buffer.from(value).toString()]));
    const expected = new Map([...history.outcome()].map(([key, { value }]) => [key, value]));
    expect(there).toEqual(expected);
    channel.close();
  }
  return faults;
}

async function untilAgreed(cluster: OwnCluster, watchers: Watchers): Promise<void> {
  const channels = cluster.places.map((place) => cluster.channel(place));
  const deadline = Deadline.after(30_000);
  for (;;) {
    const hashes = await Promise.all(
      channels.map(async (channel) => {
        const { header } = await channel.unary(kv.range, { key: Buffer.of(0) }, { deadline });
        const revision = header?.revision ?? 0n;
        const { hash } = await channel.unary(maintenance.hashKV, { revision }, { deadline });
        return `${revision} ${hash}`;
      }),
    );
    const [first = ''] = hashes;
    if (new Set(hashes).size === 1 && watchers.seenByAll >= BigInt(first.split(' ')[0] ?? '')) break;
    if (deadline.hasPassed) throw new Error(`no agreement: ${hashes.join(', ')}; watchers: ${watchers.seenByAll}`);
    await sleep(10);
  }
  for (const channel of channels) channel.close();
}

describe.concurrent.each(cases)('one member, when $name', ({ where, what, cause }) => {
  it(
    'a member exits with the cause when its disk fails, and has lost no acknowledged write once the disk is repaired',
    () =>
      mended(1, { where, what }, async ({ cluster, bad, arm }) => {
        await sleep(WORKING_MS);
        arm();
        const etcd = cluster.process(bad);
        expect(await etcd.ended).toEqual({ code: 1, signal: null });
        const told = etcd.log.split('\n').filter((line) => /"level":"(error|fatal)"/.test(line));
        expect(told.join('\n')).toMatch(cause);
        expect(etcd.log).not.toMatch(/^\s+at /m);
      }),
    LIMIT_MS,
  );
});

describe('a member whose writes are short', () => {
  it.each([LOG, SNAP, DATABASE])(
    'when the disk accepts only part of a write, the member writes the remaining bytes (%s)',
    (where) =>
      mended(1, { where, what: 'short' }, async ({ cluster, bad, arm, disarm }) => {
        arm();
        await sleep(2 * WORKING_MS);
        expect(cluster.process(bad).hasEnded).toBe(false);
        // A kill between the two halves of a write would leave half a record, which no real disk does to a killed process.
        disarm();
        await sleep(WORKING_MS);
        await cluster.kill(bad);
      }),
    LIMIT_MS,
  );
});

describe('one of three members, when its log cannot be made durable', () => {
  it(
    "when one member's fsync fails, the other two keep serving, and the member catches up after the disk is repaired",
    () =>
      mended(3, { where: LOG, what: 'fsync' }, async ({ cluster, bad, arm, writers }) => {
        await sleep(WORKING_MS);
        arm();
        expect((await cluster.process(bad).ended).code).toBe(1);
        const before = writers.acknowledged;
        while (writers.acknowledged < before + 50) await sleep(10);
      }),
    LIMIT_MS,
  );
});
