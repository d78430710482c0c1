/**
 * Restores a snapshot of each release and lets our server write to the new cluster's log. A real member of each later
 * release must then read that log, both on the same data directory and as another member of the cluster.
 */
import { cp, mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { DIRECTORY_VARIABLES, type EtcdRelease, findReleases, SERIES } from '../../../support/servers/binaries.ts';
import { EtcdMember } from '../../../support/servers/etcd-member.ts';
import { startCluster } from '../../../support/servers/etcd-server.ts';
import { base64, Gateway } from '../../../support/servers/gateway.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { until } from '../../../support/until.ts';
import { serverSubject } from '../../../support/processes/subject.ts';
import { byOurs, byTheirs } from './restored-cluster.ts';
import { saveSnapshot, tool } from './source-cluster.ts';

const TIMEOUT_MS = 180_000;
const OURS = serverSubject();
const TRIED = SERIES.filter((series) => series !== '3.3');
const releases = findReleases(process.env, TRIED);
for (const series of TRIED) {
  if (releases.some((release) => release.series === series)) continue;
  console.log(`*** SKIPPED: no etcd ${series} (${DIRECTORY_VARIABLES[series]}=<directory>) to try snapshots with ***`);
}

const directory = temporaryFolder('matrix-');
beforeAll(async () => {
  for (const release of releases) {
    const source = await startCluster({ release });
    try {
      await source.gateway.call('kv/put', { key: base64('from'), value: base64(release.series) });
      await cp(await saveSnapshot(source, false), join(directory, release.series));
    } finally {
      await source.stop();
    }
  }
}, TIMEOUT_MS);

/** Members restored from one snapshot. Each can be run by our server or by real etcd. */
class Restored {
  readonly #directory: string;
  readonly #ports: readonly number[];
  readonly #running = new Map<number, EtcdMember>();

  private constructor(at: string, ports: readonly number[]) {
    this.#directory = at;
    this.#ports = ports;
  }

  static async of(series: string, size: number, restorer = byOurs()): Promise<Restored> {
    const restored = new Restored(await mkdtemp(join(directory, 'r-')), await lastingPorts(2 * size));
    for (let i = 0; i < size; i++) {
      const { name, dataDirectory: dataDir } = restored.#member(i, OURS, []);
      const place = { name, dataDir, peerUrl: restored.#peerUrl(i), initialCluster: restored.#initialCluster };
      await restorer({ snapshot: join(directory, series), ...place });
    }
    return restored;
  }

  /** Starts a member with the given server binary, which may differ from the binary that ran it before. */
  start(i: number, binary: string, flags: readonly string[] = []): void {
    const member = this.#member(i, binary, flags);
    member.start();
    this.#running.set(i, member);
  }

  async kill(i: number): Promise<void> {
    await this.#running.get(i)?.kill();
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#running.values()].map((member) => member.kill()));
  }

  /** Waits until a member answers. Fails with the member's log if it exits first. */
  async serving(i: number): Promise<Gateway> {
    const gateway = new Gateway(`127.0.0.1:${this.#ports[2 * i]}`);
    await until(async () => {
      const member = this.#running.get(i);
      if (member?.alive !== true) throw new Error(`a member ended\n${member?.logTail()}`);
      return gateway.health().catch(() => false);
    });
    return gateway;
  }

  /** Runs the release's own etcdctl against all members. */
  ask({ etcdctl }: EtcdRelease, ...words: readonly string[]): Promise<string> {
    const endpoints = this.#ports.filter((_, i) => i % 2 === 0).map((port) => `127.0.0.1:${port}`);
    return tool(etcdctl, `--endpoints=${endpoints.join(',')}`, '--write-out=json', ...words);
  }

  get #initialCluster(): string {
    return this.#ports.flatMap((_, i) => (i % 2 === 0 ? `m${i / 2}=${this.#peerUrl(i / 2)}` : [])).join(',');
  }

  #peerUrl(i: number): string {
    return `http://127.0.0.1:${this.#ports[2 * i + 1]}`;
  }

  #member(i: number, binary: string, flags: readonly string[]): EtcdMember {
    const clientUrl = `http://127.0.0.1:${this.#ports[2 * i]}`;
    return new EtcdMember({
      binary,
      name: `m${i}`,
      directory: this.#directory,
      flags: [
        `--listen-client-urls=${clientUrl}`,
        `--advertise-client-urls=${clientUrl}`,
        `--listen-peer-urls=${this.#peerUrl(i)}`,
        `--initial-advertise-peer-urls=${this.#peerUrl(i)}`,
        `--initial-cluster=${this.#initialCluster}`,
        ...flags,
      ],
    });
  }
}

