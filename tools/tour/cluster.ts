import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Cluster, startCluster } from '../../src/embed/index.ts';

/** The cluster for the tour, and the environment variables that connect etcdctl to it. */
export interface TourCluster {
  readonly cluster: Cluster;
  readonly env: Readonly<Record<string, string>>;
}

/** Starts three members with TLS, and writes the client's certificates to `directory`. */
export async function startTourCluster(directory: string): Promise<TourCluster> {
  const cluster = await startCluster({ size: 3, tls: true });
  const write = (name: string, pem: string | undefined): string => {
    const path = join(directory, name);
    writeFileSync(path, pem ?? '', { mode: 0o600 });
    return path;
  };
  return {
    cluster,
    env: {
      // Without their scheme, the three endpoints fit into one line of a printed command.
      ETCDCTL_ENDPOINTS: cluster.endpoints.map((url) => new URL(url).host).join(','),
      ETCDCTL_CACERT: write('ca.crt', cluster.tls?.ca),
      ETCDCTL_CERT: write('client.crt', cluster.tls?.cert),
      ETCDCTL_KEY: write('client.key', cluster.tls?.key),
    },
  };
}
