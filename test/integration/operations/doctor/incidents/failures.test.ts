// @also standalone
/** Failures of one member or of a client, which the state of the cluster or of the node shows. */
import { spawn } from 'node:child_process';
import { copyFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { expect } from 'vitest';
import { SERIES } from '../../../../support/servers/binaries.ts';
import { post } from '../healthy/set-ups.ts';
import { commandIn, describeIncidents, firstCommandOf } from './incident.ts';
import { fill, metricOf, restart } from './load.ts';
import { failsToStart, onNode, put } from './on-node.ts';
import { endpointsOf, eventually, initialCluster, memberId, type Scene, whyNoNamespaces } from './scene.ts';
import { issue, secured, tlsFlags } from './secured.ts';

/** For each scene, the function that ends the program which causes its fault. */
const culprits = new WeakMap<Scene, () => unknown>();
const QUOTA = 4_000_000;

const jwt = (scene: Scene, name: string): string =>
  `jwt,pub-key=${join(scene.directory, `${name}.pub`)},priv-key=${join(scene.directory, `${name}.key`)},sign-method=RS256`;

const hostsFile = (scene: Scene, text: string): void => writeFileSync(join(scene.directory, 'hosts'), text);

/** Three members in a network of their own, which know each other by name. */
async function withNames(scene: Scene) {
  await scene.isolate();
  for (const number of [1, 2, 3]) scene.host(number).peerName = `m${number}.test`;
  return scene.three();
}

describeIncidents('a failure', [
  {
    cause: 'a database that history has filled to its quota',
    code: 'alarm-nospace',
    build: async (scene) => {
      const hosts = await scene.three({ 'quota-backend-bytes': String(QUOTA) });
      await expect(fill(hosts[0], 2 * QUOTA, () => 'status')).rejects.toThrow('database space exceeded');
      return [endpointsOf(...hosts)];
    },
  },
  {
    cause: 'an alarm CORRUPT that stays after the data agrees again',
    code: 'alarm-corrupt',
    build: async (scene) => {
      const hosts = await scene.three();
      const memberID = BigInt(`0x${await memberId(hosts[0], hosts[2])}`).toString();
      await post(scene, hosts[0], 'maintenance/alarm', { action: 'ACTIVATE', alarm: 'CORRUPT', memberID });
      return [endpointsOf(...hosts)];
    },
    cure: async (scene, fix) => {
      expect(firstCommandOf(fix)).toContain('doctor --hash');
      for (const words of ['--only=hash', 'alarm disarm']) await scene.paste(commandIn(fix, words));
    },
  },
  {
    cause: 'an endpoint of another cluster',
    code: 'endpoint-not-a-member',
    build: async (scene) => {
      const hosts = await scene.three();
      scene.host(4).start();
      await scene.host(4).serves();
      return [endpointsOf(...hosts, scene.host(4)), '--only=members'];
    },
    cure: async (scene, fix) => {
      expect(fix).toMatch(/^correct --endpoints/);
      // The other cluster is not expected to have the kept key.
      await scene.host(4).stop();
      return [endpointsOf(...scene.running)];
    },
  },
  {
    cause: "a member that advertises another member's client URL",
    code: 'wrong-member',
    notOn: { '3.3': 'came with etcd 3.4' },
    build: async (scene) => {
      // With metrics, doctor would see that m3 works, and take it for a member that is out of reach.
      for (const host of [1, 2, 3].map((number) => scene.host(number)))
        host.flags = { 'listen-metrics-urls': undefined, 'listen-client-http-urls': `http://${host.address}:9382` };
      scene.host(3).flags = { ...scene.host(3).flags, 'advertise-client-urls': scene.host(2).clientUrl };
      const hosts = await scene.three();
      await scene.settles();
      return [endpointsOf(hosts[0]), '--only=members'];
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('correct its --advertise-client-urls');
      await restart(scene.host(3), { 'advertise-client-urls': scene.host(3).clientUrl });
    },
  },
  {
    cause: 'a member with other JWT settings',
    code: 'token-refused',
    build: async (scene) => {
      for (const name of ['right', 'other'])
        await scene.paste(
          `openssl genrsa -traditional -out ${name}.key 2048 && openssl rsa -in ${name}.key -pubout -out ${name}.pub`,
        );
      const cost = scene.release.series === '3.3' ? undefined : '4';
      const hosts = await scene.three({ 'auth-token': jwt(scene, 'right'), 'bcrypt-cost': cost });
      await hosts[0].go('user', 'add', 'root:secret');
      await hosts[0].go('auth', 'enable');
      scene.clientFlags = ['--user=root:secret'];
      await hosts[2].process.stop();
      // Later releases derive the public key from the private key, and etcd 3.3 has no option for the TTL.
      const right = jwt(scene, 'right');
      hosts[2].start({ 'auth-token': cost ? `${right},ttl=-1h` : right.replace('right.pub', 'other.pub') });
      // Go's client logs in again and again, and then reports only a timeout.
      await eventually(async () => {
        await scene.go(endpointsOf(hosts[2]), 'get', 'a').catch(() => undefined);
        expect(readFileSync(hosts[2].process.logPath, 'utf8')).toMatch(/invalid auth token|failed to parse/);
      });
      return [endpointsOf(hosts[0]), '--command-timeout=15s', '--dial-timeout=15s'];
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('the same --auth-token and keys');
      await restart(scene.host(3), { 'auth-token': jwt(scene, 'right') });
    },
  },
  {
    cause: 'a leader that refuses its own token, and so revokes no lease',
    code: 'leases-not-expiring',
    notOn: Object.fromEntries(
      SERIES.filter((each) => each !== '3.3').map((each) => [each, 'only etcd 3.3 has this bug']),
    ),
    remains: ['even-voters'],
    build: async (scene) => {
      await secured(scene, 1);
      const [first, second] = [scene.host(1), scene.host(2)];
      for (const user of ['root', 'kube-admin']) {
        await first.go('user', 'add', `${user}:secret`);
        await first.go('user', 'grant-role', user, 'root');
      }
      await first.go('auth', 'enable');
      // After these restarts, the first member has to send a snapshot.
      await restart(first, { 'snapshot-count': '5' });
      for (let count = 0; count < 12; count++) await first.go('put', 'key', 'value');
      await restart(first, {});
      await scene.paste('mkdir pki/m2 && cp pki/ca.crt pki/m2');
      for (const name of ['m2/server', 'm2/peer']) await issue(scene, name);
      await first.go('member', 'add', 'm2', `--peer-urls=${second.peerUrl}`);
      const joining = { 'initial-cluster': initialCluster([first, second]), 'initial-cluster-state': 'existing' };
      second.start({ ...joining, ...tlsFlags(scene, second) });
      await second.serves();
      await first.go('move-leader', await memberId(first, second));
      const [, id = ''] = (await second.go('lease', 'grant', '2')).split(' ');
      await eventually(async () =>
        expect(await second.go('lease', 'timetolive', id)).toMatch(/remaining\(-(1[2-9]|[2-9]\d)s/),
      );
      return [endpointsOf(first, second)];
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('restart etcd on the leader');
      await restart(scene.host(2), {});
      await eventually(async () => expect(await scene.host(1).go('lease', 'list')).toContain('found 0 leases'));
    },
  },
  {
    cause: 'a certificate file that is gone',
    code: 'certificate-invalid',
    build: async (scene) => {
      await secured(scene, 3);
      renameSync(join(scene.directory, 'pki/m1/server.crt'), join(scene.directory, 'server.crt'));
      return onNode(scene, scene.host(1));
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('restore the file in PEM format');
      renameSync(join(scene.directory, 'server.crt'), join(scene.directory, 'pki/m1/server.crt'));
    },
  },
  {
    cause: 'a certificate from a machine whose clock is ahead',
    code: 'certificate-not-yet-valid',
    build: async (scene) => {
      const hosts = await secured(scene, 3);
      await issue(scene, 'm2/peer', { fromDays: 1 });
      return [endpointsOf(...hosts)];
    },
    cure: async (scene, fix) => {
      expect(fix).toMatch(/kubeadm certs renew etcd-peer/);
      await issue(scene, 'm2/peer');
    },
  },
  {
    cause: 'another program at the peer port',
    code: 'port-in-use',
    build: async (scene) => {
      const host = await scene.one();
      await host.stop();
      const server = createServer((socket) => socket.destroy())
        .listen(9380, host.address)
        .unref();
      culprits.set(scene, () => new Promise((resolve) => server.close(resolve)));
      await failsToStart(host, {}, /address already in use/);
      return onNode(scene, host);
    },
    cure: async (scene, fix) => {
      expect(fix).toMatch(/stop the program .*:9380.*; then .*start/);
      await culprits.get(scene)?.();
      scene.host(1).start();
      return onNode(scene, scene.host(1));
    },
  },
  {
    cause: 'a tool that holds the lock on the database',
    code: 'data-locked',
    build: async (scene) => {
      const host = await scene.one({ ...(scene.release.series !== '3.3' && { 'log-level': 'info' }) });
      await host.process.stop();
      const holder = spawn('flock', ['--no-fork', join(host.dataDir, 'member/snap/db'), 'sh', '-c', 'echo; exec cat']);
      await new Promise((resolve) => holder.stdout.once('data', resolve));
      culprits.set(scene, () => holder.kill());
      host.start();
      await host.logs(/another etcd process is using|db file is flocked/);
      return [...onNode(scene, host), '--log=m1.log'];
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('a tool that has member/snap/db open');
      culprits.get(scene)?.();
    },
  },
  {
    cause: 'the file of a killed defragmentation',
    code: 'defrag-copy-stale',
    notOn: Object.fromEntries(
      ['3.4', '3.5', '3.6', '3.7'].map((series) => [series, 'it does not use that file again']),
    ),
    build: async (scene) => {
      const host = await scene.one();
      copyFileSync(join(host.dataDir, 'member/snap/db'), join(host.dataDir, 'member/snap/db.tmp'));
      return onNode(scene, host);
    },
    cure: async (scene, fix) => {
      await scene.paste(fix.slice(fix.indexOf('rm ')));
    },
  },
  {
    cause: 'a client that leaks connections up to the limit of open files',
    code: 'many-open-files',
    build: async (scene) => {
      scene.host(1).wrapper = ['prlimit', '--nofile=1024'];
      const host = await scene.one();
      const sockets: Socket[] = Array.from({ length: 830 }, () =>
        connect(9379, host.address)
          .on('error', () => {})
          .unref(),
      );
      culprits.set(scene, () => sockets.map((socket) => socket.destroy()));
      await eventually(async () => expect(await metricOf(host, 'process_open_fds')).toBeGreaterThan(830));
      return [endpointsOf(host), '--only=files'];
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('raise the limit');
      scene.host(1).wrapper = ['prlimit', '--nofile=4096'];
      await restart(scene.host(1));
      culprits.get(scene)?.();
    },
  },
  {
    cause: 'names of the other members that no longer resolve',
    code: 'peer-name-unresolved',
    obstacle: whyNoNamespaces(),
    build: async (scene) => {
      const hosts = await withNames(scene);
      const names = readFileSync(join(scene.directory, 'hosts'), 'utf8');
      culprits.set(scene, () => hostsFile(scene, names));
      for (const host of hosts) await host.stop();
      hostsFile(scene, names.replace(/^.*\.test\n/gm, ''));
      for (const host of hosts) host.start();
      await hosts[0].logs(/lookup m[23]\.test/);
      return onNode(scene, hosts[0]);
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('make these names resolve on every node');
      culprits.get(scene)?.();
    },
    remains: ['plaintext'],
  },
  {
    cause: 'a proxy variable that catches the peer connections',
    code: 'peers-behind-proxy',
    obstacle: whyNoNamespaces(),
    build: async (scene) => {
      const hosts = await withNames(scene);
      const variable = `HTTP_PROXY=http://${scene.address(9)}:3128`;
      for (const host of hosts) await host.stop();
      for (const host of hosts) {
        host.wrapper = ['env', variable];
        host.start();
      }
      for (const host of hosts) await host.logs(/proxyconnect/);
      const args = onNode(scene, hosts[0]);
      put(scene, '/proc/100/environ', `${variable}\0`);
      return args;
    },
    cure: async (scene, fix) => {
      const names = /add (\S+) to NO_PROXY in etcd's environment on every member/.exec(fix)?.[1];
      for (const host of scene.running) {
        await host.stop();
        host.wrapper = [...host.wrapper, `NO_PROXY=${names}`];
        host.start();
      }
      return onNode(scene, scene.host(1));
    },
    remains: ['plaintext'],
  },
]);
