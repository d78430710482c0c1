import { Deadline } from '../../src/base/index.ts';
import { kv } from '../../src/protocol/wire/services/kv.ts';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import { OwnCluster, type OwnClusterOptions } from '../support/servers/own-cluster.ts';
import { allServers, type Command } from './contenders.ts';
import { findLoadClients, type Load } from './load.ts';
import { cpuMsOfAll } from './measure.ts';
import type { Point, Report } from './report.ts';

/** The number of requests measured while the server's JIT is still cold. After twice as many, it counts as warm. */
const FIRST = 20_000;
const IN_FLIGHT = 100;
const TURNS = 3;
/** The same sizes as in etcd's own tests of watch delays caused by large reads. */
const LARGE = { keys: 100, valueBytes: 50_000, ranges: 150, inFlight: 10 };

/** One kind of load to send to a server. The steps run in order. */
interface Step {
  readonly label: string;
  readonly unit: '/s' | 'MB/s';
  /** The size of each request. */
  readonly bytes?: number;
  /** Runs before the step, and is not timed. */
  readonly prepare?: (cluster: OwnCluster) => Promise<void>;
  readonly count: number;
  readonly send: (endpoint: string, share: Omit<Load, 'inFlight'>) => Promise<void>;
}

/** Benchmarks our server processes against real etcd. Both write their logs to this disk with fsync. */
export async function processBench(report: Report, release: EtcdRelease, size: 1 | 3): Promise<void> {
  const steps = stepsFor(size);
  const layouts = [false, true].map((hasTls) => {
    // These benchmarks take long, so the Node build runs only with one member and without TLS.
    const servers = [...allServers([release])].slice(0, size === 1 && !hasTls ? 3 : 2);
    return { hasTls, servers, points: steps.map(() => new Map(servers.map(([name]) => [name, [] as Point[]]))) };
  });
  // Plaintext and TLS alternate too, so that their rates can be compared.
  for (let turn = 0; turn < TURNS; turn += 1) {
    for (const { hasTls, servers, points } of layouts) {
      for (const [name, command] of servers) {
        await onServers({ size, hasTls }, command, async (cluster) => {
          for (const [at, step] of steps.entries()) points[at]!.get(name)!.push(await measure(cluster, step));
        });
      }
    }
  }
  const { puts, ranges } = findLoadClients();
  for (const { hasTls, points } of layouts) {
    report.section(`Server, ${size === 1 ? 'one member' : 'three members'}${hasTls ? ', TLS' : ''}`);
    for (const [at, { label, unit }] of steps.entries()) report.figure(label, unit, points[at]!);
    report.note(
      `${IN_FLIGHT} requests are in flight over all members. Puts come from ${puts.name}, ranges from ${ranges.name}.`,
    );
    report.note('CPU time is that of all members, for each request.');
  }
}

function stepsFor(size: number): readonly Step[] {
  const { puts, ranges } = findLoadClients();
  const inFlight = Math.ceil(IN_FLIGHT / size);
  const put: Step['send'] = (endpoint, share) => puts.put(endpoint, { ...share, inFlight });
  const get: Step['send'] = (endpoint, share) => ranges.range(endpoint, { ...share, inFlight }, 'key');
  const warmUp = (send: Step['send']) => (cluster: OwnCluster) => spread(cluster, FIRST, send);
  const small: readonly Step[] = [
    { label: `first ${FIRST} puts`, unit: '/s', count: FIRST, send: put },
    { label: 'puts, warm', unit: '/s', count: FIRST, send: put, prepare: warmUp(put) },
    { label: 'linearizable ranges of a key, warm', unit: '/s', count: 2 * FIRST, send: get, prepare: warmUp(get) },
  ];
  if (size === 3) return small;
  const large: Step = {
    label: `ranges of 5 MB, ${LARGE.inFlight} at a time`,
    unit: 'MB/s',
    bytes: LARGE.keys * LARGE.valueBytes,
    count: LARGE.ranges,
    prepare: fillLarge,
    send: readLarge,
  };
  return [...small, large];
}

async function measure(cluster: OwnCluster, { prepare, count, send, bytes }: Step): Promise<Point> {
  await prepare?.(cluster);
  const cpuMs = (): number => cpuMsOfAll(cluster.places.map((place) => cluster.process(place).pid)) ?? Number.NaN;
  const [beganMs, cpuBefore] = [performance.now(), cpuMs()];
  await spread(cluster, count, send);
  const perSecond = (count * 1000) / (performance.now() - beganMs);
  const cpu = ((cpuMs() - cpuBefore) * 1000) / count;
  return {
    value: bytes === undefined ? perSecond : (perSecond * bytes) / 1e6,
    cpu: Number.isNaN(cpu) ? undefined : cpu,
  };
}

/** Spreads the requests over all members concurrently. */
async function spread(cluster: OwnCluster, count: number, send: Step['send']): Promise<void> {
  const each = Math.ceil(count / cluster.endpoints.length);
  await Promise.all(cluster.endpoints.map((endpoint) => send(endpoint, { count: each, caFile: cluster.caFile })));
}

const readLarge: Step['send'] = (endpoint, share) =>
  findLoadClients().ranges.range(endpoint, { ...share, inFlight: LARGE.inFlight }, 'large/', 'large0');

async function fillLarge(cluster: OwnCluster): Promise<void> {
  const channel = cluster.channel(cluster.places[0]!);
  const value = Buffer.alloc(LARGE.valueBytes, 'v');
  for (let index = 0; index < LARGE.keys; index += 1)
    await channel.unary(kv.put, { key: Buffer.from(`large/${index}`), value }, { deadline: Deadline.after(60_000) });
  channel.close();
}

/** Starts new servers, runs the work, and deletes their data afterwards. */
async function onServers<T>(
  layout: OwnClusterOptions,
  command: Command,
  work: (cluster: OwnCluster) => Promise<T>,
): Promise<T> {
  const cluster = await OwnCluster.plan(layout);
  try {
    for (const place of cluster.places) cluster.start(place, {}, command);
    await cluster.ready();
    // The range that is measured reads this key.
    const channel = cluster.channel(cluster.places[0]!);
    const put = { key: Buffer.from('key'), value: Buffer.alloc(100, 'v') };
    await channel.unary(kv.put, put, { deadline: Deadline.after(60_000) });
    channel.close();
    return await work(cluster);
  } finally {
    await cluster.end();
  }
}
