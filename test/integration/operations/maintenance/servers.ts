/** Clusters of server processes whose logs tell when a member was defragmented. */
import { readFileSync } from 'node:fs';
import { findReleases, type EtcdRelease } from '../../../support/servers/binaries.ts';
import { startCluster } from '../../../support/servers/etcd-server.ts';
import { OwnCluster } from '../../../support/servers/own-cluster.ts';

export interface Servers {
  /** host:port of each member, in the order of their names. */
  readonly endpoints: readonly string[];
  readonly names: readonly string[];
  /** Returns the member's log since it was started. */
  log(index: number): string;
  /** Freezes the member's process, which keeps its sockets open but answers nothing. */
  pause(index: number): void;
  resume(index: number): void;
  kill(index: number): Promise<void>;
  stop(): Promise<void>;
}

export interface ServersOptions {
  readonly members?: 1 | 3;
  readonly quotaBytes?: number;
}

export interface Kind {
  readonly name: string;
  start(options?: ServersOptions): Promise<Servers>;
}

/** Our server, and each real etcd from 3.5 on. */
export const kinds: readonly Kind[] = [
  { name: 'our etcd', start: startOwn },
  ...findReleases()
    .filter(({ series }) => series !== '3.4')
    .map((release) => ({
      name: `etcd ${release.version}`,
      start: (options?: ServersOptions) => startReal(release, options),
    })),
];

async function startReal(release: EtcdRelease, { members = 3, quotaBytes }: ServersOptions = {}): Promise<Servers> {
  const cluster = await startCluster({
    release,
    members,
    flags: ['--log-level=info'],
    ...(quotaBytes !== undefined && { quotaBytes }),
  });
  const member = (index: number) => cluster.members[index]!;
  return {
    endpoints: cluster.endpoints,
    names: cluster.members.map(({ name }) => name),
    log: (index) => readFileSync(member(index).logPath, 'utf8'),
    pause: (index) => member(index).pause(),
    resume: (index) => member(index).resume(),
    kill: (index) => member(index).kill(),
    stop: () => cluster.stop(),
  };
}

async function startOwn({ members = 3, quotaBytes }: ServersOptions = {}): Promise<Servers> {
  const cluster = await OwnCluster.started({
    size: members,
    flags: quotaBytes === undefined ? [] : [`--quota-backend-bytes=${quotaBytes}`],
  });
  const member = (index: number) => cluster.process(cluster.places[index]!);
  return {
    endpoints: cluster.endpoints,
    names: cluster.places.map(({ name }) => name),
    log: (index) => member(index).log,
    pause: (index) => void process.kill(member(index).pid, 'SIGSTOP'),
    resume: (index) => void process.kill(member(index).pid, 'SIGCONT'),
    kill: async (index) => void (await cluster.kill(cluster.places[index]!)),
    stop: () => cluster.end(),
  };
}

/** When a member defragmented, in milliseconds since 1970. */
export interface Interval {
  readonly name: string;
  readonly fromMs: number;
  readonly toMs: number;
}

/** The defragmentations in the members' logs, in the order in which they began. */
export function defragmentations(servers: Servers): Interval[] {
  const intervals = servers.names.flatMap((name, index) => {
    const log = servers.log(index);
    const ends = timesOf(log, 'finished defragment');
    return timesOf(log, 'starting defragment').map((fromMs, at) => ({ name, fromMs, toMs: ends[at] ?? Infinity }));
  });
  return intervals.toSorted((a, b) => a.fromMs - b.fromMs);
}

const timesOf = (log: string, message: string): number[] =>
  log
    .split('\n')
    .filter((line) => line.includes(`"msg":"${message}"`))
    .map((line) => Date.parse(/"ts":"([^"]+)"/.exec(line)?.[1] ?? ''));
