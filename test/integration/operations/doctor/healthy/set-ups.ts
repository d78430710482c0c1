/** Builds the certificates and the passing states that the table of healthy states needs. */
import 'reflect-metadata';
import { spawn } from 'node:child_process';
import { webcrypto } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as x509 from '@peculiar/x509';
import { type CertificatePair, issueAuthority, issueEtcdPki } from '../../../../../src/server/pki/index.ts';
import { lastingPorts } from '../../../../support/servers/ports.ts';
import { shellQuote } from '../../../../support/processes/run.ts';
import { until } from '../../../../support/until.ts';
import { onNode, put } from '../incidents/on-node.ts';
import type { Flags, Host, Scene } from '../incidents/scene.ts';

export const HOUR_MS = 3_600_000;

const hoursFromNow = (from: number, to: number) => ({
  notBefore: new Date(Date.now() + from * HOUR_MS),
  notAfter: new Date(Date.now() + to * HOUR_MS),
});

interface Pki {
  readonly ca: CertificatePair;
  readonly server: CertificatePair;
  readonly peer: CertificatePair;
  readonly healthcheckClient: CertificatePair;
}

const addressesOf = (scene: Scene): string[] => [1, 2, 3].map((number) => scene.address(number));

export const kubeadmPki = (scene: Scene): Promise<Pki> =>
  issueEtcdPki({ hosts: addressesOf(scene), nodeName: 'node', nowMs: Date.now() });

/** Certificates that live for a day or an hour, at the moment at which cert-manager or step-ca would renew them. */
export async function shortLivedPki(scene: Scene): Promise<Pki> {
  const ca = await issueAuthority('issuer', hoursFromNow(-24, 6 * 24));
  const hosts = [...addressesOf(scene), '127.0.0.1'];
  const member = await ca.issue({ commonName: 'etcd', hosts, usages: ['server', 'client'] }, hoursFromNow(-16, 8));
  const job = await ca.issue({ commonName: 'job', usages: ['client'] }, hoursFromNow(-0.1, 0.9));
  return { ca, server: member, peer: member, healthcheckClient: job };
}

/** Writes the files under kubeadm's names, and returns etcd's flags for them. */
export function withTls(scene: Scene, pki: Pki): Flags {
  const write = (name: string, { cert, key }: CertificatePair) => ({
    cert: put(scene, `/etc/kubernetes/pki/etcd/${name}.crt`, cert),
    key: put(scene, `/etc/kubernetes/pki/etcd/${name}.key`, key),
  });
  const [ca, client] = [write('ca', pki.ca).cert, write('healthcheck-client', pki.healthcheckClient)];
  scene.clientScheme = scene.peerScheme = 'https';
  scene.clientFlags = [`--cacert=${ca}`, `--cert=${client.cert}`, `--key=${client.key}`];
  const flags = (prefix: string, { cert, key }: CertificatePair): Flags => ({
    [`${prefix}cert-file`]: cert,
    [`${prefix}key-file`]: key,
    [`${prefix}trusted-ca-file`]: ca,
    [`${prefix}client-cert-auth`]: 'true',
  });
  return { ...flags('', write('server', pki.server)), ...flags('peer-', write('peer', pki.peer)) };
}

/** The layout of kubeasz and of many guides. Returns the arguments for `doctor` on the node. */
export async function withPlainLoopbackUrl(scene: Scene): Promise<string[][]> {
  const flags = withTls(scene, await kubeadmPki(scene));
  const host = scene.host(1);
  host.flags = { 'listen-client-urls': `${host.clientUrl},http://127.0.0.1:${(await lastingPorts(1))[0]}` };
  await scene.three({ ...flags, ...(scene.release.series !== '3.3' && { 'log-level': 'info' }) });
  const local = onNode(scene, host);
  await scene.paste(`etcdctl endpoint health --cluster ${local.map(shellQuote).join(' ')}`);
  return [local];
}

