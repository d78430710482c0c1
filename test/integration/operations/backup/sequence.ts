/**
 * Seeded sequences of writes, restores, wipes and backups on real etcd. A sequence knows the true history of each backup,
 * and reads the state of the cluster through etcd's JSON gateway.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { openClient } from '../../../../src/client/index.ts';
import { runOffline, runPatiently } from '../../../support/cli.ts';
import type { Random } from '../../../support/random.ts';
import type { EtcdCluster } from '../../../support/servers/etcd-server.ts';
import { base64 } from '../../../support/servers/gateway.ts';
import { type Model, readModel } from '../../offline/rescue/history.ts';

/** What a restore keeps of the cluster's past. */
interface Past {
  /** The numbers of the changes that have led to the present state, the oldest first. */
  readonly changes: readonly number[];
  /** The requests that have changed keys, the oldest first. */
  readonly writes: readonly string[];
  readonly compacted: bigint;
  /** How many times a user or role was added or deleted. */
  readonly authChanges: number;
}

export interface Backup extends Past {
  readonly name: string;
  readonly model: Model;
  /** The Raft index of the cluster when the backup was saved. */
  readonly index: bigint;
  /** The Raft index of the last change of a key, which is all that etcd before 3.5 stores. */
  readonly keyIndex: bigint;
  /** How many restores and wipes came before the backup. */
  readonly epoch: number;
}

export interface Saved {
  readonly backup: Backup;
  readonly previous: Backup | undefined;
  readonly removed: readonly Backup[];
  /** The files that the folder has now. */
  readonly names: readonly string[];
}

const NO_PAST: Past = { changes: [], writes: [], compacted: 0n, authChanges: 0 };

export class Sequence {
  /** The steps so far, for the message of a failed test. */
  readonly steps: string[] = [];
  readonly #cluster: EtcdCluster;
  readonly #random: Random;
  readonly #folder: string;
  readonly #backups: Backup[] = [];
  #past = NO_PAST;
  #count = 0;
  #epoch = 0;
  #keyIndex = 0n;

