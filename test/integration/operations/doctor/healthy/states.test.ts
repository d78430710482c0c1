/**
 * The table of healthy and passing states. In each state, plain `doctor` runs once on real etcd and must raise nothing,
 * and neither must the members' logs. The checks of speed run too, so this file needs the machine to itself.
 */
import { createCipheriv, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { findReleases, SERIES, type Series } from '../../../../support/servers/binaries.ts';
import { DEPTH } from '../../../../support/depth.ts';
import { describeReleases } from '../../../../support/servers/describe-etcd.ts';
import { until } from '../../../../support/until.ts';
import { whyNoStrace } from '../incidents/load.ts';
import { onNode, put } from '../incidents/on-node.ts';
import { endpointsOf, type Flags, type Host, initialCluster, Scene } from '../incidents/scene.ts';
import {
  beginDefrag,
  kubeadmPki,
  onChineseNode,
  post,
  putOldAutoCertificate,
  shortLivedPki,
  startedCalls,
  withAutoTls,
  withPlainLoopbackUrl,
  withTls,
  write,
} from './set-ups.ts';
import { besideOtherData } from './beside-data.ts';
import { logging, one, restore, type State, three } from './state.ts';
import { needsWholeMachine } from '../../../../support/budget/share.ts';

// A plain `doctor` judges the speed of the disk and the members.
needsWholeMachine();

/** From outside, and on the node of the first host. */
const bothWays = (scene: Scene, ...hosts: [Host, ...Host[]]): string[][] => [
  [endpointsOf(...hosts)],
  onNode(scene, hosts[0]),
];

async function join(scene: Scene, members: readonly Host[], host: Host, ...flags: string[]): Promise<void> {
  await scene.host(1).go('member', 'add', host.name, `--peer-urls=${host.peerUrl}`, ...flags);
  const cluster = initialCluster([...members, host]);
  host.start({ ...scene.host(1).flags, 'initial-cluster': cluster, 'initial-cluster-state': 'existing' });
  await host.go('get', 'health', '--consistency=s');
}

async function withLearner(scene: Scene, flags: Flags = {}): Promise<[voter: Host, learner: Host]> {
  const voter = await one(scene, flags);
  await join(scene, [voter], scene.host(2), '--learner');
  return [voter, scene.host(2)];
}

/** Opens a connection and closes it at once, as the health check of a load balancer does. */
async function checkPort(url: string): Promise<void> {
  const { hostname, port } = new URL(url);
  const socket = connect(Number(port), hostname);
  await once(socket, 'connect');
  socket.destroy();
}

function encrypted(secret: Buffer, object: object): Buffer {
  const iv = randomBytes(16);
  const cipher = createCipheriv('aes-256-cbc', secret, iv);
  const header = Buffer.from('k8s:enc:aescbc:v1:1:');
  return Buffer.concat([header, iv, cipher.update(JSON.stringify(object)), cipher.final()]);
}

const object = (kind: string, name: string, namespace?: string): object => ({
  kind,
  apiVersion: 'v1',
  metadata: { name, namespace },
});

const states: readonly State[] = [
  { title: 'a fresh member', build: async (scene) => bothWays(scene, await one(scene)) },
  { title: 'a fresh cluster of three', build: async (scene) => bothWays(scene, ...(await three(scene))) },
  {
    title: 'a cluster after a rolling restart',
    async build(scene) {
      const hosts = await three(scene);
      for (const host of hosts) {
        await host.process.stop();
        host.start();
        await host.serves();
      }
      return bothWays(scene, ...hosts);
    },
  },
  {
    title: 'a cluster that two members have joined',
    async build(scene) {
      const hosts: [Host, ...Host[]] = [await one(scene)];
      for (const host of [scene.host(2), scene.host(3)]) {
        await join(scene, hosts, host);
        await host.serves();
        hosts.push(host);
      }
      return [[endpointsOf(...hosts)], onNode(scene, scene.host(3))];
    },
  },
  {
    title: 'a cluster that was restored from a snapshot',
    async build(scene) {
      const hosts = await three(scene);
      await hosts[0].go('snapshot', 'save', 'backup.db');
      for (const host of hosts) await host.wipe();
      for (const host of hosts) await restore(scene, host, hosts);
      for (const host of hosts) host.start();
      for (const host of hosts) await host.serves();
      return bothWays(scene, ...hosts);
    },
  },
  ...besideOtherData,
  {
    title: "kubeadm's certificates, with a load balancer that checks the ports",
    async build(scene) {
      const hosts = await three(scene, withTls(scene, await kubeadmPki(scene)));
      const urls = hosts.flatMap(({ clientUrl, peerUrl }) => [clientUrl, peerUrl]);
      for (let round = 0; round < 20; round++) await Promise.all(urls.map(checkPort));
      return bothWays(scene, ...hosts);
    },
  },
  { title: 'a cluster with TLS that also has a plain loopback URL', build: withPlainLoopbackUrl },
  {
    title: 'a node with another zone and language',
    build: (scene) => onChineseNode(scene, logging(scene)),
    shows: /"source":"[^"]*journal/,
  },
  {
    title: 'short-lived certificates that are being renewed',
    build: async (scene) => bothWays(scene, ...(await three(scene, withTls(scene, await shortLivedPki(scene))))),
  },
  {
    title: 'members with auto-TLS',
    build: async (scene) => bothWays(scene, ...(await three(scene, withAutoTls(scene)))),
  },
  {
    title: 'members whose auto-TLS peer certificates have expired',
    async build(scene) {
      for (const number of [1, 2, 3]) await putOldAutoCertificate(scene, scene.host(number), 'peer');
      return bothWays(scene, ...(await three(scene, withAutoTls(scene))));
    },
  },
  {
    title: 'a member whose auto-TLS certificate has expired, for clients that do not verify it',
    async build(scene) {
      await putOldAutoCertificate(scene, scene.host(1), 'client');
      return [[endpointsOf(await one(scene, withAutoTls(scene)))]];
    },
  },
  {
    title: 'a learner, whichever member is asked',
    needsLearners: true,
    reminder: 'learner-ready',
    async build(scene) {
      const [voter, learner] = await withLearner(scene);
      return [[endpointsOf(voter)], [endpointsOf(learner, voter)], ...bothWays(scene, learner)];
    },
  },
  {
    title: 'a learner that is the only endpoint of a cluster with TLS and a password',
    needsLearners: true,
    reminder: 'learner-ready',
    async build(scene) {
      const [voter, learner] = await withLearner(scene, withTls(scene, await kubeadmPki(scene)));
      await voter.go('user', 'add', 'root:secret');
      await voter.go('auth', 'enable');
      return bothWays(scene, learner).map((args) => [...args, '--user=root:secret']);
    },
  },
  {
    title: 'a member that is being defragmented',
    needsStrace: true,
    shows: /is being defragmented/,
    async build(scene) {
      const hosts = await three(scene);
      onTestFinished(await beginDefrag(scene, hosts[0]));
      return [[endpointsOf(hosts[1])], ...bothWays(scene, ...hosts)];
    },
  },
  {
    title: 'reads that waited for a defragmentation, on a member that has also sent snapshots',
    needsStrace: true,
    async build(scene) {
      const host = await one(scene);
      for (let number = 0; number < 5; number++) await write(scene, host, `large/${number}`, randomBytes(1_000_000));
      for (const name of ['a.db', 'b.db']) await host.go('snapshot', 'save', name);
      const read = (): Promise<void> => post(scene, host, 'kv/range', { key: btoa('small') });
      const before = await startedCalls(host, 'Range');
      const finish = await beginDefrag(scene, host);
      const reads = Array.from({ length: 15 }, read);
      await until(async () => (await startedCalls(host, 'Range')) >= before + reads.length);
      // etcd counts a request as slow after 100 ms.
      await sleep(500);
      await Promise.all([finish(), ...reads]);
      for (let count = 0; count < 100; count++) await read();
      return bothWays(scene, host);
    },
  },
  {
    title: "OpenShift's objects, which three API servers have encrypted with their own keys",
    shows: /another API server/,
    async build(scene) {
      const host = await one(scene);
      const [own, other] = [randomBytes(32), randomBytes(32)];
      await write(scene, host, '/kubernetes.io/namespaces/shop', JSON.stringify(object('Namespace', 'shop')));
      await write(scene, host, '/kubernetes.io/secrets/shop/db', encrypted(own, object('Secret', 'db', 'shop')));
      await write(scene, host, '/openshift.io/routes/shop/web', encrypted(other, object('Route', 'web', 'shop')));
      await write(scene, host, '/openshift.io/oauth/accesstokens/a', encrypted(other, object('OAuthAccessToken', 'a')));
      const providers = [{ aescbc: { keys: [{ name: '1', secret: own.toString('base64') }] } }, { identity: {} }];
      const config = { kind: 'EncryptionConfiguration', resources: [{ resources: ['secrets'], providers }] };
      return [[endpointsOf(host), `--encryption-config=${put(scene, 'encryption.json', JSON.stringify(config))}`]];
    },
  },
];

