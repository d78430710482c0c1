/** Three members behind a scripted kubectl. Nothing listens at the client URLs that they advertise. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { OwnEtcd } from '../../../support/servers/own-etcd.ts';
import { issueAuthority, writePair } from '../../../support/pki.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import type { Script } from './scripted-kubectl.ts';

export interface Pods {
  readonly script: Script;
  readonly members: readonly OwnEtcd[];
  readonly urls: readonly string[];
  /** Where the members listen. All advertise the first of these ports. */
  readonly ports: readonly number[];
}

/** Writes the scripted kubectl to the folder `bin`. */
export function installKubectl(home: string): void {
  const source = readFileSync(new URL('scripted-kubectl.ts', import.meta.url), 'utf8');
  const { code } = transformSync(source, { loader: 'ts', format: 'cjs' });
  mkdirSync(join(home, 'bin'));
  writeFileSync(join(home, 'bin/kubectl'), `#!${process.execPath}\n${code}`, { mode: 0o755 });
}

/** Writes the certificates to `home`, and kubectl to its folder `bin`. */
export async function startPods(home: string): Promise<Pods> {
  installKubectl(home);
  const authority = await issueAuthority('etcd-ca');
  const client = await authority.issue({ commonName: 'root' });
  await writePair(home, 'ca', authority);
  await writePair(home, 'client', client);
  const ports = await lastingPorts(6);
  const urls = [1, 2, 3].map((n) => `https://127.0.1.${n}:${ports[0]}`);
  const peers = ports.slice(3).map((port) => `http://127.0.0.1:${port}`);
  const commands = await Promise.all(
    urls.map(async (url, n) => {
      const hosts = ['127.0.0.1', new URL(url).hostname];
      const { cert, key } = await writePair(home, `m${n}`, await authority.issue({ commonName: 'etcd', hosts }));
      return [
        `--name=m${n}`,
        `--data-dir=${home}/data${n}`,
        `--listen-client-urls=https://127.0.0.1:${ports[n]}`,
        `--advertise-client-urls=${url}`,
        `--listen-peer-urls=${peers[n]}`,
        `--initial-advertise-peer-urls=${peers[n]}`,
        `--initial-cluster=${peers.map((peer, m) => `m${m}=${peer}`).join()}`,
        `--cert-file=${cert}`,
        `--key-file=${key}`,
        `--trusted-ca-file=${home}/ca.crt`,
        '--client-cert-auth',
      ];
    }),
  );
  const script = {
    pods: commands.map((command, n) => ({
      metadata: { name: `etcd-${n}`, namespace: 'kube-system', labels: { component: 'etcd' } },
      spec: {
        nodeName: `node-${n}`,
        containers: [{ name: 'etcd', command, volumeMounts: [{ name: 'pki', mountPath: '/pki' }] }],
        volumes: [{ name: 'pki', hostPath: { path: '/node/pki' } }],
      },
      status: { phase: 'Running' },
    })),
    ports: Object.fromEntries(urls.map((_, n) => [`etcd-${n}:${ports[0]}`, ports[n]])),
    programs: { 'etcd-1': 'sh', 'etcd-2': 'cat' },
    fields: {
      'jsonpath={.data.ca\\.crt}': authority.cert,
      'jsonpath={.data.tls\\.crt}': btoa(client.cert),
      'jsonpath={.data.tls\\.key}': btoa(client.key),
    },
  };
  return { script, members: commands.map((flags) => new OwnEtcd(flags)), urls, ports };
}
