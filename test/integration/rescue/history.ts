/** Seeded histories that real etcd writes. The model is what that etcd answered. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { EtcdRelease } from '../../support/binaries.ts';
import { enableAuth, ROOT } from '../../support/etcd-auth.ts';
import { type EtcdCluster, startCluster } from '../../support/etcd-server.ts';
import { base64, type Gateway } from '../../support/gateway.ts';
import { Random } from '../../support/random.ts';

export const DB = 'member/snap/db';
export const WAL = 'member/wal/0000000000000000-0000000000000000.wal';
export const FREE_LOG_BYTES = 8192;
export const FLAGS = ['--snapshot-count=250', '--heartbeat-interval=10', '--election-timeout=50'];

/** Files by their path in the data directory. */
export type Tree = Map<string, Buffer>;

export interface Model {
  readonly revision: bigint;
  /** Mod revision, create revision, version, lease and value, by key in base64. */
  readonly keys: Readonly<Record<string, string>>;
  readonly leases: readonly string[];
  readonly users: readonly string[];
  readonly roles: readonly string[];
}

export interface History {
  readonly tree: Tree;
  readonly model: Model;
  readonly snapshot: Buffer;
  /** A backup and the database file after the first third. */
  readonly backup: Buffer;
  readonly staleDatabase: Buffer;
  /** The state before a deletion that was compacted later. */
  readonly beforeAccident: Model;
  /** Whether the cluster was restored from `backup`, so that its log lacks the first third. */
  readonly isRestored: boolean;
}

export async function readModel(gateway: Gateway): Promise<Model> {
  type Range = { header: { revision: string }; kvs?: Record<string, string>[] };
  const { header, kvs = [] } = await gateway.call<Range>('kv/range', { key: 'AA==', range_end: 'AA==' });
  const { leases = [] } = await gateway.call<{ leases?: { ID: string }[] }>('lease/leases');
  const { users = [] } = await gateway.call<{ users?: string[] }>('auth/user/list');
  const { roles = [] } = await gateway.call<{ roles?: string[] }>('auth/role/list');
  const keys = kvs.map((kv) => [
    kv.key,
    [kv.mod_revision, kv.create_revision, kv.version, kv.lease ?? 0, kv.value].join(' '),
  ]);
  return {
    revision: BigInt(header.revision),
    keys: Object.fromEntries(keys),
    leases: leases.map(({ ID }) => ID).sort(),
    users,
    roles,
  };
}

/** Replaces the data of a stopped member with a snapshot, using the release's own tool. */
export function restoreWithGo({ options: { release }, members }: EtcdCluster, path: string): void {
  const { dataDirectory } = members[0]!;
  rmSync(dataDirectory, { recursive: true, force: true });
  const flags = ['--name=m1', '--initial-cluster=m1=unix://m1:1', '--initial-advertise-peer-urls=unix://m1:1'];
  execFileSync(
    release.etcdutl ?? release.etcdctl,
    ['snapshot', 'restore', path, `--data-dir=${dataDirectory}`, ...flags],
    { stdio: 'pipe' },
  );
}

export async function writeHistory(release: EtcdRelease, seed: number, isRestored: boolean): Promise<History> {
  const cluster = await startCluster({ release, flags: FLAGS });
  const { gateway } = cluster;
  const member = cluster.members[0]!;
  const random = new Random(seed);
  const path = join(cluster.directory, 'saved.db');
  const save = (env = {}): Buffer => {
    execFileSync(release.etcdctl, [`--endpoints=${cluster.endpoints[0]}`, 'snapshot', 'save', path], {
      stdio: 'pipe',
      env,
    });
    return readFileSync(path);
  };
  const write = async (count: number): Promise<void> => {
    for (let i = 0; i < count; i++) {
      await gateway.call(...randomRequest(random)).catch((error: unknown) => {
        if (!/not found|already exists/.test(String(error))) throw error;
      });
    }
  };
  const compact = async (): Promise<object> =>
    gateway.call('kv/compaction', { revision: String((await readModel(gateway)).revision - 5n), physical: true });
  try {
    await write(200);
    await compact();
    const backup = save();
    await member.stop();
    const staleDatabase = readFileSync(join(member.dataDirectory, DB));
    if (isRestored) restoreWithGo(cluster, path);
    member.start();
    await cluster.waitHealthy(0);
    await enableAuth(gateway);
    await write(150);
    await gateway.call('kv/put', { key: base64('k1'), value: base64('last') });
    const beforeAccident = await readModel(gateway);
    await gateway.call('kv/deleterange', { key: base64('k1'), range_end: base64('k2') });
    await write(100);
    await compact();
    await write(150);
    const model = await readModel(gateway);
    const snapshot = save({ ETCDCTL_USER: `${ROOT.name}:${ROOT.password}` });
    await member.stop();
    return { tree: readTree(member.dataDirectory), model, snapshot, backup, staleDatabase, beforeAccident, isRestored };
  } finally {
    await cluster.stop();
  }
}

function randomRequest(random: Random): [path: string, body: object] {
  const name = `k${random.below(300)}`;
  const key = base64(name);
  const lease = 1 + random.below(12);
  const value = base64(`${random.below(1e9)}.`.repeat(random.below(25) === 0 ? 1200 : 1 + random.below(30)));
  const switchKey = base64('switch');
  const compare = random.pick([
    { key, target: 'VERSION', result: 'GREATER', version: 1 },
    { key: switchKey, target: 'VALUE', value: base64('on') },
    { key, range_end: base64(`${name}5`), target: 'MOD', result: 'LESS', mod_revision: 150 },
  ]);
  const success = [{ request_put: { key, value } }, { request_put: { key: base64(`${name}/t`), value } }];
  if (random.below(2) === 0) return ['kv/put', { key, value }];
  return random.pick<[string, object]>([
    ['kv/put', { key, value, lease }],
    ['kv/put', { key, ignore_value: true }],
    ['kv/put', { key: switchKey, value: base64(random.pick(['on', 'off'])) }],
    ['kv/deleterange', { key }],
    ['kv/deleterange', { key, range_end: base64(`${name}3`) }],
    ['kv/txn', { compare: [compare], success, failure: [{ request_delete_range: { key } }] }],
    ['lease/grant', { ID: lease, TTL: 9000 }],
    ['lease/revoke', { ID: lease }],
  ]);
}

/** Reads a data directory without most of the space that etcd preallocates. */
function readTree(directory: string): Tree {
  const tree: Tree = new Map();
  const zeros = Buffer.alloc(FREE_LOG_BYTES);
  for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort()) {
    if (name.endsWith('.tmp') || !statSync(join(directory, name)).isFile()) continue;
    const bytes = readFileSync(join(directory, name));
    let end = bytes.length;
    if (name === WAL) end = Math.ceil(bytes.indexOf(zeros) / 8) * 8 + FREE_LOG_BYTES;
    if (name === DB) end = 4096 * Math.max(bytes.readUInt32LE(56), bytes.readUInt32LE(4096 + 56));
    tree.set(name, Buffer.from(bytes.subarray(0, end)));
  }
  return tree;
}
