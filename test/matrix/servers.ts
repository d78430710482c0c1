/** The two kinds of servers that the matrix runs on, behind one interface. Members are numbered from 0. */
import { join } from 'node:path';
import { startCluster } from '../../src/embed/index.ts';
import { Member } from '../../src/server/member/index.ts';
import { grpcOnly } from '../support/servers/balancers.ts';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import { EtcdMember } from '../support/servers/etcd-member.ts';
import { Link } from '../support/servers/link.ts';
import { lastingPorts } from '../support/servers/ports.ts';

export interface ServerOptions {
  readonly size: number;
  readonly quotaBytes?: number;
  readonly maxTxnOps?: number;
  readonly maxRequestBytes?: number;
  /** Makes every member advertise the first member's client URL, or a URL where nothing listens, instead of its own. */
  readonly advertises?: 'first' | 'unreachable';
  /** The client URLs serve no HTTP/1.1, and so no metrics. */
  readonly isGrpcOnly?: boolean;
  /**
   * Set this if the test uses the data directories. Otherwise an embedded cluster runs in memory, which is much
   * cheaper.
   */
  readonly isOnDisk?: boolean;
  /** The keys of the test are stored below this prefix, which a proxy hides from the commands. */
  readonly namespace?: string;
}

export interface Server {
  readonly name: string;
  readonly clientUrl: string;
  readonly gatewayUrl: string;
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

const unreachableUrl = (host: string, index: number): string => `http://${host}:${1 + index}`;

/**
 * Overrides the advertised URLs, keyed by the cluster's host address, because `startCluster` has no option for them.
 */
const advertisers = new Map<string, (index: number, own: string) => string>();
const startMember = Member.start.bind(Member);
// A spy would record its results, and so keep the members of all earlier cells in memory.
Member.start = (options) => {
  const own = options.clientUrls[0]!;
  const advertised = advertisers.get(new URL(own).hostname)?.(Number(options.name.slice(1)) - 1, own);
  return startMember({ ...options, clientUrls: [advertised ?? own] });
};

/** Each cluster has a loopback address of its own, so that no other test can take the port of a stopped member. */
let clusters = 0;
function nextHost(): string {
  clusters += 1;
  return process.platform === 'linux'
    ? `127.${1 + (process.pid % 250)}.${clusters >> 7}.${1 + (clusters % 128)}`
    : '127.0.0.1';
}

export const embedded: StartServers = async (
  directory,
  { advertises, isGrpcOnly, isOnDisk, namespace: _namespace, ...options },
) => {
  const listen = { host: nextHost(), port: 0 };
  const ownUrls: string[] = [];
  const filters = await Promise.all(
    Array.from({ length: isGrpcOnly ? options.size : 0 }, (_, index) => grpcOnly(() => ownUrls[index])),
  );
  let firstUrl: string | undefined;
  advertisers.set(listen.host, (index, own) => {
    ownUrls[index] = own;
    if (advertises === 'first') return (firstUrl ??= own);
    return advertises === 'unreachable' ? unreachableUrl(listen.host, index) : (filters[index]?.url ?? own);
  });
  const cluster = await startCluster({
    ...options,
    listen,
    ...(isOnDisk && { storage: 'disk', dataDir: directory }),
    startTimeoutMs: 60_000,
  });
  return {
    get members() {
      return cluster.members.map((member, index) => ({
        name: member.name,
        clientUrl: filters[index]?.url ?? member.clientUrl!,
        gatewayUrl: member.clientUrl!,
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
      for (const filter of filters) filter.close();
    },
  };
};

/** Starts real etcd processes, using the given releases in turn. Peers connect through links that a test can cut. */
export const processes =
  (...releases: EtcdRelease[]): StartServers =>
  async (directory, { size, quotaBytes, maxTxnOps, maxRequestBytes, advertises, isGrpcOnly }) => {
    const host = nextHost();
    const ports = await lastingPorts(3 * (size + 1));
    const httpUrls = ports.splice(2 * (size + 1)).map((port) => `http://${host}:${port}`);
    const peerPorts = ports.splice(size + 1);
    const links = await Promise.all(peerPorts.map((port) => Link.to(port)));
    const peerUrls = links.map(({ port }) => `http://127.0.0.1:${port}`);
    const clientUrls = ports.map((port) => `http://${host}:${port}`);
    const launch = (index: number): Server => {
      const name = `m${index + 1}`;
      const { etcd: binary, series } = releases[index % releases.length]!;
      const peers = peerUrls.slice(0, Math.max(size, index + 1));
      const flags = Object.entries({
        'listen-client-urls': clientUrls[index],
        'advertise-client-urls':
          advertises === 'unreachable' ? unreachableUrl(host, index) : clientUrls[advertises === 'first' ? 0 : index],
        'listen-client-http-urls': isGrpcOnly ? httpUrls[index] : undefined,
        'listen-peer-urls': `http://127.0.0.1:${peerPorts[index]}`,
        'initial-advertise-peer-urls': peerUrls[index],
        'initial-cluster': peers.map((url, at) => `m${at + 1}=${url}`).join(','),
        'initial-cluster-state': index < size ? 'new' : 'existing',
        'bcrypt-cost': series < '3.4' ? undefined : 4,
        'quota-backend-bytes': quotaBytes,
        'max-txn-ops': maxTxnOps,
        'max-request-bytes': maxRequestBytes,
      }).flatMap(([flag, value]) => (value === undefined ? [] : `--${flag}=${value}`));
      const member = new EtcdMember({ binary, name, directory, flags });
      member.start();
      return {
        name,
        clientUrl: clientUrls[index]!,
        gatewayUrl: (isGrpcOnly ? httpUrls : clientUrls)[index]!,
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
