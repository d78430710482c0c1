import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { type Cluster, type ClusterOptions, startCluster } from 'etcdctl';
import { connect } from 'etcdctl/client';
import { accessTo, type Cases, withCluster, withFolder } from './case.ts';

const KEYS = { key: 'value' };

const assertKeys = (options: ClusterOptions, keys: object = KEYS): Promise<void> =>
  withCluster(options, async (cluster) => assert.deepEqual(await cluster.dump(), keys));

const assertServesClients = (options: ClusterOptions): Promise<void> =>
  withCluster(options, async (cluster) => {
    await using etcd = await connect(accessTo(cluster));
    await etcd.put('key', 'value');
    assert.equal(await cluster.client().get('key').string(), 'value');
  });

const assertNames = (options: ClusterOptions, names: string): Promise<void> =>
  withCluster(options, async ({ members }) => assert.equal(members.map(({ name }) => name).join(), names));

const hasLogged = (cluster: Cluster, text: string): boolean =>
  cluster.recentLog().some(({ message }) => message === text);

/** Returns the virtual time from the death of the leader to the election of the next leader. */
const failoverMs = (options: ClusterOptions): Promise<number> =>
  withCluster({ size: 3, clock: 'virtual', listen: false, seed: 1, ...options }, async (cluster) => {
    await cluster.leader!.kill();
    let elapsedMs = 0;
    for (; cluster.leader === undefined; elapsedMs += 50) await cluster.clock.advance(50);
    return elapsedMs;
  });

