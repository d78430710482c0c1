/** Incidents with mutual TLS whose cures lead over several hosts or commands. Each step is taken only if it was printed. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { describeIncidents, firstCommandOf, nextFix } from './incident.ts';
import { failsToStart, follow, MANIFESTS, onNode } from './on-node.ts';
import { hostsIn } from './read-screen.ts';
import { endpointsOf, eventually, type Scene } from './scene.ts';
import { issue, secured } from './secured.ts';

const withoutOwnNetwork = (command: string): string | undefined =>
  spawnSync('unshare', ['-rmn', 'sh', '-c', command]).status === 0
    ? undefined
    : `needs "${command}" in a network namespace`;

const KUBEADM_FILES = [
  'apiserver-etcd-client',
  ...['m1', 'm2', 'm3'].flatMap((name) => [`${name}/server`, `${name}/peer`]),
];
const OUTER_ADDRESS = '192.0.2.10';

/** Follows a fix that leads to the third host, and returns the fix that `doctor` prints there. */
function goToThirdHost(scene: Scene, fix: string): Promise<string> {
  expect(hostsIn(fix)).toEqual(['m3']);
  expect(firstCommandOf(fix)).toBe('etcdctl doctor --local');
  // The scene's API server belongs to the first host.
  rmSync(join(scene.directory, MANIFESTS, 'kube-apiserver.yaml'));
  return nextFix(scene, onNode(scene, scene.host(3)));
}

describeIncidents('the screen leads all the way to a healthy cluster', [
  {
    cause: 'a member that is merely stopped',
    code: 'member-unreachable',
    async build(scene) {
      const hosts = await secured(scene, 3);
      await scene.host(3).stop();
      await scene.settles();
      return [endpointsOf(...hosts)];
    },
    async cure(scene, fix) {
      expect(await goToThirdHost(scene, fix)).toMatch(/^on m3: let the kubelet start etcd/);
      scene.host(3).start();
    },
  },
  {
    cause: 'a damaged write-ahead log, through its own host and member replace',
    code: 'member-unreachable',
    async build(scene) {
      const hosts = await secured(scene, 3);
      const third = scene.host(3);
      for (const value of ['damaged-value', 'later', 'last']) await third.go('put', 'key', value);
      await third.stop();
      const folder = join(third.dataDir, 'member/wal');
      const file = join(folder, readdirSync(folder).find((name) => name.endsWith('.wal')) ?? '');
      const bytes = readFileSync(file);
      bytes.write('garbage', bytes.indexOf('damaged-value'));
      writeFileSync(file, bytes);
      await failsToStart(third, {}, /crc mismatch/);
      await scene.settles();
      return [endpointsOf(...hosts)];
    },
    async cure(scene, fix) {
      const third = scene.host(3);
      expect(await scene.paste(`! etcdutl inspect '${third.dataDir}' 2>&1`)).toContain('etcdctl doctor --local');
      await follow(scene, third, await goToThirdHost(scene, fix));
    },
  },
  {
    cause: "a cluster that was restarted after all of kubeadm's certificates had expired",
    code: 'certificate-expired',
    async build(scene) {
      const hosts = await secured(scene, 3);
      for (const host of hosts) await host.stop();
      for (const name of KUBEADM_FILES) await issue(scene, name, { days: -1 });
      for (const host of hosts) host.start();
      for (const host of hosts) await host.logs(/has expired|bad certificate/);
      return onNode(scene, scene.host(1));
    },
    async cure(scene, fix) {
      expect(fix).toMatch(/^on [^:]*m1.*`kubeadm alpha certs renew all`.*the same on each node/);
      for (const name of KUBEADM_FILES) await issue(scene, name);
    },
  },
  {
    cause: 'a firewall in front of a peer URL with a host name',
    code: 'peer-url-unreachable',
    obstacle: withoutOwnNetwork('ip link && nft list ruleset'),
    async build(scene) {
      const useSourcePorts = (range: string) => scene.shell(`echo ${range} >/proc/sys/net/ipv4/ip_local_port_range`);
      await scene.isolate();
      await useSourcePorts('40000 49999');
      for (const number of [1, 2, 3]) scene.host(number).peerName = `m${number}.test`;
      const hosts = await secured(scene, 3);
      const third = scene.host(3);
      // All members connect from one address. After this restart, the source ports tell the third member's connections apart.
      await third.stop();
      await scene.settles();
      await useSourcePorts('50000 59999');
      third.start();
      await third.serves();
      const rules = [`ip daddr ${third.address}`, 'tcp sport 50000-59999'].map(
        (match) => `${match} tcp dport 9380 reject with tcp reset;`,
      );
      await scene.shell(
        `nft 'table ip wall { chain out { type filter hook output priority 0; ${rules.join(' ')} }; }'`,
      );
      await eventually(async () =>
        expect(await third.go('endpoint', 'status', '-w=fields')).toContain('"Leader" : 0\n'),
      );
      await scene.host(1).serves();
      return [endpointsOf(...hosts)];
    },
    async cure(scene, fix) {
      expect(fix).toMatch(/^on m3: open that port/);
      expect(fix).not.toContain('--listen-peer-urls=');
      await scene.shell('nft delete table ip wall');
    },
  },
  {
    cause: "a member that listens only on loopback, and is called at its host's address",
    code: 'client-port-local',
    obstacle: withoutOwnNetwork('ip link'),
    async build(scene) {
      await scene.isolate();
      await scene.shell(`ip address add ${OUTER_ADDRESS}/32 dev lo`);
      await secured(scene, 1);
      await issue(scene, 'm1/server', { hosts: [scene.address(1), '127.0.0.1', OUTER_ADDRESS] });
      return [...onNode(scene, scene.host(1)), ...scene.clientFlags, `--endpoints=https://${OUTER_ADDRESS}:9379`];
    },
    async cure(scene, fix) {
      await follow(scene, scene.host(1), fix);
      await scene.go(`--endpoints=https://${OUTER_ADDRESS}:9379`, 'endpoint', 'health');
    },
  },
]);
