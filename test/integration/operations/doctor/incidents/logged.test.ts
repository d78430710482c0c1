/** Faults that only etcd's log shows. */
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { findReleases, SERIES } from '../../../../support/servers/binaries.ts';
import { describeIncidents, type Incident } from './incident.ts';
import { tamperWithSyncs, whyNoStrace } from './load.ts';
import { failsToStart, onNode } from './on-node.ts';
import { eventually, type Flags, type Host, type Scene } from './scene.ts';
import { secured } from './secured.ts';

const logging = ({ release }: Scene): Flags => (release.series === '3.3' ? {} : { 'log-level': 'info' });
const withLog = (scene: Scene, host: Host): string[] => [...onNode(scene, host), `--log=${host.name}.log`];
const releaseOf = (series: string) => findReleases(process.env, SERIES).find((each) => each.series === series);

/** Checks that the fix says what the test then does, and starts m3 again. */
const startAfter =
  (words: RegExp, repair: (host: Host, scene: Scene) => unknown): NonNullable<Incident['cure']> =>
  async (scene, fix) => {
    expect(fix).toMatch(words);
    const host = scene.host(3);
    await repair(host, scene);
    host.start();
    await host.serves();
    return withLog(scene, host);
  };

const plainClients = new WeakMap<Scene, NodeJS.Timeout>();

describeIncidents('in its log', [
  {
    cause: 'a client that keeps calling a TLS port in plaintext',
    code: 'scheme-differs',
    build: async (scene) => {
      scene.host(1).flags = logging(scene);
      await secured(scene, 1);
      const host = scene.host(1);
      // A run of doctor without certificates is rejected in the same way, and must leave no finding.
      await scene.paste(`etcdctl doctor --endpoints=http://${host.address}:9379 || true`);
      await host.logs(/does not look like a TLS handshake|oversized record/);
      expect((await scene.doctor(...withLog(scene, host), '--only=log')).findings).toEqual([]);
      const knock = () =>
        connect(9379, host.address)
          .on('error', () => {})
          .resume()
          .end('GET / HTTP/1.1\r\n\r\n');
      plainClients.set(scene, setInterval(knock, 500).unref());
      // Only its duration tells such a client from doctor.
      await sleep(31_000);
      return withLog(scene, host);
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('make that client use https://');
      clearInterval(plainClients.get(scene));
      // doctor takes a complaint of the last 15 seconds as going on.
      await sleep(16_000);
    },
  },
  {
    cause: 'a disk that answers a sync with an error',
    code: 'disk-failing',
    obstacle: whyNoStrace(),
    build: async (scene) => {
      const [first, , third] = await scene.three(logging(scene));
      const writeUntilEnd = async () => {
        await first.go('put', 'a', 'b');
        await eventually(() => expect(third.process.alive).toBe(false));
      };
      // If a sync of the database fails first, the bbolt of etcd 3.3 may panic without naming the disk.
      const log = join(scene.directory, 'm3.data/member/wal/0000000000000000-0000000000000000.wal');
      await tamperWithSyncs(third, 'error=EIO', writeUntilEnd, log);
      return withLog(scene, third);
    },
    cure: startAfter(/Copy the data directory to a sound disk/, async (host, scene) => {
      await scene.shell('mkdir sound && cp -a m3.data sound');
      host.dataDir = join(scene.directory, 'sound/m3.data');
    }),
  },
  {
    cause: 'a limit on the address space',
    code: 'out-of-memory',
    build: async (scene) => {
      const [, , third] = await scene.three(logging(scene));
      await third.process.stop();
      third.wrapper = ['prlimit', `--as=${8 * 2 ** 30}`];
      await failsToStart(third, {}, /cannot allocate memory/);
      return withLog(scene, third);
    },
    cure: startAfter(/remove any limit on its address space/, (host) => (host.wrapper = [])),
  },
  {
    cause: 'an older release on the data of a later release',
    code: 'release-refuses-data',
    notOn: { '3.3': 'this suite runs beside etcd 3.4 and later' },
    build: async (scene) => {
      const [, , third] = await scene.three(logging(scene));
      await third.process.stop();
      third.release = releaseOf('3.3');
      third.wrapper = ['env', '-u', 'ETCD_LOG_LEVEL'];
      await failsToStart(third, { 'log-level': undefined }, /cannot be downgraded/);
      return withLog(scene, third);
    },
    cure: startAfter(/install etcd 3\.\d/, (host, scene) => {
      host.release = undefined;
      host.flags = { ...host.flags, ...logging(scene) };
    }),
  },
  {
    cause: 'a member that was killed',
    code: 'member-killed',
    build: async (scene) => {
      const [, , third] = await scene.three(logging(scene));
      await third.stop();
      return withLog(scene, third);
    },
    cure: startAfter(/find out what kills etcd, and stop it/, () => undefined),
  },
]);
