/** The two kinds of servers that the matrix runs on, behind one interface. Members are numbered from 0. */
import { dirname, join } from 'node:path';
import { vi } from 'vitest';
import { startCluster } from '../../src/embed/index.ts';
import { Member } from '../../src/member/index.ts';
import { EtcdMember } from '../support/etcd-member.ts';
import { Link } from '../support/link.ts';
import { lastingPorts } from '../support/ports.ts';

export interface ServerOptions {
  readonly size: number;
  readonly quotaBytes?: number;
  readonly maxTxnOps?: number;
  readonly maxRequestBytes?: number;
  /** All members advertise the client URL of the first. */
  readonly sharesClientUrl?: boolean;
  /** The test uses the data directories. Otherwise an embedded cluster is in memory, which is much cheaper. */
  readonly isOnDisk?: boolean;
}

export interface Server {
  readonly name: string;
  readonly clientUrl: string;
  readonly dataDir: string;
  start(): Promise<void> | void;
  kill(): Promise<void>;
  freeze(): void;
}

export interface Servers {
  readonly members: readonly Server[];
  /** Cuts a member off from its peers. Clients still reach it. */
  isolate(index: number, id: bigint): void;
  heal(): void;
  /** @param register adds a learner with this peer URL to the member list */
  addLearner(register: (peerUrl: string) => Promise<unknown>): Promise<void>;
  close(): Promise<void>;
}

export type StartServers = (directory: string, options: ServerOptions) => Promise<Servers>;

/** By the directory of a cluster. `startCluster` has no option for the advertised URL. */
const sharedUrls = new Map<string, readonly string[] | undefined>();
const startMember = Member.start.bind(Member);
vi.spyOn(Member, 'start').mockImplementation((options) => {
  const directory = dirname((options.storage as { dataDir: string }).dataDir);
  if (!sharedUrls.has(directory)) return startMember(options);
  const clientUrls = sharedUrls.get(directory) ?? options.clientUrls;
  sharedUrls.set(directory, clientUrls);
  return startMember({ ...options, clientUrls });
});

/** Each cluster has a loopback address of its own, so that no other test can take the port of a stopped member. */
let clusters = 0;
function nextHost(): string {
  clusters += 1;
  return process.platform === 'linux'
    ? `127.${1 + (process.pid % 250)}.${clusters >> 7}.${1 + (clusters % 128)}`
    : '127.0.0.1';
}

export const embedded: StartServers = async (directory, { sharesClientUrl, isOnDisk, ...options }) => {
  if (sharesClientUrl) sharedUrls.set(directory, undefined);
  const listen = { host: nextHost(), port: 0 };
  const cluster = await startCluster({
    ...options,
    listen,
    ...((isOnDisk || sharesClientUrl) && { storage: 'disk', dataDir: directory }),
    startTimeoutMs: 60_000,
  });
  return {
    get members() {
      return cluster.members.map((member) => ({
        name: member.name,
        clientUrl: member.clientUrl!,
        dataDir: join(directory, member.name),
        start: () => member.restart(),
        kill: () => member.kill(),
        freeze: () => member.pause(),
      }));
    },
    isolate: (index) => cluster.network.partition(cluster.members.toSpliced(index, 1)),
    heal: () => cluster.network.heal(),
    addLearner: async () => void (await cluster.addLearner()),
    async close() {
      await Promise.all(cluster.members.map((member) => member.kill()));
      await cluster.stop();
    },
  };
};

/** Processes of `binary`, whose peers connect through links that can be silenced. */
export const processes =
  (binary: string): StartServers =>
  async (directory, { size, quotaBytes, maxTxnOps, maxRequestBytes, sharesClientUrl }) => {
    const host = nextHost();
    const ports = await lastingPorts(2 * (size + 1));
    const peerPorts = ports.splice(size + 1);
    const links = await Promise.all(peerPorts.map((port) => Link.to(port)));
    const peerUrls = links.map(({ port }) => `http://127.0.0.1:${port}`);
    const clientUrls = ports.map((port) => `http://${host}:${port}`);
    const launch = (index: number): Server => {
      const name = `m${index + 1}`;
      const peers = peerUrls.slice(0, Math.max(size, index + 1));
      const flags = Object.entries({
        'listen-client-urls': clientUrls[index],
        'advertise-client-urls': clientUrls[sharesClientUrl ? 0 : index],
        'listen-peer-urls': `http://127.0.0.1:${peerPorts[index]}`,
        'initial-advertise-peer-urls': peerUrls[index],
        'initial-cluster': peers.map((url, at) => `m${at + 1}=${url}`).join(','),
        'initial-cluster-state': index < size ? 'new' : 'existing',
        'bcrypt-cost': 4,
        'quota-backend-bytes': quotaBytes,
        'max-txn-ops': maxTxnOps,
        'max-request-bytes': maxRequestBytes,
      }).flatMap(([flag, value]) => (value === undefined ? [] : `--${flag}=${value}`));
      const member = new EtcdMember({ binary, name, directory, flags });
      member.start();
      return {
        name,
        clientUrl: clientUrls[index]!,
        dataDir: member.dataDirectory,
        start: () => member.start(),
        kill: () => member.kill(),
        freeze: () => member.pause(),
      };
    };
    const members = Array.from({ length: size }, (_, index) => launch(index));
    return {
      members,
      isolate(index, id) {
        for (const [at, link] of links.entries()) link.silence((from) => at === index || from === id.toString(16));
      },
      heal: () => links.forEach((link) => link.heal()),
      async addLearner(register) {
        await register(peerUrls[size]!);
        members.push(launch(size));
      },
      async close() {
        await Promise.all(members.map((member) => member.kill()));
        for (const link of links) link.close();
      },
    };
  };
