/** Real etcd fills its quota, `etcdutl compact` frees the space, and the same etcd must then start on the result. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { lockFile } from '../../../../src/base/files/file-lock.ts';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import { compact } from '../../../../src/offline/rescue/index.ts';
import { findRelease, findReleases } from '../../../support/servers/binaries.ts';
import { runOffline } from '../../../support/cli.ts';
import { byDepth } from '../../../support/depth.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { enableAuth, ROOT } from '../../../support/servers/etcd-auth.ts';
import { EtcdMember } from '../../../support/servers/etcd-member.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { base64, Gateway } from '../../../support/servers/gateway.ts';
import type { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { Random } from '../../../support/random.ts';
import { DB, type Model, readModel, readTree, type Tree } from './history.ts';
import { anyRequest } from './requests.ts';
import { filesOf, noLock } from './salvaged.ts';
import { writeTree } from './served.ts';
import { skipped } from '../../../support/skipped.ts';

const QUOTA_BYTES = 1024 * 1024;
const FLAGS = ['--heartbeat-interval=10', '--election-timeout=50'];
const WAIT = { timeout: 60_000, interval: 20 };
const SLOW = { timeout: 300_000 };
const RELEASES = [findRelease('3.3') ?? [], findReleases(process.env, ['3.4', '3.5', '3.6', '3.7'])].flat();

const put = (gateway: Gateway, key: string, value = 'value'): Promise<object> =>
  gateway.call('kv/put', { key: base64(key), value: base64(value) });

async function fill(gateway: Gateway): Promise<void> {
  for (;;) {
    try {
      await put(gateway, 'large', 'x'.repeat(50_000));
      // etcd checks the quota against its last backend commit. Requesting a hash forces a commit.
      await gateway.call('maintenance/hash');
    } catch (error) {
      if (!String(error).includes('database space exceeded')) throw error;
      return;
    }
  }
}

const compactInMemory = (files: MemoryFiles) =>
  compact({ files, lock: noLock, freeBytes: () => 0 }, { dataDir: '/data', lockTimeoutMs: 0 });

function treeOf(files: MemoryFiles): Tree {
  const paths = ['member/snap', 'member/wal'].flatMap((at) => files.list(`/data/${at}`).map((name) => `${at}/${name}`));
  return new Map(paths.map((path) => [path, Buffer.from(files.bytes(`/data/${path}`))]));
}

/** The different states that a kill or a power failure leaves, before each file operation in turn. */
async function interruptedStates(tree: Tree): Promise<Tree[]> {
  const files = filesOf(tree);
  for (const directory of ['/', '/data', '/data/member']) files.syncDirectory(directory);
  const states = new Map<string, Tree>();
  let hasBegun = false;
  const record = (operation: string, path: string): undefined => {
    hasBegun ||= path.includes('db.tmp.');
    if (!hasBegun || operation === 'read') return;
    files.fault = () => undefined;
    for (const state of [files, files.crash()].map(treeOf)) {
      const hash = createHash('sha256');
      for (const bytes of state.values()) hash.update(`${bytes.length}`).update(bytes);
      states.set(hash.digest('hex'), state);
    }
    files.fault = record;
  };
  files.fault = record;
  await compactInMemory(files);
  return [...states.values()];
}

