/** A cluster of our own server processes. Members can be stopped and restarted with their data. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Channel, type ChannelOptions } from '../../../src/protocol/grpc/index.ts';
import { type Ended, OwnEtcd } from './own-etcd.ts';
import { issueAuthority, writePair } from '../pki.ts';
import { lastingPorts } from './ports.ts';

export interface Place {
  readonly name: string;
  readonly client: number;
  readonly peer: number;
}

export interface OwnClusterOptions {
  readonly size: number;
  /** Additional flags, besides the flags that define the cluster. */
  readonly flags?: readonly string[];
  /** Clients and peers connect with TLS. Clients need no certificate. */
  readonly hasTls?: boolean;
}

const READY_MS = 120_000;

export class OwnCluster {
  readonly places: readonly Place[];
  /** With TLS, the CA file for clients. */
  caFile: string | undefined;
  #tlsFlags: readonly string[] = [];
  readonly #folder = mkdtempSync(join(tmpdir(), 'own-cluster-'));
  readonly #options: OwnClusterOptions;
  readonly #running = new Map<string, OwnEtcd>();

  private constructor(options: OwnClusterOptions, ports: readonly number[]) {
    this.#options = options;
    this.places = Array.from({ length: options.size }, (_, at) => ({
      name: `m${at}`,
      client: ports[at] ?? 0,
      peer: ports[options.size + at] ?? 0,
    }));
  }

  /** Plans the cluster without starting any member. */
  static async plan(options: OwnClusterOptions): Promise<OwnCluster> {
    const cluster = new OwnCluster(options, await lastingPorts(2 * options.size));
    if (options.hasTls) await cluster.#issueCertificates();
    return cluster;
  }

  async #issueCertificates(): Promise<void> {
    const authority = await issueAuthority('cluster');
    const pair = await authority.issue({ commonName: 'member', hosts: ['127.0.0.1'] });
    const { cert, key } = await writePair(this.#folder, 'member', pair);
    this.caFile = (await writePair(this.#folder, 'ca', authority)).cert;
    this.#tlsFlags = [
      ...['', 'peer-'].flatMap((side) => [`--${side}cert-file=${cert}`, `--${side}key-file=${key}`]),
      `--peer-trusted-ca-file=${this.caFile}`,
    ];
  }

  get #scheme(): string {
    return this.#options.hasTls ? 'https' : 'http';
  }

  static async started(options: OwnClusterOptions): Promise<OwnCluster> {
    const cluster = await OwnCluster.plan(options);
    for (const place of cluster.places) cluster.start(place);
    await cluster.ready();
    return cluster;
  }

  /** As host:port. */
  get endpoints(): string[] {
    return this.places.map(({ client }) => `127.0.0.1:${client}`);
  }

  dataDir({ name }: Place): string {
    return join(this.#folder, name);
  }

  process({ name }: Place): OwnEtcd {
    const running = this.#running.get(name);
    if (running === undefined) throw new Error(`${name} was never started`);
    return running;
  }

  /**
   * @param env additional environment variables
   * @param command the command to run instead of Node with bin/etcd.js
   */
  start(place: Place, env: Readonly<Record<string, string>> = {}, command?: readonly [string, ...string[]]): void {
    const { name, peer } = place;
    const flags = [
      `--name=${name}`,
      `--initial-advertise-peer-urls=${this.#scheme}://127.0.0.1:${peer}`,
      `--initial-cluster=${this.places.map((each) => `${each.name}=${this.#scheme}://127.0.0.1:${each.peer}`).join(',')}`,
    ];
    this.#run(place, flags, env, command);
  }

  /** Starts a member that was added later, with the settings that `member add` printed and a new data directory. */
  join(place: Place, settings: Readonly<Record<string, string>>, command?: readonly [string, ...string[]]): void {
    rmSync(this.dataDir(place), { recursive: true, force: true });
    this.#run(place, [], settings, command);
  }

  #run(
    place: Place,
    own: readonly string[],
    env: Readonly<Record<string, string>>,
    command: readonly [string, ...string[]] | undefined,
  ): void {
    const { client, peer } = place;
    const flags = [
      ...own,
      `--data-dir=${this.dataDir(place)}`,
      `--listen-client-urls=${this.#scheme}://127.0.0.1:${client}`,
      `--advertise-client-urls=${this.#scheme}://127.0.0.1:${client}`,
      `--listen-peer-urls=${this.#scheme}://127.0.0.1:${peer}`,
      ...this.#tlsFlags,
      ...(this.#options.flags ?? []),
    ];
    this.#running.set(place.name, new OwnEtcd(flags, env, command));
  }

  /** Waits until these members answer clients. @throws Error with the log of a member that exits or takes minutes */
  async ready(places: readonly Place[] = this.places): Promise<void> {
    await Promise.all(
      places.map(async (place) => {
        const etcd = this.process(place);
        const sinceMs = performance.now();
        while (!etcd.log.includes('ready to serve client requests')) {
          if (etcd.hasEnded) throw new Error(`${place.name} ended before it was ready:\n${etcd.log}`);
          if (performance.now() - sinceMs > READY_MS) throw new Error(`${place.name} is not ready:\n${etcd.log}`);
          await sleep(5);
        }
      }),
    );
  }

  kill(place: Place): Promise<Ended> {
    return this.process(place).stop('SIGKILL');
  }

  /** Opens a new connection to one member. The caller must close it. */
  channel({ client }: Place, options: ChannelOptions = {}): Channel {
    const trust = this.caFile === undefined ? {} : { tls: { ca: readFileSync(this.caFile) } };
    return new Channel({ kind: 'tcp', host: '127.0.0.1', port: client }, { ...trust, ...options });
  }

  /** Kills all members and removes their data. */
  async end(): Promise<void> {
    await Promise.all([...this.#running.values()].map((etcd) => etcd.stop('SIGKILL')));
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
