/**
 * Seeded sequences of writes, restores, wipes and backups on real etcd. A sequence knows the true history of each backup,
 * and reads the state of the cluster through etcd's JSON gateway.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, rmSync, watch, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { openClient } from '../../../../src/client/index.ts';
import { decrypted } from '../../../support/age.ts';
import { runOffline, runPatiently } from '../../../support/cli.ts';
import { PATIENT_ENV } from '../../../support/processes/run.ts';
import { subject } from '../../../support/processes/subject.ts';
import type { Random } from '../../../support/random.ts';
import type { EtcdCluster } from '../../../support/servers/etcd-server.ts';
import { base64 } from '../../../support/servers/gateway.ts';
import { type Model, readModel } from '../../offline/rescue/history.ts';
import { Keyring } from './keyring.ts';

export type Packing = 'plain' | 'compressed' | 'encrypted';
/** A run is killed at a change of the folder, or cannot write its whole file. */
export type Mishap = 'kill' | 'full disk';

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
  /** The secret key of an encrypted backup. */
  readonly key: string | undefined;
}

export interface Saved {
  /** Undefined if a mishap has ended the run before that. */
  readonly backup: Backup | undefined;
  readonly previous: Backup | undefined;
  readonly removed: readonly Backup[];
  /** The backups that the folder has now. */
  readonly names: readonly string[];
  /** The earlier backups in the folder that the run's keys did not open. */
  readonly unopened: readonly Backup[];
  /** The files of the folder and of TMPDIR in which the value of the permanent key can be read. */
  readonly readable: readonly string[];
}

const SECRET = 'a value that nobody may read';

const NO_PAST: Past = { changes: [], writes: [], compacted: 0n, authChanges: 0 };

export class Sequence {
  /** The steps so far, for the message of a failed test. */
  readonly steps: string[] = [];
  readonly keyring: Keyring;
  readonly #cluster: EtcdCluster;
  readonly #random: Random;
  readonly #folder: string;
  readonly #temporary: string;
  readonly #backups: Backup[] = [];
  /** Each content that a hidden file of the folder has had. */
  readonly #hidden: Buffer[] = [];
  #past = NO_PAST;
  #count = 0;
  #epoch = 0;
  #keyIndex = 0n;

  constructor(cluster: EtcdCluster, random: Random) {
    this.#cluster = cluster;
    this.#random = random;
    this.#folder = join(cluster.directory, 'backups');
    this.#temporary = join(cluster.directory, 'tmp');
    this.keyring = new Keyring(join(cluster.directory, 'backup.key'));
    for (const each of [this.#folder, this.#temporary]) mkdirSync(each);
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
    if (keys[base64('permanent')] === undefined)
      await this.#write('kv/put', { key: base64('permanent'), value: base64(`${SECRET} ${name}`) });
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

  /** Changes the key, finds the lost keys, or removes, damages or turns back the hidden files of the folder. */
  async meddle(): Promise<void> {
    const step = this.#random.pick([
      'change key',
      'lose key',
      'find keys',
      'find keys',
      'remove',
      'damage',
      'turn back',
    ]);
    this.steps.push(step);
    if (step.endsWith(' key')) return this.keyring.change(step === 'change key');
    if (step === 'find keys') return this.keyring.findAll();
    for (const name of readdirSync(this.#folder).filter((each) => each.startsWith('.'))) {
      const [path, bytes] = [join(this.#folder, name), readFileSync(join(this.#folder, name))];
      if (step === 'remove') rmSync(path);
      else
        writeFileSync(
          path,
          step === 'damage' ? bytes.subarray(this.#random.below(bytes.length)) : this.#random.pick(this.#hidden),
        );
    }
  }

  /** Saves a backup from a random member, and keeps only the last backups of its series. */
  async save(packing: Packing, keepLast: number, mishap?: Mishap): Promise<Saved> {
    const endpoint = this.#random.pick(this.#cluster.endpoints);
    const argv = ['snapshot', 'save', `--dir=${this.#folder}`, `--keep-last=${keepLast}`, `--endpoints=${endpoint}`];
    argv.push(
      `--compress=${packing === 'compressed'}`,
      `--encrypt=${packing === 'encrypted'}`,
      `--identity=${this.keyring.path}`,
    );
    const listed = (): string[] => readdirSync(this.#folder).filter((each) => /^etcd-.*Z-/.test(each));
    const backupOf = (name: string): Backup => this.#backups.findLast((backup) => backup.name === name)!;
    const before = listed();
    if (mishap) await this.#runInto(mishap, argv);
    else requireSuccess(await runPatiently(argv, openClient, { env: { TMPDIR: this.#temporary } }));
    const names = listed();
    const name = names.find((each) => !before.includes(each));
    this.steps.push(`save ${name}, keeping ${keepLast}${mishap ? `, with a ${mishap}` : ''}`);
    const paths = [this.#folder, this.#temporary].flatMap((folder) =>
      readdirSync(folder).map((each) => join(folder, each)),
    );
    this.#hidden.push(...paths.filter((path) => basename(path).startsWith('.')).map((path) => readFileSync(path)));
    return {
      previous: this.#backups.at(-1),
      removed: before.filter((each) => !names.includes(each)).map(backupOf),
      unopened: before.map(backupOf).filter(({ key }) => key !== undefined && !this.keyring.present.includes(key)),
      // gzip writes what it can read of a partial file, and passes other files through.
      readable: paths.filter((path) =>
        spawnSync('gzip', ['-dcf', path], { maxBuffer: 2 ** 30 }).stdout.includes(SECRET),
      ),
      names,
      backup: name === undefined ? undefined : await this.#record(name),
    };
  }

  async #runInto(mishap: Mishap, argv: readonly string[]): Promise<void> {
    const script = mishap === 'kill' ? 'exec "$@"' : 'ulimit -f 1; exec "$@"';
    const env = { ...PATIENT_ENV, PATH: process.env['PATH'], TMPDIR: this.#temporary };
    const child = spawn('sh', ['-c', script, 'sh', subject('etcdctl'), ...argv], { env, stdio: 'ignore' });
    let changesLeft = mishap === 'kill' ? this.#random.below(8) : Infinity;
    const watcher = watch(this.#folder, () => changesLeft-- === 0 && child.kill('SIGKILL'));
    await once(child, 'exit');
    watcher.close();
  }

  async #record(name: string): Promise<Backup> {
    const key = name.endsWith('.age') ? this.keyring.present[0] : undefined;
    const stored = readFileSync(join(this.#folder, name));
    // Go's tools restore a compressed backup after the system's gunzip.
    const input = key === undefined ? stored : await decrypted(stored, key);
    writeFileSync(this.#copyOf(name), execFileSync('gzip', ['-dcf'], { input, maxBuffer: 2 ** 30 }));
    const model = await readModel(this.#cluster.gateway);
    const position = { index: await this.#index(), keyIndex: this.#keyIndex, epoch: this.#epoch };
    const backup = { ...this.#past, ...position, name, model, key };
    this.#backups.push(backup);
    return backup;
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
