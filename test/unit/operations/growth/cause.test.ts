/** Tests how the cause of a large database is estimated, and which outlook `alarm resolve` derives from it. */
import { expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { parseMetrics } from '../../../../src/client/inspect/index.ts';
import { findOutlook } from '../../../../src/operations/alarms/outlook.ts';
import type { MetricsDependencies } from '../../../../src/operations/cluster/index.ts';
import { explainGrowth } from '../../../../src/operations/growth/index.ts';
import { StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { withText } from '../../../support/advice.ts';
import { fakeClient, stream } from '../../../support/fakes/fake-client.ts';
import { up } from '../doctor/facts.ts';

/** A database of 1 MB at revision 500. Each of the latest revisions is one write. */
interface Database {
  readonly compacted?: bigint;
  readonly write?: (revision: number) => readonly [key: string, bytes: number, version: bigint];
  readonly keys?: readonly [count: number, bytes: number];
  readonly isKubernetes?: boolean;
  readonly localRetention?: string;
  readonly flags?: readonly string[];
  readonly metrics?: string;
  readonly fileBytes?: bigint;
  readonly usedBytes?: bigint;
}

function memberWith(database: Database) {
  const { compacted = 0n, write = () => ['a', 2000, 2n], keys: [count, bytes] = [1, 2000], metrics = '' } = database;
  const client = fakeClient({
    kv: {
      range: ({ revision = 0n, limit = 0n }) => {
        if (revision > 0n && revision < compacted)
          return new ClientError('rpc', 'etcdserver: mvcc: required revision has been compacted', {
            code: StatusCode.OutOfRange,
          });
        if (limit === 0n) return { count: database.isKubernetes ? 1n : 0n };
        const kvs = Array.from({ length: Math.min(count, Number(limit)) }, () => ({ value: Buffer.alloc(bytes) }));
        return { count: BigInt(count), kvs };
      },
    },
    watch: {
      watch: ({ startRevision = 0n }) => {
        const events = Array.from({ length: 501 - Number(startRevision) }, (_, at) => {
          const revision = Number(startRevision) + at;
          const [key, size, version] = write(revision);
          return { kv: { key: Buffer.from(key), value: Buffer.alloc(size), version, mod_revision: BigInt(revision) } };
        });
        return stream([{ events }]);
      },
    },
  });
  const samples = parseMetrics(metrics);
  const deps = {
    access: { requestTimeoutMs: 60_000, freshBounds: () => ({}) },
    inspector: {
      metricsUrls: [],
      localRetention: database.localRetention,
      likelyMetricsUrls: async () => ({ declared: [], usual: [] }),
      metrics: async () => samples,
      page: async () => ({ status: 200, text: JSON.stringify({ cmdline: ['etcd', ...(database.flags ?? [])] }) }),
    },
  } as unknown as MetricsDependencies;
  const { usedBytes = 1_000_000n, fileBytes = usedBytes } = database;
  const state = { ...up(1, { dbSize: fileBytes, dbSizeInUse: usedBytes }), client };
  return {
    growth: (sparesWrites?: boolean) => explainGrowth(deps, state, samples, new Date(), sparesWrites),
    outlook: () => findOutlook(deps, [state]),
  };
}

const retention = ['--auto-compaction-retention=1h'];
const newKeys: Database = { write: (revision) => [`/jobs/${revision}`, 2000, 1n], keys: [500, 2000] };
const smallWrites: Database['write'] = () => ['a', 1, 2n];

it.each<[string, Database, string]>([
  ['rewrites of one key are history', {}, 'history'],
  ['new keys are not history', newKeys, 'keys'],
  [
    'keys that are created and deleted are history',
    { flags: retention, write: (at) => [`${at >> 1}`, at % 2 ? 0 : 4000, at % 2 ? 0n : 1n] },
    'history',
  ],
  ['a long history of few keys is found although the latest writes are small', { write: smallWrites }, 'history'],
  ['large keys are not taken for the history of a small key', { write: smallWrites, keys: [10, 90_000] }, 'keys'],
  [
    'the frequent small writes of Kubernetes are not taken for its size',
    { write: smallWrites, keys: [220, 10], isKubernetes: true },
    'keys',
  ],
  [
    'the pages that a compaction has just freed are not taken for keys',
    { compacted: 500n, keys: [220, 10] },
    'freed-pages',
  ],
])('%s', async (_title, database, holds) => {
  expect(await memberWith(database).growth()).toMatchObject({ holds });
});

const compactions = (runs: number, hours: number): string =>
  `etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count ${runs}
process_start_time_seconds ${Date.now() / 1000 - hours * 3600}`;

it.each<[string, Database, boolean]>([
  ['with a retention', { flags: retention }, true],
  ['with a retention as a separate word', { flags: ['--auto-compaction-retention', '10'] }, true],
  ['with a retention of 0', { flags: ['--auto-compaction-retention=0', '--name=m1'] }, false],
  ["with a retention in this node's variables", { localRetention: '1h' }, true],
  ["with a retention of 0 in this node's variables", { localRetention: '0' }, false],
  ['that ran every hour', { metrics: compactions(24, 24) }, true],
  ['that ran three times in a week', { metrics: compactions(3, 168) }, false],
  ['in a new Kubernetes cluster', { isKubernetes: true, metrics: compactions(0, 0.1) }, true],
  [
    'in a Kubernetes cluster that has not compacted for an hour',
    { isKubernetes: true, metrics: compactions(0, 1) },
    false,
  ],
])('compaction %s is correctly classified as automatic or manual', async (_title, database, isAutomatic) => {
  expect((await memberWith(database).growth()).compaction).toMatchObject({ isAutomatic });
});

it.each([0n, 2n, 137n, 500n])(
  'the compacted revision %s is found without the metric that etcd 3.3 lacks',
  async (compacted) => {
    expect((await memberWith({ compacted }).growth()).compaction.revision).toBe(compacted);
  },
);

it.each<[NonNullable<Database['write']>, string | undefined]>([
  [(at) => [at % 10 === 0 ? '/a/big' : `/b/${at}`, at % 10 === 0 ? 9000 : 1, 2n], '/a/big'],
  [(at) => [`/a/b/${at % 3}/c`, 100, 2n], '/a/b/'],
  [(at) => [`/${at % 3}/c`, 100, 2n], undefined],
])(
  'the busiest prefix is the longest key or prefix that gets more than half of the written bytes (%#)',
  async (write, expected) => {
    const { busiest } = await memberWith({ write }).growth();
    expect(busiest && Buffer.from(busiest).toString()).toBe(expected);
  },
);

it.each<[string, Database]>([
  ['no-auto-compaction', {}],
  ['runaway-writer', { flags: retention }],
  ['keys-fill-quota', newKeys],
  ['space-reclaimable', { flags: retention, fileBytes: 3_000_000n }],
])('alarm resolve reports %s as the cause of the full database', async (code, database) => {
  expect(await memberWith(database).outlook()).toMatchObject({ code });
});

it.each<[string, Database, RegExp]>([
  ["etcd's retention", { flags: retention }, /, or shorten --auto-compaction-retention; `etcdctl top /],
  [
    'the API server',
    { isKubernetes: true, metrics: compactions(12, 1) },
    /, or shorten the API server's --etcd-compaction-interval/,
  ],
  ['an unknown program', { metrics: compactions(12, 1) }, /, or compact more often/],
  [
    'nothing, although Kubernetes should',
    { isKubernetes: true, metrics: compactions(0, 1) },
    /--etcd-compaction-interval is not 0/,
  ],
])('if the history is compacted by %s, the fix names a setting that applies', async (_title, database, fix) => {
  expect(withText((await memberWith(database).outlook())?.fix)).toMatch(fix);
});

it('one small write since the last compaction names no busiest key, but one large write does', async () => {
  const busiestAfter = async (bytes: number) =>
    (await memberWith({ compacted: 499n, write: () => ['x', bytes, 2n] }).growth()).busiest;
  expect(await busiestAfter(1)).toBeUndefined();
  expect(await busiestAfter(500_000)).toEqual(Buffer.from('x'));
});

it('in a large database, the sample of writes meets a burst behind small writes with at most 15 revisions', async () => {
  const sampled = new Set<number>();
  const write: Database['write'] = (revision) => (
    sampled.add(revision), revision > 470 ? ['a', 1, 2n] : ['burst', 1_000_000, 2n]
  );
  const { busiest } = await memberWith({ write, usedBytes: 30_000_000n }).growth();
  expect(Buffer.from(busiest!).toString()).toBe('burst');
  expect(Math.min(...sampled)).toBeGreaterThan(470 - 15);
});

it('a store with very many keys is judged by its counters alone if writes are to be spared', async () => {
  const member = memberWith({ metrics: 'etcd_debugging_mvcc_keys_total 50001' });
  expect(await member.growth(false)).toMatchObject({ holds: 'history', busiest: Buffer.from('a') });
  expect(await member.growth(true)).toMatchObject({ holds: 'keys', keys: 50_001, busiest: undefined });
});