/** etcd 3.3 and the newest release, or every release in a soak. */
const releases = findReleases(process.env, SERIES).filter(
  ({ series }, at, all) => DEPTH === 'soak' || series === '3.3' || at === all.length - 1,
);

const appliesTo = (series: Series, { needsLearners }: State): boolean => !(needsLearners && series === '3.3');

describeReleases(releases, 'healthy states of etcd', (release) => {
  for (const state of states.filter((each) => appliesTo(release.series, each))) {
    it(`doctor raises nothing for ${state.title}`, async ({ skip }) => {
      const reason = state.needsStrace && whyNoStrace();
      if (reason) skip(reason);
      const scene = new Scene(release);
      onTestFinished(() => scene.end());
      const expected = state.reminder === undefined ? [] : [state.reminder];
      for (const args of await state.build(scene)) {
        const { exitCode, findings, output } = await scene.doctor(...args);
        const raised = { args, exitCode, codes: findings.map(({ code }) => code) };
        expect(raised, JSON.stringify(findings, undefined, 1)).toEqual({ args, exitCode: 0, codes: expected });
        expect(output).toMatch(state.shows ?? /"checks"/);
      }
      const logs = readdirSync(scene.directory).filter((name) => name.endsWith('.log'));
      expect(logs).toContain('m1.log');
      for (const log of logs) {
        const { exitCode, findings } = await scene.doctor(`--log=${log}`);
        expect({ log, exitCode, findings }).toEqual({ log, exitCode: 0, findings: [] });
      }
    });
  }

  it('in the middle of a restore, doctor names the restore, and its first advice is to finish it', async () => {
    const scene = new Scene(release);
    onTestFinished(() => scene.end());
    const hosts = await three(scene);
    await hosts[0].go('snapshot', 'save', 'backup.db');
    for (const [at, host] of hosts.slice(0, 2).entries()) {
      await host.wipe();
      await restore(scene, host, hosts);
      host.start();
      await until(() =>
        fetch(`${host.peerUrl}/members`).then(
          ({ ok }) => ok,
          () => false,
        ),
      );
      // The old cluster serves until two members are restored. From then on, the restored cluster serves.
      await hosts[at === 0 ? 1 : 0].serves();
      for (const args of bothWays(scene, ...hosts)) {
        const { firstFix, output } = await scene.doctor(...args);
        expect(firstFix, output).toMatch(/^if a restore is under way, keep the restored data/);
        expect(output).toMatch(/a restore from a snapshot has reached only some|was restored from a snapshot at/);
      }
    }
  });

  it('doctor says that the only member is being defragmented, and does not pass the cluster', async ({ skip }) => {
    const reason = whyNoStrace();
    if (reason) skip(reason);
    const scene = new Scene(release);
    onTestFinished(() => scene.end());
    const host = await one(scene);
    onTestFinished(await beginDefrag(scene, host));
    for (const args of bothWays(scene, host)) {
      const { exitCode, findings, firstFix, output } = await scene.doctor(...args);
      expect(firstFix, output).toMatch(/^do not restart it/);
      expect(findings.filter(({ level }) => level === 'fail')).toEqual([]);
      expect(exitCode).not.toBe(0);
    }
  });
});
