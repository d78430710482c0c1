/** Checks that finished calls, watches, leases and locks free their memory. */
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { connect, type Etcd } from '../../../src/library/index.ts';
import { byDepth, DEPTH } from '../../support/depth.ts';
import { OwnCluster } from '../../support/servers/own-cluster.ts';

const ROUNDS = byDepth({ full: 400, soak: 10_000 });
const WORKERS = 50;
const MAX_BYTES_PER_ROUND = 50;
/** A leak shows in every batch of rounds. Caches and tables grow only in some batches, mostly in the first. */
const MAX_BATCHES = 20;
const FLAT_BATCHES = 2;

setFlagsFromString('--expose-gc');
// Code that V8 compiles or discards later would change the heap by more than the limit allows.
for (const flag of ['turbofan', 'maglev', 'sparkplug', 'flush-bytecode', 'lazy-feedback-allocation'])
  setFlagsFromString(`--no-${flag}`);
const collectGarbage: () => void = runInNewContext('gc');

let cluster: OwnCluster;
let etcd: Etcd;
/** This signal outlives all rounds, like the shutdown signal of a service. */
const { signal } = new AbortController();

beforeAll(async () => {
  cluster = await OwnCluster.started({ size: 1 });
  etcd = await connect({ endpoints: cluster.endpoints, timeoutMs: 60_000 });
  await etcd.put('ready', 'yes');
  await etcd.lock('taken', { ttlSeconds: 3600 });
});
afterAll(async () => {
  await etcd.close();
  await cluster.end();
});

async function aborting(use: (own: AbortSignal) => Promise<unknown>): Promise<void> {
  const stop = new AbortController();
  await use(stop.signal);
  stop.abort();
}

const WAYS: Record<string, (name: string) => Promise<unknown>> = {
  'watch, return() before the first read': async () => (await etcd.watch('ready', { signal })).return!(),
  'watch, return() during a read': async () => {
    const changes = await etcd.watch('ready', { signal });
    return Promise.all([changes.next(), changes.return!()]);
  },
  'watch, break within initial': async () => {
    for await (const _ of await etcd.watch('ready', { initial: true, progress: true, signal })) break;
  },
  'watch, signal': () => aborting((own) => etcd.watch('ready', { signal: own })),
  'observe, break': async () => {
    for await (const _ of etcd.observe('taken', { signal })) break;
  },
  'live map, close': async () => (await etcd.liveMap('ready', { signal })).close(),
  'live map, signal': () => aborting((own) => etcd.liveMap('ready', { signal: own })),
  'lease, revoke': async () => (await etcd.lease(60, { signal })).revoke(),
  'lease, stopRenewing': async () => (await etcd.lease(60)).stopRenewing(),
  'registration, close': async (name) => (await etcd.register(name, '', { signal })).close(),
  'lock, release': (name) => etcd.withLock(name, async () => undefined, { signal }),
  'lock, not taken': () => etcd.tryLock('taken', { signal }),
  'lock, timeout': () => etcd.lock('taken', { signal, timeoutMs: 100 }).catch(() => undefined),
  'election, lost and won again': async (name) => {
    let terms = 0;
    await etcd.lead(name, async ({ key, proclaim }) => terms++ > 0 || etcd.delete(key).then(() => proclaim('')), {
      signal,
    });
  },
};

async function heapAfter(rounds: number, way: (name: string) => Promise<unknown>): Promise<number> {
  const work = async (name: string) => {
    for (let round = 0; round < rounds / WORKERS; round++) await way(name);
  };
  await Promise.all(Array.from({ length: WORKERS }, (_, worker) => work(`worker-${worker}`)));
  // A cancelled call cleans up in the background.
  await vi.waitFor(async () => expect(await etcd.count({ prefix: 'taken/' })).toBe(1n), { timeout: 60_000 });
  for (let turn = 0; turn < 2; turn++) {
    await etcd.get('ready');
    await sleep(20);
    collectGarbage();
  }
  return process.memoryUsage().heapUsed;
}

it.each(Object.entries(WAYS))(
  `the client's heap grows by less than ${MAX_BYTES_PER_ROUND} bytes per round: %s`,
  { timeout: 600_000 },
  async (name, way) => {
    const bytesPerRound: number[] = [];
    const flat = (): number[] => bytesPerRound.filter((bytes) => bytes < MAX_BYTES_PER_ROUND);
    let before = await heapAfter(2 * WORKERS, way);
    while (flat().length < FLAT_BATCHES && bytesPerRound.length < MAX_BATCHES) {
      const after = await heapAfter(ROUNDS, way);
      bytesPerRound.push(Math.round((after - before) / ROUNDS));
      before = after;
    }
    const figures = `${name}: ${bytesPerRound.join(', ')} bytes a round`;
    if (DEPTH === 'soak') process.stdout.write(`${figures}\n`);
    expect(flat(), figures).toHaveLength(FLAT_BATCHES);
  },
);