describeReleases(RELEASES, 'etcdutl compact on the files of etcd', (release) => {
  let cluster: EtcdCluster;
  let member: EtcdMember;
  let model: Model;
  let ids: object;
  /** Two data directories: one after a clean stop, and one whose database is older than most entries of the log. */
  let stopped: Tree;
  let behind: Tree;

  const idsOf = async (gateway: Gateway): Promise<object> => {
    const { header } = await gateway.call<{ header: Record<string, string> }>('maintenance/status');
    return [header.cluster_id, header.member_id];
  };

  /** A member with a NOSPACE alarm is never healthy, so wait for a successful login instead. */
  async function start(): Promise<Gateway> {
    const gateway = new Gateway(cluster.endpoints[0]!);
    member.start();
    await vi.waitFor(async () => member.alive && (await gateway.login(ROOT)), WAIT);
    expect(member.alive, member.logTail()).toBe(true);
    return gateway;
  }

  async function expectAllData(takesWrites: boolean): Promise<void> {
    const gateway = await start();
    try {
      expect(await readModel(gateway)).toEqual(model);
      expect(await idsOf(gateway)).toEqual(ids);
      if (!takesWrites) return;
      expect(await gateway.call('maintenance/alarm')).not.toHaveProperty('alarms');
      const old = gateway.call('kv/range', { key: base64('k1'), revision: String(model.revision - 1n) });
      await expect(old).rejects.toThrow('compacted');
      expect(await put(gateway, 'written')).toMatchObject({ header: { revision: String(model.revision + 1n) } });
      // A single member of etcd 3.3 answers a put before the entry is in its log. A linearizable read waits for the log.
      await gateway.call('kv/range', { key: base64('written') });
    } finally {
      gateway.close();
      await member.kill();
    }
  }

  beforeAll(async () => {
    cluster = await startCluster({ release, flags: FLAGS, quotaBytes: QUOTA_BYTES });
    member = cluster.members[0]!;
    await enableAuth(cluster.gateway);
    await put(cluster.gateway, 'deleted last');
    await member.stop();
    const early = readTree(member.dataDirectory).get(DB)!;
    const gateway = await start();
    const random = new Random(1);
    for (let i = 0; i < 120; i++) {
      await anyRequest(gateway, random).catch((error: unknown) => expect(String(error)).toMatch(/not found|exists/));
    }
    await gateway.call('auth/user/add', { name: 'late', password: 'latepw' });
    await gateway.call('kv/compaction', { revision: '20', physical: true });
    await fill(gateway);
    await gateway.call('kv/deleterange', { key: base64('deleted last') });
    // These rejected writes are in the log, and must still have no effect after the alarm is disarmed.
    await expect(put(gateway, 'rejected')).rejects.toThrow('space exceeded');
    await expect(gateway.call('lease/grant', { ID: 99, TTL: 9000 })).rejects.toThrow('space exceeded');
    model = await readModel(gateway);
    ids = await idsOf(gateway);
    gateway.close();
    await member.stop();
    stopped = readTree(member.dataDirectory);
    behind = new Map(stopped).set(DB, early);
    expect(model.leases).not.toEqual([]);
  }, SLOW.timeout);
  afterAll(() => cluster.stop());

  it('offline compact keeps every key, lease and user, and etcd accepts writes afterwards', SLOW, async () => {
    for (const tree of [stopped, behind]) {
      writeTree(cluster, tree);
      const args = ['compact', member.dataDirectory, `--quota-backend-bytes=${QUOTA_BYTES}`, '-w', 'json'];
      const { code, out, err } = await runOffline('etcdutl', args);
      expect({ code, err }).toEqual({ code: 0, err: '' });
      expect(JSON.parse(out)).toMatchObject({ keys: Object.keys(model.keys).length, users: 3, disarmedAlarms: 1 });
      await expectAllData(true);
      expect(await runOffline('etcdutl', ['inspect', member.dataDirectory])).toMatchObject({ code: 0 });
    }
    // A replay of the whole log must not reject the write that followed the compaction.
    const output = `--output=${cluster.directory}/salvaged.db`;
    const { out } = await runOffline('etcdutl', ['salvage', member.dataDirectory, output]);
    expect(out).toMatch(new RegExp(`^exact: .*\n.*, revision ${model.revision + 1n},`));
  });

  it('offline compact loses no data when it is killed at any point, whether or not it is run again', SLOW, async () => {
    const states = [...(await interruptedStates(stopped)), ...(await interruptedStates(behind))];
    expect(states.length).toBeGreaterThanOrEqual(10);
    const every = byDepth({ full: 4, soak: 1 });
    for (const state of states.filter((_, i) => i % every === RELEASES.indexOf(release) % every)) {
      writeTree(cluster, state);
      await expectAllData(false);
      writeTree(cluster, state);
      expect(await runOffline('etcdutl', ['compact', member.dataDirectory])).toMatchObject({ code: 0, err: '' });
      expect(readdirSync(join(member.dataDirectory, 'member/snap'))).toEqual(['db']);
      await expectAllData(true);
    }
  });

  it('offline compact refuses a running member', SLOW, async () => {
    writeTree(cluster, stopped);
    (await start()).close();
    const { code, err } = await runOffline('etcdutl', ['compact', member.dataDirectory, '--timeout=1ms']);
    await member.kill();
    expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining('such as a running etcd') });
  });

  it(
    'a server that starts during an offline compact does not serve from the replaced database file',
    SLOW,
    async () => {
      writeTree(cluster, stopped);
      const lock = async (path: string) => {
        const held = await lockFile(path, 'exclusive', 0);
        // The new database is also locked before it is renamed into place.
        if (member.alive) return held;
        member.start();
        const descriptors = `/proc/${member.pid}/fd`;
        await vi.waitFor(
          () => expect(readdirSync(descriptors).map((fd) => readlinkSync(join(descriptors, fd)))).toContain(path),
          WAIT,
        );
        return held;
      };
      await compact(
        { files: nodeFiles, lock, freeBytes: () => 0 },
        { dataDir: member.dataDirectory, lockTimeoutMs: 0 },
      );
      await vi.waitFor(() => expect(member.alive).toBe(false), WAIT);
      expect(readFileSync(member.logPath, 'utf8')).toContain('invalid database');
      await expectAllData(true);
    },
  );

  if (release.series === '3.3') {
    skipped('the compaction reaches a learner', 'etcd 3.3 has no learners');
    return;
  }

  it('after the only voter is compacted offline, its learner also compacts and clears its alarm', SLOW, async () => {
    const pair = await startCluster({ release, flags: FLAGS, quotaBytes: QUOTA_BYTES });
    const voter = pair.members[0]!;
    const endpoint = `127.0.0.1:${(await lastingPorts(1))[0]}`;
    const learner = new EtcdMember({
      binary: release.etcd,
      name: 'm2',
      directory: pair.directory,
      flags: [
        ...FLAGS,
        ...['listen-peer', 'initial-advertise-peer'].map((name) => `--${name}-urls=unix://m2:1`),
        ...['listen-client', 'advertise-client'].map((name) => `--${name}-urls=http://${endpoint}`),
        '--initial-cluster=m1=unix://m1:1,m2=unix://m2:1',
        '--initial-cluster-state=existing',
      ],
    });
    const second = new Gateway(endpoint);
    onTestFinished(async () => {
      second.close();
      await learner.kill();
      await pair.stop();
    });
    const read = async (gateway: Gateway, revision = 0): Promise<unknown> => {
      const request = { key: 'AA==', range_end: 'AA==', serializable: true, keys_only: true, revision };
      return (await gateway.call<{ kvs: object[] }>('kv/range', request)).kvs;
    };
    const expectSameKeys = () =>
      vi.waitFor(async () => expect(await read(second)).toEqual(await read(pair.gateway)), WAIT);
    await pair.gateway.call('cluster/member/add', { peerURLs: ['unix://m2:1'], isLearner: true });
    learner.start();
    await fill(pair.gateway);
    await expectSameKeys();
    await voter.kill();
    expect(await runOffline('etcdutl', ['compact', voter.dataDirectory])).toMatchObject({ code: 0 });
    voter.start();
    await pair.waitHealthy(0);
    await put(pair.gateway, 'written');
    await expectSameKeys();
    await expect(read(second, 2)).rejects.toThrow('compacted');
  });
});