const valueOf = async (gateway: Gateway, key: string): Promise<string> => {
  const { kvs = [] } = await gateway.call<{ kvs?: { value: string }[] }>('kv/range', { key: base64(key) });
  return Buffer.from(kvs[0]?.value ?? '', 'base64').toString();
};

const pairs = releases.flatMap((source, i) =>
  releases.slice(i).map((reader): [string, string, EtcdRelease] => [source.series, reader.version, reader]),
);

describe.skipIf(pairs.length === 0)('data that our server writes after a snapshot restore', () => {
  it.each(pairs)(
    'after a snapshot of %s is restored and our server writes to it, etcd %s can read the data directory',
    async (series, _, reader) => {
      const restored = await Restored.of(series, 1);
      try {
        // An older release refuses the files of a 3.7 cluster, whichever server wrote them.
        restored.start(0, OURS, reader.series === '3.7' ? [] : [`--emulated-version=${reader.series}`]);
        await (await restored.serving(0)).call('kv/put', { key: base64('by'), value: base64('ours') });
        await restored.kill(0);
        restored.start(0, reader.etcd);
        const theirs = await restored.serving(0);
        expect([await valueOf(theirs, 'from'), await valueOf(theirs, 'by')]).toEqual([series, 'ours']);
      } finally {
        await restored.stop();
      }
    },
    TIMEOUT_MS,
  );

  it.each(pairs)(
    "after a snapshot of %s is restored, etcd %s replicates our server's writes as another member, across restarts",
    async (series, _, reader) => {
      const restored = await Restored.of(series, 3);
      const binaries = [OURS, OURS, reader.etcd];
      try {
        for (const [i, binary] of binaries.entries()) restored.start(i, binary);
        for (const [i, binary] of binaries.entries()) {
          await Promise.all(binaries.map((_binary, each) => restored.serving(each)));
          await restored.kill(i);
          const other = await restored.serving((i + 1) % 3);
          await other.call('kv/put', { key: base64('round'), value: base64(String(i)) });
          restored.start(i, binary);
        }
        const gateways = await Promise.all(binaries.map((_binary, each) => restored.serving(each)));
        for (const gateway of gateways) {
          expect([await valueOf(gateway, 'from'), await valueOf(gateway, 'round')]).toEqual([series, '2']);
        }
        // etcd 3.4 serves hashes over gRPC, but not through its gateway.
        const hashes = (await restored.ask(reader, 'endpoint', 'hashkv')).match(/"hash":\d+/g);
        expect(hashes).toHaveLength(3);
        expect(new Set(hashes).size).toBe(1);
      } finally {
        await restored.stop();
      }
    },
    TIMEOUT_MS,
  );
});

const etcd34 = releases.find(({ series }) => series === '3.4');

// etcdctl 3.4 leaves the original cluster's members in the database, so etcd 3.7 cannot elect a leader on it.
describe.skipIf(etcd34 === undefined)('our server on a data directory that etcdctl 3.4 restored', () => {
  it.each(releases.map(({ series }) => series))(
    'our server starts on a snapshot of %s that etcdctl 3.4 restored',
    async (series) => {
      const restored = await Restored.of(series, 1, byTheirs(etcd34!));
      try {
        restored.start(0, OURS);
        expect(await valueOf(await restored.serving(0), 'from')).toBe(series);
      } finally {
        await restored.stop();
      }
    },
    TIMEOUT_MS,
  );
});