  constructor(cluster: EtcdCluster, random: Random) {
    this.#cluster = cluster;
    this.#random = random;
    this.#folder = join(cluster.directory, 'backups');
    mkdirSync(this.#folder);
  }

  /** Writes a key, changes a user or role, adds an entry that changes nothing, compacts, or stays idle. */
  async use(): Promise<void> {
    const { gateway } = this.#cluster;
    const { keys, users, roles, revision } = await readModel(gateway);
    const step = this.#random.pick([
      'put',
      'put',
      'put',
      'delete',
      'user',
      'role',
      'lease',
      'alarm',
      'compact',
      'idle',
    ]);
    const name = `n${this.#random.below(4)}`;
    const key = base64(name);
    this.steps.push(`${step} ${name}`);
    // A backup that shares no key with the previous backup begins a new series, so one key is permanent.
    if (keys[base64('permanent')] === undefined) await this.#write('kv/put', { key: base64('permanent'), value: key });
    else if (step === 'put') await this.#write('kv/put', { key, value: base64(`${this.#random.below(2)}`) });
    else if (step === 'delete' && keys[key]) await this.#write('kv/deleterange', { key });
    else if (step === 'user')
      await this.#changeAuth(`auth/user/${users.includes(name) ? 'delete' : 'add'}`, { name, password: 'pw' });
    else if (step === 'role' && roles.includes(name)) await this.#changeAuth('auth/role/delete', { role: name });
    else if (step === 'role') await this.#changeAuth('auth/role/add', { name });
    else if (step === 'lease') await gateway.call('lease/grant', { TTL: 9000 });
    else if (step === 'alarm') await gateway.call('maintenance/alarm', { action: 'GET' });
    else if (step === 'compact' && revision > this.#past.compacted) {
      await gateway.call('kv/compaction', { revision: String(revision), physical: true });
      this.#past = { ...this.#past, compacted: revision };
    }
  }

  /** Restores all members from a recent backup with our tool or Go's, or wipes them. */
  async disturb(): Promise<void> {
    const cluster = this.#cluster;
    const how = this.#random.pick(['ours', 'ours', 'ours', 'go', 'go', 'wipe']);
    const backup = this.#random.pick(this.#backups.slice(-3));
    this.steps.push(how === 'wipe' ? how : `restore (${how}) ${backup.name}`);
    await Promise.all(cluster.members.map((member) => member.kill()));
    const { etcdutl, etcdctl } = cluster.options.release;
    const initial = cluster.members.map(({ name }) => `${name}=unix://${name}:1`).join();
    for (const { name, dataDirectory } of cluster.members) {
      rmSync(dataDirectory, { recursive: true });
      const flags = [
        `--name=${name}`,
        `--initial-cluster=${initial}`,
        `--initial-advertise-peer-urls=unix://${name}:1`,
      ];
      const argv = ['snapshot', 'restore', this.#copyOf(backup.name), `--data-dir=${dataDirectory}`, ...flags];
      if (how === 'go') execFileSync(etcdutl ?? etcdctl, argv, { stdio: 'pipe', env: { ETCDCTL_API: '3' } });
      if (how === 'ours') requireSuccess(await runOffline('etcdutl', argv));
    }
    await cluster.start();
    this.#past = how === 'wipe' ? NO_PAST : backup;
    this.#keyIndex = BigInt(cluster.members.length);
    this.#epoch++;
  }

  /** Saves a backup from a random member, and keeps only the last backup of its series. */
  async save(compress: boolean): Promise<Saved> {
    const endpoint = this.#random.pick(this.#cluster.endpoints);
    const argv = ['snapshot', 'save', `--dir=${this.#folder}`, '--keep-last=1', `--endpoints=${endpoint}`];
    if (compress) argv.push('--compress');
    const before = readdirSync(this.#folder);
    const name = basename(requireSuccess(await runPatiently(argv, openClient)).trim());
    this.steps.push(`save ${name}`);
    // Go's tools restore a compressed backup after the system's gunzip.
    writeFileSync(this.#copyOf(name), execFileSync('gzip', ['-dcf', join(this.#folder, name)], { maxBuffer: 2 ** 30 }));
    const names = readdirSync(this.#folder);
    const gone = before.filter((each) => !names.includes(each));
    const removed = gone.map((each) => this.#backups.findLast((backup) => backup.name === each)!);
    const previous = this.#backups.at(-1);
    const model = await readModel(this.#cluster.gateway);
    const position = { index: await this.#index(), keyIndex: this.#keyIndex, epoch: this.#epoch };
    const backup = { ...this.#past, ...position, name, model };
    this.#backups.push(backup);
    return { backup, previous, removed, names };
  }

  #copyOf(name: string): string {
    return join(this.#cluster.directory, name);
  }

  async #index(): Promise<bigint> {
    return BigInt((await this.#cluster.gateway.call<{ raftIndex: string }>('maintenance/status')).raftIndex);
  }

  async #write(path: string, body: object): Promise<void> {
    await this.#cluster.gateway.call(path, body);
    const { changes, writes } = this.#past;
    this.#past = { ...this.#past, changes: [...changes, ++this.#count], writes: [...writes, JSON.stringify(body)] };
    this.#keyIndex = await this.#index();
  }

  async #changeAuth(path: string, body: object): Promise<void> {
    await this.#cluster.gateway.call(path, body);
    const { changes, authChanges } = this.#past;
    this.#past = { ...this.#past, changes: [...changes, ++this.#count], authChanges: authChanges + 1 };
  }
}

function requireSuccess({ code, out, err }: { code: number; out: string; err: string }): string {
  if (code !== 0) throw new Error(`exit code ${code}: ${err}`);
  return out;
}
