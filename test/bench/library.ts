import { Etcd3 } from 'etcd3';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import { startCluster } from '../support/servers/etcd-server.ts';
import { clientPackage } from './package.ts';
import type { Point, Report } from './report.ts';

const IN_FLIGHT = 100;
const REQUESTS = 5000;
const EVENTS = 50_000;
/**
 * Several watches run at once, because the server sends each watch a batch only every 100 ms. A single watch would
 * mostly wait.
 */
const WATCHES = 8;
/**
 * A server sends 1000 revisions per message. With many more events per revision, the message would be too large for
 * etcd3.
 */
const EVENTS_PER_REVISION = 20;
const TURNS = 5;
const VALUE = 'v'.repeat(100);

/** The operations that are measured for both packages. */
interface Contender {
  readonly put: (key: string) => Promise<unknown>;
  readonly get: (key: string) => Promise<unknown>;
  /** Resolves after `count` changes since a revision have been received. */
  readonly watch: (fromRevision: bigint, count: number) => Promise<void>;
}

/** Benchmarks our client library against the package etcd3, in one process and with one real etcd member. */
export async function libraryBench(report: Report, release: EtcdRelease): Promise<void> {
  report.section('Client for Node programs', { goal: "two thirds of etcd3's time for a request" });
  report.note(`${IN_FLIGHT} requests are in flight. ${WATCHES} watches read ${EVENTS} changes each from the history.`);
  report.note("CPU time is the client's, for each request or change.");
  const cluster = await startCluster({ release });
  const endpoint = `http://${cluster.endpoints[0]}`;
  const [etcd, etcd3] = [await clientPackage().connect({ endpoints: endpoint }), new Etcd3({ hosts: endpoint })];
  const contenders: Readonly<Record<string, Contender>> = {
    etcd3: {
      put: (key) => etcd3.put(key).value(VALUE).exec(),
      get: (key) => etcd3.get(key).string(),
      watch: (revision, count) => watchEtcd3(etcd3, revision, count),
    },
    ours: {
      put: (key) => etcd.put(key, VALUE),
      get: (key) => etcd.get(key),
      watch: async (fromRevision, count) => {
        let seen = 0;
        for await (const { key } of await etcd.watch({ prefix: 'key' }, { fromRevision })) {
          if (key !== '' && (seen += 1) === count) break;
        }
      },
    },
  };
  try {
    const revision = await etcd.put('key0', VALUE);
    const changes = Array.from({ length: EVENTS_PER_REVISION }, (_, index) => ({ put: `key${index}`, value: VALUE }));
    await inFlight(EVENTS / EVENTS_PER_REVISION, () => etcd.transaction({ do: changes }));
    const kinds: Readonly<Record<string, { readonly count: number; readonly run: (one: Contender) => Promise<void> }>> =
      {
        puts: { count: REQUESTS, run: ({ put }) => inFlight(REQUESTS, put) },
        gets: { count: REQUESTS, run: ({ get }) => inFlight(REQUESTS, get) },
        'events of watches': {
          count: WATCHES * EVENTS,
          run: async ({ watch }) => {
            await Promise.all(Array.from({ length: WATCHES }, () => watch(revision, EVENTS)));
          },
        },
      };
    for (const [kind, { count, run }] of Object.entries(kinds)) {
      const points = new Map(Object.keys(contenders).map((name) => [name, [] as Point[]]));
      for (let turn = -1; turn < TURNS; turn++) {
        for (const [name, contender] of Object.entries(contenders)) {
          const point = await measure(count, () => run(contender));
          // The first turn is a warm-up for the JIT compiler, and is not counted.
          if (turn >= 0) points.get(name)?.push(point);
        }
      }
      report.figure(kind, '/s', points);
    }
  } finally {
    await etcd.close();
    etcd3.close();
    await cluster.stop();
  }
}

async function measure(count: number, run: () => Promise<void>): Promise<Point> {
  const [beganMs, before] = [performance.now(), process.cpuUsage()];
  await run();
  const { user, system } = process.cpuUsage(before);
  return { value: (count * 1000) / (performance.now() - beganMs), cpu: (user + system) / count };
}

async function inFlight(count: number, call: (key: string) => Promise<unknown>): Promise<void> {
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < count) await call(`key${next++ % 1000}`);
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, worker));
}

async function watchEtcd3(client: Etcd3, revision: bigint, count: number): Promise<void> {
  const watcher = await client.watch().prefix('key').startRevision(String(revision)).create();
  await new Promise<void>((resolve, reject) => {
    let seen = 0;
    watcher.on('error', reject);
    watcher.on('put', () => {
      if ((seen += 1) === count) resolve();
    });
  });
  await watcher.cancel();
}