/** The type makes `npm run check` fail until a new option has its entry. */
export const OPTION_CASES: Record<keyof ClusterOptions, Cases> = {
  size: { 'sets the number of members': () => assertNames({ size: 3 }, 'm1,m2,m3') },
  names: { 'names the members': () => assertNames({ names: ['a', 'b'] }, 'a,b') },
  storage: {
    'keeps the keys on disk over a restart': () =>
      withCluster({ storage: 'disk', data: KEYS }, async (cluster) => {
        await cluster.member('m1').restart();
        await cluster.waitForLeader();
        assert.deepEqual(await cluster.dump(), KEYS);
      }),
  },
  dataDir: {
    'keeps the keys for the next cluster': () =>
      withFolder(async (dataDir) => {
        await assertKeys({ storage: 'disk', dataDir, data: KEYS });
        await assertKeys({ storage: 'disk', dataDir });
      }),
  },
  tls: {
    'generates certificates': () => assertServesClients({ tls: true }),
    'takes certificates as a path, as bytes and as text': () =>
      assertServesClients({
        tls: { ca: 'ca.pem', cert: readFileSync('cert.pem'), key: readFileSync('key.pem', 'utf8') },
      }),
    'names a missing file': () =>
      assert.rejects(
        startCluster({ tls: { ca: 'missing', cert: 'missing', key: 'missing' } }),
        /^StartError: .*missing/,
      ),
  },
  data: {
    // Each format loads its own package late.
    ...Object.fromEntries(
      readdirSync('.')
        .filter((name) => name.startsWith('keys.'))
        .map((data) => [`reads ${data}`, () => assertKeys({ data })]),
    ),
    'takes a snapshot that Node.js has read': () => assertKeys({ data: readFileSync('keys.db') }),
    'takes a value that Node.js has encoded': () => assertKeys({ data: { key: new TextEncoder().encode('value') } }),
    'names a missing file': () => assert.rejects(startCluster({ data: 'missing' }), /^StartError: data: ENOENT/),
  },
  flatten: { 'makes a key of each leaf': () => assertKeys({ data: { a: { b: 1 } }, flatten: true }, { '/a/b': '1' }) },
  fromPrefix: { 'selects keys': () => assertKeys({ data: { a: '1', b: '2' }, fromPrefix: 'a' }, { a: '1' }) },
  toPrefix: { 'renames keys': () => assertKeys({ data: { a: '1' }, toPrefix: '/app/' }, { '/app/a': '1' }) },
  auth: {
    'admits root': () => assertServesClients({ auth: true }),
    'refuses a wrong password': () =>
      withCluster({ auth: { rootPassword: 'right' } }, (cluster) =>
        assert.rejects(connect({ ...accessTo(cluster), user: { name: 'root', password: 'wrong' } }), {
          reason: 'denied',
        }),
      ),
  },
  listen: {
    'can leave out the listener': () =>
      withCluster({ listen: false, data: KEYS }, async (cluster) => {
        assert.deepEqual(cluster.endpoints, []);
        assert.equal(await cluster.client().get('key').string(), 'value');
      }),
    'reports a port that is in use': () =>
      withCluster({ listen: { host: '127.0.0.1' } }, ({ endpoints }) =>
        assert.rejects(
          startCluster({ listen: { port: Number(new URL(endpoints[0]!).port) } }),
          /^StartError: .*in use/,
        ),
      ),
  },
  clock: {
    'lets a lease expire in virtual time': () =>
      withCluster({ clock: 'virtual' }, async (cluster, etcd) => {
        await etcd.put('key', 'value', { ttlSeconds: 10 });
        await cluster.clock.advance(15_000);
        assert.deepEqual(await cluster.dump(), {});
      }),
  },
  seed: {
    'repeats an election': async () => assert.equal(await failoverMs({ seed: 7 }), await failoverMs({ seed: 7 })),
  },
  emulatedVersion: {
    'sets the reported version': () =>
      withCluster({ emulatedVersion: '3.5' }, async (_, etcd) =>
        assert.match((await etcd.rpc.maintenance.status({})).version, /^3\.5\./),
      ),
  },
  log: {
    "receives the members' events": async () => {
      const levels: string[] = [];
      await withCluster({ log: ({ level }) => levels.push(level) }, async () => assert.ok(levels.includes('info')));
    },
  },
  startTimeoutMs: {
    'ends a slow start': () =>
      assert.rejects(
        startCluster({ startTimeoutMs: 1, size: 3, storage: 'disk', auth: true, bcryptCost: 10 }),
        /^StartError: .*\b1 ?ms/,
      ),
  },
  heartbeatMs: {
    'allows a quick election': async () =>
      assert.ok((await failoverMs({ heartbeatMs: 10, electionTimeoutMs: 50 })) < 500),
  },
  electionTimeoutMs: {
    'delays an election': async () => assert.ok((await failoverMs({ electionTimeoutMs: 5000 })) > 4000),
  },
  snapshotCount: {
    'makes a member take a snapshot': () =>
      withCluster({ storage: 'disk', snapshotCount: 5 }, async (cluster, etcd) => {
        for (let count = 0; count < 10; count++) await etcd.put('key', 'value');
        assert.ok(hasLogged(cluster, 'triggering snapshot'));
      }),
  },
  snapshotCatchUpEntries: {
    'makes a new member catch up from a snapshot': () =>
      withCluster({ storage: 'disk', snapshotCount: 5, snapshotCatchUpEntries: 1 }, async (cluster, etcd) => {
        for (let count = 0; count < 20; count++) await etcd.put('key', 'value');
        await cluster.promote(await cluster.addLearner());
        assert.ok(hasLogged(cluster, 'receiving database snapshot'));
      }),
  },
  quotaBytes: {
    'limits the database': () =>
      withCluster({ quotaBytes: 100_000 }, (_, etcd) =>
        assert.rejects(etcd.put('key', 'x'.repeat(200_000)), { reason: 'full' }),
      ),
  },
  maxRequestBytes: {
    'limits a request': () =>
      withCluster({ maxRequestBytes: 1000 }, (_, etcd) =>
        assert.rejects(etcd.put('key', 'x'.repeat(2000)), /too large/),
      ),
  },
  maxTxnOps: {
    'limits a transaction': () =>
      withCluster({ maxTxnOps: 1 }, (_, etcd) =>
        assert.rejects(etcd.transaction({ do: ['a', 'b'].map((put) => ({ put, value: '' })) }), /too many operations/),
      ),
  },
  authToken: {
    'signs and verifies JWTs': () =>
      assertServesClients({ auth: true, authToken: 'jwt,priv-key=package.json,sign-method=HS256' }),
  },
  bcryptCost: {
    'sets the cost of the stored hash': () =>
      withCluster({ auth: true, bcryptCost: 5 }, async (cluster) =>
        assert.match(Buffer.from(await cluster.snapshot()).toString(), /\$2.\$05\$/),
      ),
  },
  watchProgressIntervalMs: {
    'makes an idle watch report its progress': () =>
      withCluster({ watchProgressIntervalMs: 100 }, async (_, etcd) => {
        const changes = await etcd.watch('key', { progress: true });
        assert.equal((await changes.next()).value.type, 'progress');
      }),
  },
  watchQueueResponses: {
    'loses no event with a short queue': () =>
      withCluster({ watchQueueResponses: 1 }, async (_, etcd) => {
        const map = await etcd.liveMap({ prefix: '' });
        const revisions = await Promise.all(Array.from({ length: 20 }, (_, index) => etcd.put(String(index), '')));
        for (const revision of revisions) await map.waitForRevision(revision);
        assert.equal(map.size, 20);
      }),
  },
};