/** Gives `doctor` the member's log as journalctl prints it there, with a complaint that has ended hours ago. */
export async function onChineseNode(scene: Scene, flags: Flags): Promise<string[][]> {
  const host = await scene.one(flags);
  scene.variables = { TZ: 'Asia/Shanghai', LANG: 'zh_CN.UTF-8' };
  const lineAt = (agoMs: number, text: string): string => {
    const [, month, day, clock] = new Date(Date.now() + 8 * HOUR_MS - agoMs).toISOString().split(/[-T.]/);
    return `${Number(month)}月 ${day} ${clock} node1 etcd[100]: ${text}\n`;
  };
  const start = readFileSync(host.process.logPath, 'utf8').replace(/^\S+ \S+ \w \| [\w/]+: |"ts":"[^"]*",/gm, '');
  const complaint = 'the clock difference against peer 91bc3c398fb3c146 is too high [4.1s > 1s]';
  const lines = [
    ...start
      .trimEnd()
      .split('\n')
      .map((text) => lineAt(6 * HOUR_MS, text)),
    ...Array.from({ length: 20 }, (_, at) => lineAt(5 * HOUR_MS - at * 5000, complaint)),
    lineAt(0, 'finished scheduled compaction at 1 (took 1.2ms)'),
  ];
  const log = `--log=${put(scene, 'journal', lines.join(''))}`;
  return [[log], [log, ...onNode(scene, host)]];
}

export function withAutoTls(scene: Scene): Flags {
  scene.clientScheme = scene.peerScheme = 'https';
  scene.clientFlags = ['--insecure-skip-tls-verify', '--insecure-transport=false'];
  return { 'auto-tls': 'true', 'peer-auto-tls': 'true' };
}

/**
 * Gives a member the certificate that etcd would have made for itself two years ago while listening at 0.0.0.0: it has
 * expired, and names no host. etcd keeps using such a file.
 */
export async function putOldAutoCertificate(scene: Scene, { name }: Host, use: 'client' | 'peer'): Promise<void> {
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
  const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned(
    {
      ...hoursFromNow(-2 * 365 * 24, -365 * 24),
      name: 'O=etcd',
      keys,
      signingAlgorithm: algorithm,
      extensions: [new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth])],
    },
    webcrypto,
  );
  const key = await webcrypto.subtle.exportKey('pkcs8', keys.privateKey);
  const folder = join(`${name}.data`, 'fixtures', use);
  put(scene, join(folder, 'cert.pem'), certificate.toString('pem'));
  put(scene, join(folder, 'key.pem'), x509.PemConverter.encode(key, 'PRIVATE KEY'));
}

/** Sends a request to etcd's JSON gateway, which is much cheaper than starting a process for it. */
export async function post(scene: Scene, host: Host, path: string, body: object): Promise<void> {
  const api = scene.release.series === '3.3' ? 'v3beta' : 'v3';
  const response = await fetch(`${host.clientUrl}/${api}/${path}`, { method: 'POST', body: JSON.stringify(body) });
  const text = await response.text();
  if (!response.ok) throw new Error(`${path}: ${text}`);
}

export const write = (scene: Scene, host: Host, key: string, value: string | Buffer): Promise<void> =>
  post(scene, host, 'kv/put', { key: btoa(key), value: Buffer.from(value).toString('base64') });

/** How many calls of a gRPC method the member has begun to serve. */
export async function startedCalls({ metricsUrl }: Host, method: string): Promise<number> {
  const metrics = await (await fetch(`${metricsUrl}/metrics`)).text();
  return Number(new RegExp(`^grpc_server_started_total.*"${method}".* (\\d+)$`, 'm').exec(metrics)?.[1] ?? 0);
}

/**
 * Starts a defragmentation that lasts, like that of a large database. strace holds up the renaming of the new file.
 * @returns a function that lets the defragmentation finish
 */
export async function beginDefrag(scene: Scene, host: Host): Promise<() => Promise<void>> {
  const rules = ['-e', 'trace=/^rename', '-e', 'inject=/^rename:delay_enter=600s'];
  const tracer = spawn('strace', ['-f', `-p${host.process.pid}`, ...rules]);
  let said = '';
  tracer.stderr.on('data', (chunk) => (said += chunk));
  await until(() => said.includes('attached'));
  const finished = post(scene, host, 'maintenance/defragment', {});
  finished.catch(() => undefined); // awaited below
  await until(() => said.includes('rename'));
  return async () => {
    tracer.kill();
    await finished;
  };
}
