/** Servers that require a certificate, with the files that their clients need. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startCluster } from '../../../../src/embed/index.ts';
import type { EtcdRelease } from '../../../support/servers/binaries.ts';
import { startCluster as startReal } from '../../../support/servers/etcd-server.ts';

export interface SecureServer {
  readonly endpoint: string;
  /** The folder that contains ca.crt, client.crt and client.key. */
  readonly folder: string;
  readonly stop: () => Promise<void>;
}

/**
 * @param release undefined for our server
 * @param folder where to write the files of our server
 */
export async function startSecure(release: EtcdRelease | undefined, folder: string): Promise<SecureServer> {
  if (release !== undefined) {
    const cluster = await startReal({ release, transport: 'mtls' });
    const [endpoint = ''] = cluster.endpoints;
    return {
      endpoint: `https://${endpoint}`,
      folder: cluster.credentials?.directory ?? '',
      stop: () => cluster.stop(),
    };
  }
  const cluster = await startCluster({ tls: true });
  const { ca = '', cert = '', key = '' } = cluster.tls ?? {};
  mkdirSync(folder, { recursive: true });
  for (const [name, pem] of Object.entries({ 'ca.crt': ca, 'client.crt': cert, 'client.key': key })) {
    writeFileSync(join(folder, name), pem, { mode: 0o600 });
  }
  return { endpoint: cluster.endpoints[0] ?? '', folder, stop: () => cluster.stop() };
}
