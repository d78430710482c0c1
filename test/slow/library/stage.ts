/**
 * Three-member clusters behind proxies, so that tests can kill members and cut them off from each other or from a
 * client.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { vi } from 'vitest';
import { findReleases } from '../../support/servers/binaries.ts';
import { EtcdMember } from '../../support/servers/etcd-member.ts';
import { Gateway } from '../../support/servers/gateway.ts';
import { lastingPorts } from '../../support/servers/ports.ts';
import { Link } from '../../support/servers/link.ts';
import { serverSubject } from '../../support/processes/subject.ts';

/** Real etcd, and ours, which takes the same flags. */
export const servers: readonly { readonly name: string; readonly binary: string }[] = [
  { name: 'the server of this project', binary: serverSubject() },
  ...findReleases(process.env, ['3.5', '3.7']).map(({ version, etcd }) => ({ name: `etcd ${version}`, binary: etcd })),
];

const READY_MS = 120_000;
const SIZE = 3;

/** The proxies through which one client reaches all members. */
export interface Route {
  readonly endpoints: readonly string[];
  readonly links: readonly Link[];
}

interface Place {
  readonly member: EtcdMember;
  readonly gateway: Gateway;
  readonly clientPort: number;
  /** The proxy through which the other members reach this member. */
  readonly peers: Link;
}

export class Stage {
  readonly #directory: string;
  readonly #places: readonly Place[];
  readonly #links: Link[];
  #learner: { readonly member: EtcdMember; readonly clientPort: number } | undefined;
  /** The member IDs. They are read at the start, because Status may later require a password. */
  #ids: readonly string[] = [];

  private constructor(directory: string, places: readonly Place[]) {
    this.#directory = directory;
    this.#places = places;
    this.#links = places.map(({ peers }) => peers);
  }

  static async open(binary: string, moreFlags: readonly string[] = []): Promise<Stage> {
    const directory = await mkdtemp(join(tmpdir(), 'library-'));
    const ports = await lastingPorts(2 * SIZE);
    const links = await Promise.all(ports.slice(SIZE).map((port) => Link.to(port)));
    const urls = links.map(({ port }) => `http://127.0.0.1:${port}`);
    const places = links.map((peers, index) => {
      const clientPort = ports[index]!;
      const flags = [
        `--listen-client-urls=http://127.0.0.1:${clientPort}`,
        `--advertise-client-urls=http://127.0.0.1:${clientPort}`,
        `--listen-peer-urls=http://127.0.0.1:${ports[SIZE + index]}`,
        `--initial-advertise-peer-urls=${urls[index]}`,
        `--initial-cluster=${urls.map((url, at) => `m${at}=${url}`).join(',')}`,
        ...moreFlags,
      ];
      const member = new EtcdMember({ binary, name: `m${index}`, directory, flags });
      return { member, gateway: new Gateway(`127.0.0.1:${clientPort}`), clientPort, peers };
    });
    const stage = new Stage(directory, places);
    await stage.start(stage.members).catch(async (error: unknown) => {
      await stage.close();
      throw error;
    });
    stage.#ids = await Promise.all(places.map(async ({ gateway }) => (await stage.#status(gateway))[0]));
    return stage;
  }

