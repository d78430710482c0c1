import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Store, StoreHash } from '../../../../src/server/mvcc/index.ts';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import {
  hashOf,
  del,
  FakeLeases,
  opDel,
  openWorld,
  opPut,
  put,
  txn,
  type World,
} from '../../../support/mvcc/harness.ts';
import { skipped } from '../../../support/skipped.ts';

const TIMEOUT_MS = 180_000;
const ROUNDS = 6;
const LEASE = 0x7fff_ffff_ffff_fff0n;

interface HashAnswer {
  readonly header: { readonly revision: string };
  readonly hash?: number;
  readonly compact_revision?: string;
  readonly hash_revision?: string;
}

/** Encodes text in which each character represents one byte. */
const base64 = (text: string): string => Buffer.from(text, 'latin1').toString('base64');

type Hash = Omit<StoreHash, 'hashRevision'> & { readonly hashRevision: bigint | undefined };

/** One request, in the forms for etcd and for our store. */
interface Request {
  readonly path: string;
  readonly body: object;
  run(store: Store): void;
}

const KEYS = ['a', 'b', 'c', 'd/1', 'd/2', 'd/3', '\xc3\xa9', 'long'.repeat(60)];
const VALUES = ['', 'x', '\u0001\u0002', 'v'.repeat(127), 'v'.repeat(128), 'w'.repeat(20_000)];

const asPut = (key: string, value: string, lease = 0n): Request => ({
  path: 'kv/put',
  body: { key: base64(key), value: base64(value), ...(lease === 0n ? {} : { lease: String(lease) }) },
  run: (store) => store.put(put(key, value, { lease })),
});
const asDelete = (key: string, end = ''): Request => ({
  path: 'kv/deleterange',
  body: { key: base64(key), range_end: base64(end) },
  run: (store) => store.deleteRange(del(key, end)),
});
const asTxn = (puts: readonly string[], doomed: string): Request => ({
  path: 'kv/txn',
  body: {
    success: [
      ...puts.map((key) => ({ request_put: { key: base64(key), value: base64('in txn') } })),
      { request_delete_range: { key: base64(doomed) } },
    ],
  },
  run: (store) => store.txn(txn([...puts.map((key) => opPut(key, 'in txn')), opDel(doomed)])),
});
const asCompaction = (revision: bigint): Request => ({
  path: 'kv/compaction',
  body: { revision: String(revision), physical: true },
  run: (store) => void store.compact(revision),
});

/** Generates pseudo-random requests from a fixed seed. */
function* requests(seed: number, count: number): Generator<Request> {
  let state = seed;
  const next = (below: number): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * below);
  };
  const pick = <T>(of: readonly T[]): T => of[next(of.length)]!;
  for (let i = 0; i < count; i++) {
    const kind = next(10);
    if (kind < 6) yield asPut(pick(KEYS), pick(VALUES), kind === 0 ? LEASE : 0n);
    else if (kind < 8) yield asDelete(pick(KEYS));
    else if (kind < 9) yield asDelete('d/', 'd0');
    else yield asTxn([KEYS[0]!, KEYS[3]!], KEYS[1]!);
  }
}

describeEtcd('hashes of the history beside etcd', (release) => {
  if (release.series === '3.4') {
    skipped('our hashes equal the hashes of etcd', 'the gateway serves HashKV only from 3.5 on');
    return;
  }
  let cluster: EtcdCluster;
  let world: World;

  beforeAll(async () => {
    cluster = await startCluster({ release });
    await cluster.gateway.call('lease/grant', { ID: String(LEASE), TTL: 3600 });
    const leases = new FakeLeases();
    leases.grant(LEASE);
    world = openWorld({}, undefined, leases);
  }, TIMEOUT_MS);

  afterAll(() => cluster.stop());

  async function apply(request: Request): Promise<void> {
    await cluster.gateway.call(request.path, request.body);
    request.run(world.store);
    world.clock.advance(1000);
  }

  const theirs = async (revision: bigint): Promise<Hash> => {
    const answer = await cluster.gateway.call<HashAnswer>('maintenance/hashkv', { revision: String(revision) });
    return {
      hash: answer.hash ?? 0,
      revision: BigInt(answer.header.revision),
      compactRevision: BigInt(answer.compact_revision ?? 0),
      hashRevision: answer.hash_revision === undefined ? undefined : BigInt(answer.hash_revision),
    };
  };

  const ours = (store: Store, revision: bigint, withRevision: boolean): Hash => {
    const hash = hashOf(store, revision);
    // Older servers do not report the revision of the hash.
    return withRevision ? hash : { ...hash, hashRevision: undefined };
  };

  /** Compares the hashes at every revision that both stores still serve. */
  async function compareAll(store: Store): Promise<number> {
    const saysRevision = (await theirs(0n)).hashRevision !== undefined;
    expect(ours(store, 0n, saysRevision)).toEqual(await theirs(0n));
    let compared = 0;
    const from = store.compactRevision < 1n ? 1n : store.compactRevision;
    for (let revision = from; revision <= store.revision; revision++, compared++) {
      expect(ours(store, revision, saysRevision), `at ${revision}`).toEqual(await theirs(revision));
    }
    return compared;
  }

  it(
    '[inv 20] our store computes the same hash as etcd at every revision, after every compaction',
    async () => {
      expect(await compareAll(world.store)).toBe(1);
      for (let round = 1; round <= ROUNDS; round++) {
        for (const request of requests(round, 25)) await apply(request);
        expect(await compareAll(world.store)).toBeGreaterThan(5);
        // Alternate between compacting in the middle of the history, at a deletion, and at the latest revision.
        if (round % 3 === 2) await apply(asDelete(KEYS[0]!));
        const { revision } = world.store;
        await apply(asCompaction(round % 3 === 1 ? revision - 7n : revision));
        await compareAll(world.store);
      }
      await apply(asDelete('\0', '\0'));
      await compareAll(world.store);
      await apply(asCompaction(world.store.revision));
      await compareAll(world.store);
      expect(world.store.keyCount).toBe(0);
    },
    TIMEOUT_MS,
  );

  it(
    '[inv 20] our store computes the same hash as etcd after it is reopened from its stored data',
    async () => {
      for (const request of requests(99, 20)) await apply(request);
      await apply(asCompaction(world.store.revision - 5n));
      const leases = new FakeLeases();
      leases.grant(LEASE);
      const reopened = openWorld({}, world.disk.copy(), leases);
      // A restart discards the hash that was computed during the compaction, in etcd too.
      for (let revision = reopened.store.compactRevision + 1n; revision <= reopened.store.revision; revision++) {
        expect(hashOf(reopened.store, revision).hash).toBe(hashOf(world.store, revision).hash);
      }
    },
    TIMEOUT_MS,
  );
});
