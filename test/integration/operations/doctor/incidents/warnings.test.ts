/** Warnings about a cluster that works. Such a cluster has the most to lose from a wrong fix. */
import {
  copyFileSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { dump, load } from 'js-yaml';
import { expect } from 'vitest';
import { findReleases, SERIES } from '../../../../support/servers/binaries.ts';
import { shellQuote } from '../../../../support/processes/run.ts';
import { subject } from '../../../../support/processes/subject.ts';
import { commandIn, describeIncidents } from './incident.ts';
import { metricOf, restart, restartInTurn } from './load.ts';
import { commandOf, MANIFESTS, onNode, put, putProcess } from './on-node.ts';
import { endpointsOf, eventually, type Flags, type Host, memberId, type Scene, whyNoNamespaces } from './scene.ts';
import { authorities, issue, newAuthority, secured, tlsFlags } from './secured.ts';

const releaseOf = (series: string) => findReleases(process.env, SERIES).find((each) => each.series === series);

/** The flags of a part of a fix that take a file, with the host's files. */
function filesIn(scene: Scene, host: Host, text: string): Flags {
  const flags = [...text.matchAll(/--([\w-]+)=FILE/g)].map(([, flag = '']) => flag);
  expect(flags, text).not.toEqual([]);
  return Object.fromEntries(flags.map((flag) => [flag, tlsFlags(scene, host)[flag]]));
}

async function moveToTls(scene: Scene): Promise<string[]> {
  const hosts = scene.running;
  const { findings } = await scene.doctor(endpointsOf(...hosts), '--only=transport');
  const fixOf = ({ name }: Host): string[] =>
    findings.find(({ member }) => member === name)?.fix?.split(/\. (?:Only then|Then) /) ?? [];
  const authority = await newAuthority();
  authorities.set(scene, authority);
  for (const { name } of hosts) {
    put(scene, `/pki/${name}/ca.crt`, authority.cert);
    for (const stem of ['server', 'peer']) await issue(scene, `${name}/${stem}`);
  }
  await restartInTurn(hosts, (host) => filesIn(scene, host, fixOf(host)[0] ?? ''));
  for (const host of hosts) {
    const update = commandIn(fixOf(host)[1] ?? '', 'member update');
    await scene.shell(update.replace('etcdctl', shellQuote(subject('etcdctl'))));
    const url = /--peer-urls=(\S+)/.exec(update)?.[1];
    await restart(host, { 'listen-peer-urls': `https://${host.address}:9380`, 'initial-advertise-peer-urls': url });
  }
  const secure = (host: Host): Flags => ({
    'listen-client-urls': `https://${host.address}:9479`,
    'advertise-client-urls': `https://${host.name}.test:9479`,
  });
  await restartInTurn(hosts, (host) => ({
    ...filesIn(scene, host, fixOf(host)[2] ?? ''),
    'listen-client-urls': `${host.clientUrl},${secure(host)['listen-client-urls']}`,
    'advertise-client-urls': `${host.flags['advertise-client-urls']},${secure(host)['advertise-client-urls']}`,
  }));
  scene.clientScheme = 'https';
  scene.clientPort = 9479;
  scene.clientFlags = ['--cacert=pki/m1/ca.crt'];
  await restartInTurn(hosts, secure);
  return [endpointsOf(...hosts)];
}

/** Gives the manifest of m1 some variables. */
function withVariables(scene: Scene, variables: Readonly<Record<string, string>>): string[] {
  const args = onNode(scene, scene.host(1));
  const file = join(scene.directory, MANIFESTS, 'etcd.yaml');
  const pod = load(readFileSync(file, 'utf8')) as { spec: { containers: [{ env?: object }] } };
  pod.spec.containers[0].env = Object.entries(variables).map(([name, value]) => ({ name, value }));
  writeFileSync(file, dump(pod));
  put(
    scene,
    '/proc/100/environ',
    Object.entries(variables)
      .map(([name, value]) => `${name}=${value}\0`)
      .join(''),
  );
  return args;
}

/** Presents m1 as a unit that has no --data-dir. */
function withoutDataDir(scene: Scene, line: string): string[] {
  const command = commandOf(scene, scene.host(1)).toSpliced(2, 1);
  put(scene, '/etc/systemd/system/etcd.service', `[Service]\n${line}\nExecStart=/usr/bin/${command.join(' ')}\n`);
  putProcess(scene, 100, command);
  rmSync(join(scene.directory, 'proc/100/cwd'), { force: true });
  symlinkSync('/', join(scene.directory, 'proc/100/cwd'));
  return ['--local', `--local-root=${scene.directory}`];
}

/** Shows doctor the program that the kernel reports for the process of m1. */
function withProgram(scene: Scene): string[] {
  const args = onNode(scene, scene.host(1));
  symlinkSync(
    readlinkSync(`/proc/${scene.host(1).process.pid}/exe`).replace(scene.directory, ''),
    join(scene.directory, 'proc/100/exe'),
  );
  symlinkSync(scene.directory, join(scene.directory, 'proc/100/root'));
  return args;
}

/** A later release refuses to start until the cluster has agreed on its version. */
const agreesOn = ({ peerUrl }: Host, series: string): Promise<void> =>
  eventually(async () =>
    expect(await (await fetch(`${peerUrl}/version`)).text()).toContain(`"etcdcluster":"${series}`),
  );

describeIncidents('a warning', [
  {
    cause: 'three members without TLS',
    code: 'plaintext',
    needsVerbose: true,
    obstacle: whyNoNamespaces(),
    build: async (scene) => {
      await scene.isolate();
      for (const host of [1, 2, 3].map((number) => scene.host(number))) {
        host.peerName = `${host.name}.test`;
        host.flags = { 'advertise-client-urls': `http://${host.peerName}:9379` };
      }
      return [endpointsOf(...(await scene.three())), '--only=members,leader,transport'];
    },
    cure: moveToTls,
  },
  {
    cause: 'a fourth voter',
    code: 'even-voters',
    build: async (scene) => {
      const hosts = await scene.three();
      const fourth = scene.host(4);
      const added = await hosts[0].go('member', 'add', fourth.name, `--peer-urls=${fourth.peerUrl}`);
      fourth.start({ 'initial-cluster': /CLUSTER="(.*)"/.exec(added)?.[1], 'initial-cluster-state': 'existing' });
      await scene.settles();
      // All members answer, so no request waits for this timeout.
      return [endpointsOf(...hosts), '--command-timeout=15s'];
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('or remove one');
      await scene.host(1).go('member', 'remove', await memberId(scene.host(1), scene.host(4)));
      await scene.host(4).stop();
    },
  },
  {
    cause: 'a peer certificate that expires soon',
    code: 'certificate-expiring',
    build: async (scene) => {
      const hosts = await secured(scene, 3);
      await issue(scene, 'm2/peer', { days: 25 });
      return [endpointsOf(...hosts)];
    },
    cure: async (scene, fix) => {
      expect(fix).toMatch(/^on m2: .*kubeadm certs renew etcd-peer/);
      await issue(scene, 'm2/peer');
    },
  },
  {
    cause: 'two followers that refuse the certificates of each other',
    code: 'peer-not-connected',
    notOn: { '3.3': 'etcd 3.3 has no metric of the connections to it' },
    build: async (scene) => {
      const hosts = await secured(scene, 3);
      const letFirstLead = () =>
        eventually(async () =>
          scene.go(endpointsOf(...hosts), 'move-leader', await memberId(scene.host(1), scene.host(1))),
        );
      // A member that refuses the leader's certificate never starts to serve.
      await letFirstLead();
      await restartInTurn(hosts.slice(1), () => ({ 'peer-cert-allowed-cn': 'm1' }));
      await letFirstLead();
      for (const host of hosts)
        await eventually(async () =>
          expect(Date.now() / 1000 - (await metricOf(host, 'process_start_time_seconds'))).toBeGreaterThan(7),
        );
      return [endpointsOf(...hosts)];
    },
    cure: async (scene, fix) => {
      expect(fix).toContain(`peer certificates between ${scene.host(2).peerUrl} and ${scene.host(3).peerUrl}`);
      await restartInTurn(scene.running.slice(1), () => ({ 'peer-cert-allowed-cn': undefined }));
    },
  },
  {
    cause: 'a dozen elections',
    code: 'frequent-elections',
    build: async (scene) => {
      const hosts = await scene.three();
      const ids = [await memberId(hosts[0], hosts[0]), await memberId(hosts[0], hosts[1])];
      for (let turn = 0; turn < 13; turn++)
        await eventually(() => scene.go(endpointsOf(...hosts), 'move-leader', ids[turn % 2] ?? ''));
      return [endpointsOf(...hosts)];
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('raise --election-timeout on all members');
      await restartInTurn(scene.running, () => ({ 'election-timeout': '2000' }));
    },
  },
  {
    cause: 'an upgrade that has reached one member',
    code: 'versions-differ',
    obstacle: releaseOf('3.4') && releaseOf('3.5') ? undefined : 'needs etcd 3.4 and 3.5',
    build: async (scene) => {
      const [from, to] = scene.release.series === '3.3' ? ['3.3', '3.4'] : ['3.4', '3.5'];
      for (const number of [1, 2, 3]) scene.host(number).release = releaseOf(from);
      const hosts = await scene.three();
      hosts[0].release = releaseOf(to);
      await agreesOn(hosts[0], from);
      await restartInTurn([hosts[0]]);
      return [endpointsOf(...hosts)];
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('finish the upgrade');
      for (const host of scene.running) host.release = scene.host(1).release;
      await restartInTurn(scene.running.slice(1));
    },
  },
  {
    cause: 'a release with known data faults',
    code: 'release-data-fault',
    needsVerbose: true,
    obstacle: releaseOf('3.4') && releaseOf('3.5') ? undefined : 'needs etcd 3.4 and 3.5',
    notOn: { '3.3': 'this suite runs beside etcd 3.4 and later' },
    build: async (scene) => {
      scene.judgesRelease = true;
      for (const number of [1, 2, 3]) scene.host(number).release = releaseOf('3.4');
      const hosts = await scene.three();
      await agreesOn(hosts[0], '3.4');
      return [endpointsOf(...hosts)];
    },
    cure: async (scene, fix) => {
      expect(fix).toMatch(/^upgrade to 3\.4\.45\. etcd 3\.4 gets no more fixes, so plan the way to 3\.5\./);
      for (const host of scene.running) host.release = releaseOf('3.5');
      await restartInTurn(scene.running);
      // Debian's 3.5 is not the newest release of its series, so the next advice is for a patch release.
      const { findings } = await scene.doctor(endpointsOf(...scene.running), '--only=versions');
      for (const { fix: next } of findings) expect(next).toMatch(/^upgrade to 3\.5\.\d+ or later$/);
      scene.judgesRelease = false;
    },
  },
  {
    cause: 'a package upgrade without a restart',
    code: 'program-replaced',
    build: async (scene) => {
      const etcd = join(scene.directory, 'bin/etcd');
      mkdirSync(join(scene.directory, 'bin'));
      copyFileSync(scene.release.etcd, etcd);
      scene.host(1).release = { ...scene.release, etcd };
      await scene.three();
      copyFileSync(scene.release.etcd, `${etcd}.new`);
      renameSync(`${etcd}.new`, etcd);
      return withProgram(scene);
    },
    cure: async (scene, fix) => {
      expect(fix).toContain('restart etcd');
      await restart(scene.host(1));
      return withProgram(scene);
    },
  },
  {
    cause: 'a misspelt variable',
    code: 'setting-ignored',
    build: async (scene) => {
      await scene.one();
      return withVariables(scene, { ETCD_SNAPSHOT_COUT: '5000' });
    },
    cure: async (scene, fix) => {
      const name = /change ETCD_SNAPSHOT_COUT to (\w+) in .*restart/.exec(fix)?.[1] ?? '';
      scene.host(1).wrapper = ['env', `${name}=5000`];
      await restart(scene.host(1));
      return withVariables(scene, { [name]: '5000' });
    },
  },
  {
    cause: 'a misspelt data directory, while the member has its data in the default directory',
    code: 'setting-ignored',
    build: async (scene) => {
      scene.host(1).dataDir = join(scene.directory, 'm1.etcd');
      await scene.one();
      return withoutDataDir(scene, 'Environment=ETCD_DATADIR=/var/lib/etcd');
    },
    cure: async (scene, fix) => {
      expect(fix).toMatch(/^(on m1: )?remove ETCD_DATADIR from /);
      await restart(scene.host(1));
      return withoutDataDir(scene, '');
    },
  },
]);
