/** Pseudo-random histories that real etcd writes. The model records that etcd's responses. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { restore } from '../../../../src/offline/snapshot/index.ts';
import type { EtcdRelease } from '../../../support/servers/binaries.ts';
import { enableAuth, ROOT } from '../../../support/servers/etcd-auth.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { base64, type Gateway } from '../../../support/servers/gateway.ts';
import { Random } from '../../../support/random.ts';
import { BUSY_TIMEOUTS } from '../files/source-cluster.ts';
import { anyRequest, kubernetesRequest } from './requests.ts';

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

/**
 * - `plain`: the log starts with the cluster
 * - `restored`: the cluster was restored from `backup`, so that its log lacks the first third
 * - `kubernetes`: the same with a bump, with transactions only, and without authentication
 */
export type Kind = 'plain' | 'restored' | 'kubernetes';

export interface History {
  readonly kind: Kind;
  readonly tree: Tree;
  readonly model: Model;
  readonly snapshot: Buffer;
  /** A backup and the database file after the first third. */
  readonly backup: Buffer;
  readonly staleDatabase: Buffer;
  /** The state before a deletion that was compacted later. */
  readonly beforeAccident: Model;
  /** The revision with which the log starts. */
  readonly firstRevision: bigint;
  /**
   * Other backups: from before `backup`, from the abandoned history between `backup` and the restore, and from the last
   * third of the history.
   */
  readonly others: Readonly<Record<'before' | 'beside' | 'after', Buffer>>;
  /** The database file at times during the last third, oldest first. */
  readonly copies: readonly Buffer[];
}

export async function readModel(gateway: Gateway): Promise<Model> {
  type Range = { header: { revision: string }; kvs?: Record<string, string>[] };
  const { header, kvs = [] } = await gateway.call<Range>('kv/range', { key: 'AA==', range_end: 'AA==' });
  const { leases = [] } = await gateway.call<{ leases?: { ID: string }[] }>('kv/lease/leases');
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
    { stdio: 'pipe', env: { ETCDCTL_API: '3' } },
  );
}

/** The hash and the counts of a database, from the release's own tool. Empty if that tool cannot read the database. */
export function statusWithGo({ options: { release }, directory }: EtcdCluster, tree: Tree): string {
  const path = join(directory, 'status.db');
  writeFileSync(path, tree.get(DB)!);
  const options = { encoding: 'utf8', env: { ETCDCTL_API: '3' }, timeout: 10_000 } as const;
  return spawnSync(release.etcdutl ?? release.etcdctl, ['snapshot', 'status', path], options).stdout;
}

/** Go's tools have no bump before 3.5. */
async function restoreWithBump(dataDir: string, source: string): Promise<void> {
  rmSync(dataDir, { recursive: true });
  const member = { name: 'm1', initialCluster: 'm1=unix://m1:1', initialAdvertisePeerUrls: ['unix://m1:1'] };
  await restore({ ...member, source, dataDir, initialClusterToken: '', bumpRevision: 1_000_000n, markCompacted: true });
}

/** Without most of the 16 MiB that bbolt preallocates. The histories need less than 1 MiB. */
const copyDatabase = (directory: string): Buffer => Buffer.from(readFileSync(join(directory, DB)).subarray(0, 2 ** 21));

export async function writeHistory(release: EtcdRelease, seed: number, kind: Kind): Promise<History> {
  const cluster = await startCluster({ release, flags: FLAGS });
  const { gateway } = cluster;
  const member = cluster.members[0]!;
  const random = new Random(seed);
  const path = join(cluster.directory, 'saved.db');
  const env = { ETCDCTL_API: '3', ETCDCTL_USER: '' };
  const copies: Buffer[] = [];
  const save = (): Buffer => {
    execFileSync(release.etcdctl, [`--endpoints=${cluster.endpoints[0]}`, ...BUSY_TIMEOUTS, 'snapshot', 'save', path], {
      stdio: 'pipe',
      env,
    });
    return readFileSync(path);
  };
  const write = async (count: number): Promise<void> => {
    for (let i = 0; i < count; i++) {
      await (kind === 'kubernetes' ? kubernetesRequest : anyRequest)(gateway, random).catch((error: unknown) => {
        if (!/not found|already exists/.test(String(error))) throw error;
      });
    }
  };
  const compact = async (): Promise<object> =>
    gateway.call('kv/compaction', { revision: String((await readModel(gateway)).revision - 5n), physical: true });
  try {
    await write(180);
    const before = save();
    await write(20);
    await compact();
    const backup = save();
    if (kind !== 'plain') await write(12);
    const beside = kind === 'plain' ? backup : save();
    await member.stop();
    const staleDatabase = copyDatabase(member.dataDirectory);
    writeFileSync(path, backup);
    if (kind === 'restored') restoreWithGo(cluster, path);
    if (kind === 'kubernetes') await restoreWithBump(member.dataDirectory, path);
    member.start();
    await cluster.waitHealthy(0);
    const firstRevision = kind === 'plain' ? 1n : (await readModel(gateway)).revision;
    if (kind !== 'kubernetes') {
      await enableAuth(gateway);
      env.ETCDCTL_USER = `${ROOT.name}:${ROOT.password}`;
    }
    await write(150);
    await gateway.call('kv/put', { key: base64('k1'), value: base64('last') });
    const beforeAccident = await readModel(gateway);
    await gateway.call('kv/deleterange', { key: base64('k1'), range_end: base64('k2') });
    await write(50);
    const after = save();
    for (let i = 0; i < 8; i++) {
      copies.push(copyDatabase(member.dataDirectory));
      await write(25);
      // A compaction commits the database, and frees pages that later commits use again.
      if (i < 4) await compact();
    }
    const model = await readModel(gateway);
    const snapshot = save();
    await member.stop();
    const tree = readTree(member.dataDirectory);
    const others = { before, beside, after };
    return { kind, tree, model, snapshot, backup, staleDatabase, beforeAccident, firstRevision, others, copies };
  } finally {
    await cluster.stop();
  }
}

/** Reads a data directory without most of the space that etcd preallocates. */
export function readTree(directory: string): Tree {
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
