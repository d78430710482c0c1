import { onTestFinished } from 'vitest';
import { type ClusterOptions, startCluster } from '../../src/embed/index.ts';
import { connect, type ConnectOptions, type Etcd } from '../../src/library/index.ts';
import { Link } from './servers/link.ts';
import { eventually as repeat } from './until.ts';

/** Opens a client that is closed after the test. */
export async function open(options: Omit<ConnectOptions, 'values'>): Promise<Etcd> {
  const etcd = await connect({ timeoutMs: 60_000, ...options });
  onTestFinished(() => etcd.close());
  return etcd;
}

/** Starts a cluster and a client that are stopped after the test. */
export async function setUp(options: ClusterOptions = {}) {
  const cluster = await startCluster({ bcryptCost: 4, ...options });
  onTestFinished(() => cluster.stop());
  const { endpoints, tls, credentials } = cluster;
  const access = {
    endpoints,
    ...(tls && { tls }),
    ...(credentials && { user: { name: 'root', password: credentials.password } }),
  };
  return { cluster, access, etcd: await open(access) };
}

/** Starts a proxy in front of the first endpoint. */
export async function linkTo({ endpoints }: { readonly endpoints: readonly string[] }, port = 0) {
  const link = await Link.to(Number(new URL(endpoints[0]!).port), port);
  onTestFinished(() => link.close());
  return { link, endpoints: `http://127.0.0.1:${link.port}` };
}

export async function all<T>(items: AsyncIterable<T>, map: (item: T) => unknown = (item) => item): Promise<unknown[]> {
  const found = [];
  for await (const item of items) found.push(map(item));
  return found;
}

/** The server runs in this process, so an attempt is cheap and can be repeated often. */
export const eventually = (assert: () => unknown): Promise<unknown> => repeat(assert, { intervalMs: 10 });