  /** The indexes of all members. */
  get members(): readonly number[] {
    return [...this.#places.keys()];
  }

  /** The members' own client URLs. */
  get endpoints(): readonly string[] {
    return this.#places.map(({ clientPort }) => `http://127.0.0.1:${clientPort}`);
  }

  /** Adds a learner. Routes created afterwards list it first. It is not restarted after `restore`. */
  async addLearner(binary: string, moreFlags: readonly string[]): Promise<void> {
    const [clientPort, peerPort] = await lastingPorts(2);
    const [clientUrl, peerUrl] = [clientPort, peerPort].map((port) => `http://127.0.0.1:${port}`);
    const add = () => this.#places[0]!.gateway.call('cluster/member/add', { peerURLs: [peerUrl], isLearner: true });
    // etcd refuses to add a member in the first seconds after the cluster starts.
    await vi.waitFor(add, { timeout: READY_MS, interval: 200 });
    const voters = this.#places.map(({ member, peers }) => `${member.name}=http://127.0.0.1:${peers.port}`);
    const flags = [
      `--listen-client-urls=${clientUrl}`,
      `--advertise-client-urls=${clientUrl}`,
      `--listen-peer-urls=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=${voters.join(',')},learner=${peerUrl}`,
      '--initial-cluster-state=existing',
      ...moreFlags,
    ];
    const member = new EtcdMember({ binary, name: 'learner', directory: this.#directory, flags });
    this.#learner = { member, clientPort: clientPort! };
    const gateway = new Gateway(`127.0.0.1:${clientPort}`);
    await vi.waitFor(() => (member.alive || member.start(), this.#status(gateway)), {
      timeout: READY_MS,
      interval: 200,
    });
    gateway.close();
  }

  async route(): Promise<Route> {
    const targets = this.#learner ? [this.#learner, ...this.#places] : this.#places;
    const links = await Promise.all(targets.map(({ clientPort }) => Link.to(clientPort)));
    this.#links.push(...links);
    return { endpoints: links.map(({ port }) => `http://127.0.0.1:${port}`), links };
  }

  async leader(): Promise<number> {
    for (;;) {
      for (const [index, { gateway }] of this.#places.entries()) {
        const [id, leader] = await this.#status(gateway).catch(() => [undefined, '']);
        if (id === leader) return index;
      }
      await sleep(50);
    }
  }

  async kill(indexes: readonly number[]): Promise<void> {
    await Promise.all(indexes.map((index) => this.#places[index]!.member.kill()));
  }

  /** Starts members with their existing data. Resolves when they answer. */
  async start(indexes: readonly number[]): Promise<void> {
    for (const index of indexes) this.#places[index]!.member.start();
    const endMs = performance.now() + READY_MS;
    for (const index of indexes) {
      const { gateway, member } = this.#places[index]!;
      while (!(await gateway.health().catch(() => false))) {
        if (!member.alive || performance.now() > endMs) throw new Error(`a member does not start\n${member.logTail()}`);
        await sleep(50);
      }
    }
  }

  /** Suspends a member's process until `heal`. Its ports still accept connections. */
  freeze(index: number): void {
    this.#places[index]!.member.pause();
  }

  /** Cuts a member off from the other members. Clients can still reach all members. */
  async isolate(index: number): Promise<void> {
    const sender = BigInt(this.#ids[index]!).toString(16);
    for (const [at, { peers }] of this.#places.entries()) peers.silence((from) => at === index || from === sender);
  }

  /** Replaces the data of all members, which must be stopped. The cluster keeps its ID. */
  async restore(snapshot: Uint8Array): Promise<void> {
    await this.#learner?.member.kill();
    const file = join(this.#directory, 'backup.db');
    await writeFile(file, snapshot);
    const urls = this.#places.map(({ peers }) => `http://127.0.0.1:${peers.port}`);
    for (const [index, { member }] of this.#places.entries()) {
      await rm(member.dataDirectory, { recursive: true });
      await promisify(execFile)(process.execPath, [
        'bin/etcdutl.js',
        'snapshot',
        'restore',
        file,
        `--name=${member.name}`,
        `--data-dir=${member.dataDirectory}`,
        `--initial-advertise-peer-urls=${urls[index]}`,
        `--initial-cluster=${urls.map((url, at) => `m${at}=${url}`).join(',')}`,
      ]);
    }
  }

  heal(): void {
    for (const link of this.#links) link.heal();
    for (const { member } of this.#places) member.resume();
  }

  async compact(revision: bigint): Promise<void> {
    await this.#places[0]!.gateway.call('kv/compaction', { revision: String(revision) });
  }

  /** Returns the keys below a prefix, each with its version. */
  async versions(prefix: string): Promise<ReadonlyMap<string, bigint>> {
    const base64 = (text: string): string => Buffer.from(text).toString('base64');
    const { kvs = [] } = await this.#places[0]!.gateway.call<{ kvs?: { key: string; version: string }[] }>('kv/range', {
      key: base64(prefix),
      range_end: base64(`${prefix.slice(0, -1)}0`),
    });
    return new Map(kvs.map(({ key, version }) => [Buffer.from(key, 'base64').toString(), BigInt(version)]));
  }

  async close(): Promise<void> {
    await Promise.all([this.kill(this.members), this.#learner?.member.kill()]);
    for (const link of this.#links) link.close();
    for (const { gateway } of this.#places) gateway.close();
    await rm(this.#directory, { recursive: true, force: true });
  }

  /** The ids of a member and of its leader. */
  async #status(gateway: Gateway): Promise<readonly [string, string]> {
    const { header, leader = '' } = await gateway.call<{ header: { member_id: string }; leader?: string }>(
      'maintenance/status',
    );
    return [header.member_id, leader];
  }
}
