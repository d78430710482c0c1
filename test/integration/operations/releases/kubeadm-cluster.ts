/**
 * Starts members as kubeadm does: clients and peers need certificates, and each member has its own peer certificate.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { EtcdRelease } from '../../../support/servers/binaries.ts';
import { EtcdMember } from '../../../support/servers/etcd-member.ts';
import { untilVersionAgreed } from '../../../support/servers/etcd-server.ts';
import { Gateway } from '../../../support/servers/gateway.ts';
import { issueAuthority, writePair } from '../../../support/pki.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { run, type RunOptions } from '../../../support/processes/run.ts';
import { subject } from '../../../support/processes/subject.ts';
import { wordsOf } from '../../../support/words.ts';

export const QUOTA_BYTES = 2_000_000;
const HEALTHY_WITHIN_MS = 55_000;

/** Starts m1 to m3. The ports of m4 are reserved. */
export async function startKubeadmCluster(release: EtcdRelease) {
  const directory = await mkdtemp(join(tmpdir(), 'kubeadm-'));
  const authority = await issueAuthority('etcd-ca');
  const pair = await authority.issue({ commonName: 'node', hosts: ['127.0.0.1', 'localhost'] });
  const ca = (await writePair(directory, 'ca', authority)).cert;
  const peer = await writePair(directory, 'peer', pair);
  const ports = await lastingPorts(8);
  const endpoint = (n: number): string => `127.0.0.1:${ports[2 * n - 2]}`;
  const peerUrl = (n: number): string => `https://127.0.0.1:${ports[2 * n - 1]}`;
  const members = new Map<number, EtcdMember>();
  const gateways = [1, 2, 3, 4].map((n) => new Gateway(endpoint(n), { ca: authority.cert, ...pair }));
  const start = (n: number, cluster = [1, 2, 3], state = 'new'): void => {
    const flags = [
      ...['listen', 'advertise'].map((flag) => `--${flag}-client-urls=https://${endpoint(n)}`),
      ...['listen', 'initial-advertise'].map((flag) => `--${flag}-peer-urls=${peerUrl(n)}`),
      ...['', 'peer-'].flatMap((of) => [
        `--${of}cert-file=${peer.cert}`,
        `--${of}key-file=${peer.key}`,
        `--${of}trusted-ca-file=${ca}`,
        `--${of}client-cert-auth`,
      ]),
      `--initial-cluster=${cluster.map((each) => `m${each}=${peerUrl(each)}`).join(',')}`,
      `--initial-cluster-state=${state}`,
      `--quota-backend-bytes=${QUOTA_BYTES}`,
    ];
    members.set(n, new EtcdMember({ binary: release.etcd, name: `m${n}`, directory, flags }));
    members.get(n)!.start();
  };
  const untilHealthy = async (n: number): Promise<void> => {
    const endMs = performance.now() + HEALTHY_WITHIN_MS;
    while (!(await gateways[n - 1]!.health().catch(() => false))) {
      if (!members.get(n)!.alive || performance.now() > endMs) throw new Error(members.get(n)!.logTail());
      await sleep(50);
    }
  };
  /**
   * Runs a tool as a typical alias does: endpoints without a scheme, the peer certificate as client certificate, and
   * ETCDCTL_API=3.
   */
  const aliasOf =
    (tool: string) =>
    async (line: string, { env, ...options }: Partial<RunOptions> = {}, through = [1, 2, 3]) => {
      const tls = ['--cacert', ca, '--cert', peer.cert, '--key', peer.key];
      const { stdout, stderr, exitCode } = await run({
        argv: [tool, '--endpoints', through.map(endpoint).join(','), ...tls, ...wordsOf(line)],
        cwd: directory,
        env: { PATH: process.env.PATH, HOME: directory, ETCDCTL_API: '3', ...env },
        timeoutMs: 60_000,
        ...options,
      });
      return { code: exitCode, out: stdout.toString(), err: stderr.toString() };
    };
  for (const n of [1, 2, 3]) start(n);
  await Promise.all([1, 2, 3].map(untilHealthy));
  await Promise.all(gateways.slice(0, 3).map(untilVersionAgreed));
  return {
    directory,
    members,
    gateways,
    endpoint,
    peerUrl,
    start,
    untilHealthy,
    tls: { ca, ...peer },
    ours: aliasOf(subject('etcdctl')),
    theirs: aliasOf(release.etcdctl),
    async stop(): Promise<void> {
      for (const gateway of gateways) gateway.close();
      await Promise.all([...members.values()].map((member) => member.kill()));
      await rm(directory, { recursive: true, force: true });
    },
  };
}
