/** The environment of one cell of the matrix: a cluster of three members with a history, a directory, and a user. */
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Balancer, StartBalancer } from '../support/servers/balancers.ts';
import type { GatewayUser } from '../support/servers/gateway.ts';
import { eventually } from '../support/until.ts';
import { type Result, runInProcess } from './execute.ts';
import { embedded, type ServerOptions, type StartServers } from './servers.ts';
import { type Keys, keysOf, Store } from './store.ts';

/**
 * Embedded clusters use a folder in memory, because hundreds of them would mostly wait for the disk. Real etcd
 * preallocates too much space for that.
 */
const scratchFor = (start: StartServers): string =>
  start === embedded && existsSync('/dev/shm') ? '/dev/shm' : tmpdir();

export const numberedKeys = (prefix: string, count: number, value: string): Keys =>
  Object.fromEntries(
    Array.from({ length: count }, (_, at) => [`${prefix}${1000 + at}`, `${value}-${at}-`.padEnd(200, '.')]),
  );

export class World {
  readonly directory: string;
  store!: Store;
  /** The number of keys that a command works on. */
  keyCount = 0;
  /** The revision and the keys before the last changes of `/app/`. */
  past = { revision: '0', keys: {} as Keys };
  user: GatewayUser | undefined;
  /** Endpoints where nothing listens. Commands get them before the others. */
  deadEndpoints: readonly string[] = [];
  timeoutMs = 20_000;
  #balancer: Balancer | undefined;
  readonly #start: StartServers;
  readonly #options: Partial<ServerOptions>;
  readonly #stores: Store[] = [];

  constructor(start: StartServers, options: Partial<ServerOptions> = {}) {
    this.directory = mkdtempSync(join(scratchFor(start), 'matrix-'));
    this.#start = start;
    this.#options = options;
  }

  /** @param savesPast whether to save `past.db`, a snapshot of `past` */
  async open(keyCount: number, savesPast: boolean): Promise<void> {
    const store = await this.startStore(3);
    this.store = store;
    this.keyCount = keyCount;
    await store.makeLeader(0);
    const keys = {
      ...numberedKeys('/app/a/', keyCount, 'old'),
      '/app/gone': 'x',
      '/app/key': 'first',
      '/other/tick': 'tick',
    };
    await store.put(keys);
    this.past = { revision: await store.sync(), keys };
    if (savesPast) await this.save('past.db');
    await store.put({ ...numberedKeys('/app/a/', keyCount / 2, 'new'), ...numberedKeys('/app/b/', 10, 'new') });
    await store.put({ '/app/key': 'second', '/other/large': 'L'.repeat(3000), '/app/large': 'L'.repeat(2000) });
    await store.delete('/app/gone');
  }

  /** From now on, commands get the balancer as their only endpoint. */
  async balance(start: StartBalancer): Promise<void> {
    this.#balancer = await start(this.members.map(({ clientUrl }) => clientUrl));
  }

  async startStore(size: number): Promise<Store> {
    const directory = this.path(`cluster-${this.#stores.length}`);
    mkdirSync(directory);
    const store = new Store(await this.#start(directory, { ...this.#options, size }), this.#options);
    this.#stores.push(store);
    for (const member of store.servers.members.keys()) await store.sync(member);
    return store;
  }

  get members() {
    return this.store.servers.members;
  }

  get env(): Record<string, string> {
    return this.envFor(undefined);
  }

  /** The environment of a command. The last member, which the states damage, is the first endpoint. */
  envFor(members: readonly number[] | undefined): Record<string, string> {
    const urls = this.members.filter((_, at) => members?.includes(at) ?? true).map(({ clientUrl }) => clientUrl);
    return {
      HOME: this.directory,
      TMPDIR: this.directory,
      ETCDCTL_ENDPOINTS: [...this.deadEndpoints, ...(this.#balancer ? [this.#balancer.url] : urls.toReversed())].join(
        ',',
      ),
      ETCDCTL_COMMAND_TIMEOUT: `${this.timeoutMs}ms`,
      ETCDCTL_DIAL_TIMEOUT: `${this.timeoutMs}ms`,
      ...(this.user && { ETCDCTL_USER: `${this.user.name}:${this.user.password}` }),
    };
  }

  path(name: string): string {
    return join(this.directory, name);
  }

  /** Runs a command line that prepares or checks a cell, and has to succeed. */
  async must(line: string): Promise<Result> {
    const result = await runInProcess(line, this.env);
    if (result.code !== 0) throw new Error(`${line}: exit code ${result.code}\n${result.out}${result.err}`);
    return result;
  }

  async save(name: string): Promise<string> {
    await eventually(() =>
      this.must(`etcdctl snapshot save ${this.path(name)} --endpoints=${this.members[0]!.clientUrl}`),
    );
    return this.path(name);
  }

  /** The keys of a snapshot or data directory. */
  async keysIn(path: string): Promise<Keys> {
    return keysOf(JSON.parse((await this.must(`etcdutl snapshot get ${path} / --prefix -w json`)).out).kvs);
  }

  /**
   * Replaces the data of the first members with these snapshots, or wipes it for `undefined`. The other members stay
   * down. The cluster ID does not change.
   */
  async restart(snapshots: readonly (string | undefined)[]): Promise<void> {
    const peers = new Map((await this.store.members()).map(({ name, peerURLs }) => [name, peerURLs[0]]));
    const cluster = [...peers].map((pair) => pair.join('=')).join(',');
    await Promise.all(this.members.map((member) => member.kill()));
    for (const [at, snapshot] of snapshots.entries()) {
      const { name, dataDir } = this.members[at]!;
      rmSync(dataDir, { recursive: true });
      const flags = `--name=${name} --initial-cluster=${cluster} --initial-advertise-peer-urls=${peers.get(name)}`;
      if (snapshot) await this.must(`etcdutl snapshot restore ${this.path(snapshot)} --data-dir=${dataDir} ${flags}`);
    }
    this.store.keysAt.clear();
    const running = [...snapshots.keys()];
    await Promise.all(running.map(async (at) => this.members[at]!.start()));
    await this.store.makeLeader(0, running);
    await eventually(
      async () => (await this.store.members()).filter((member) => 'clientURLs' in member).length === running.length,
    );
    for (const at of running) await this.store.sync(at);
  }

  async close(): Promise<void> {
    this.#balancer?.close();
    for (const { servers } of this.#stores) await servers.close();
    rmSync(this.directory, { recursive: true, force: true });
  }
}
