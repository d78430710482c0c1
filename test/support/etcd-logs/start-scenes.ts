/** Situations in which a member does not start, because of its settings, its system or its data. */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Flags, READY, type Scene, type StartOptions } from './lab.ts';

const WITHOUT_RIGHTS = { through: ['setpriv', '--bounding-set=-all'] };
const refused =
  (flags: Flags, options?: StartOptions): Scene =>
  (lab) =>
    lab.member().start(flags, options).exits();

/** Writes some keys, stops the member, damages its folder `member`, and starts it again. */
const damaged =
  (damage: (folder: string) => void, flags: Flags = {}): Scene =>
  async (lab) => {
    const member = await lab.single(flags);
    await member.put(8, 3000);
    await member.stop();
    damage(join(member.data, 'member'));
    return member.start(flags).exits();
  };

function edit(path: string, change: (bytes: Buffer) => void): void {
  const bytes = readFileSync(path);
  change(bytes);
  writeFileSync(path, bytes);
}

const walOf = (folder: string): string =>
  join(folder, 'wal', readdirSync(join(folder, 'wal')).find((name) => name.endsWith('.wal')) ?? '');

const settings: Record<string, Scene> = {
  'unknown-flag': refused({ 'quota-backend-byte': 1 }),
  'invalid-value': refused({ 'quota-backend-bytes': '8GB' }),
  'invalid-value/variable': refused({}, { env: { ETCD_QUOTA_BACKEND_BYTES: '8GB' } }),
  'variable-and-flag': async (lab, release) =>
    release === '3.3'
      ? undefined
      : lab
          .member()
          .start({}, { env: { ETCD_NAME: 'other' } })
          .exits(),
  'name-in-listen-url': refused({ 'listen-peer-urls': 'http://etcd.invalid:2380' }),
  'invalid-settings': refused({ 'heartbeat-interval': 1000 }),
  'tls-without-certificate': (lab) => lab.trio('https')[0].start().exits(),
  'name-not-in-initial-cluster': (lab) => lab.trio()[0].start({ name: 'other' }).exits(),
  'name-not-in-initial-cluster/url': refused({ 'initial-cluster': 'm1=http://127.0.0.1:1' }),
  'forced-new-cluster': async (lab) => {
    const member = await lab.single();
    await member.stop();
    return (await member.start({ 'force-new-cluster': true }).logs(READY)).lastRun;
  },
  'port-in-use': async (lab) =>
    lab
      .member()
      .start({ 'listen-peer-urls': (await lab.single()).peerUrl })
      .exits(),
  'address-not-on-node': refused({ 'listen-peer-urls': 'http://192.0.2.10:2380' }),
  'certificate-file': async (lab) => {
    const [member] = lab.trio('https');
    return member.start({ ...(await lab.peerTls(member)), 'peer-cert-file': join(lab.directory, 'lost.crt') }).exits();
  },
  'key-mismatch': async (lab) => {
    const [member, other] = lab.trio('https');
    const key = (await lab.peerTls(other))['peer-key-file'] ?? '';
    return member.start({ ...(await lab.peerTls(member)), 'peer-key-file': key }).exits();
  },
  'discovery-fails': async (lab, release) => {
    const programs = lab.releases.get('3.3');
    if (programs === undefined || release === '3.7') return undefined;
    const service = await lab.member().start({}, { programs }).logs(READY);
    return lab
      .member()
      .start({ 'initial-cluster': undefined, discovery: `${service.clientUrl}/v2/keys/token` })
      .exits();
  },
  'not-understood': refused({ 'auth-token': 'magic' }),
};

const system: Record<string, Scene> = {
  'disk-full': (lab) => {
    const member = lab.member();
    lab.mountTmpfs(member.data, 'size=1m');
    return member.start().exits();
  },
  'read-only-disk': (lab) => {
    const member = lab.member();
    lab.mountTmpfs(member.data, 'ro');
    return member.start().exits();
  },
  // Reading the unmapped first page of a process's memory fails like a bad sector.
  'disk-error': damaged((folder) => {
    const wal = walOf(folder);
    rmSync(wal);
    symlinkSync('/proc/self/mem', wal);
  }),
  'no-permission': (lab) => {
    const member = lab.member();
    mkdirSync(member.data);
    chmodSync(member.data, 0o500);
    return member.start({}, WITHOUT_RIGHTS).exits();
  },
  'directory-unreadable': (lab, release) => {
    if (release > '3.4') return Promise.resolve(undefined);
    const member = lab.member();
    mkdirSync(member.data);
    chmodSync(member.data, 0);
    return member.start({}, WITHOUT_RIGHTS).exits();
  },
  'out-of-files': (lab) =>
    lab
      .member()
      .start({}, { through: ['prlimit', '--nofile=10'] })
      .exits(),
  'out-of-memory': (lab) =>
    lab
      .member()
      .start({}, { through: ['prlimit', '--as=4000000000'] })
      .exits(),
};

const data: Record<string, Scene> = {
  'database-locked': async (lab) => {
    const second = lab.member().start({ 'data-dir': (await lab.single()).data });
    return (await second.logs(/flocked|another etcd process/)).log;
  },
  'wal-locked': async (lab) => {
    const first = await lab.single();
    return lab
      .member()
      .start({ 'wal-dir': join(first.data, 'member/wal') })
      .exits();
  },
  'database-behind-snapshot': damaged((folder) => rmSync(join(folder, 'snap/db')), { 'snapshot-count': 3 }),
  'database-damaged': damaged((folder) => edit(join(folder, 'snap/db'), (bytes) => bytes.fill(7, 0, 8192))),
  'database-damaged/pages': damaged((folder) => edit(join(folder, 'snap/db'), (bytes) => bytes.fill(0, 8192))),
  'wal-damaged': damaged((folder) => edit(walOf(folder), (bytes) => bytes.write('y', bytes.indexOf('xxxxxxxx')))),
  'wal-missing': damaged((folder) => {
    const wal = walOf(folder);
    execFileSync('mv', [wal, join(folder, 'wal/0000000000000005-0000000000000100.wal')]);
  }),
  'quota-exceeded': async (lab, release) => {
    const member = await lab.single({ 'quota-backend-bytes': 1_000_000 });
    // From 3.6 on, etcd logs only a write that was accepted before the database became full.
    const body = JSON.stringify({ key: 'YQ==', value: 'eHh4'.repeat(10_000) });
    const put = (): Promise<unknown> =>
      fetch(`${member.clientUrl}/v3${release === '3.3' ? 'beta' : ''}/kv/put`, { method: 'POST', body }).catch(String);
    await put();
    await Promise.all(Array.from({ length: 200 }, (_, at) => sleep(at).then(put)));
    const full = (await member.logs(/NOSPACE|exceeded backend quota/)).log;
    await member.ctl('del', 'a');
    const status = JSON.parse(await member.ctl('endpoint', 'status', '-w', 'json'));
    for (const words of [`compact --physical ${status[0].Status.header.revision}`, 'defrag', 'alarm disarm'])
      await member.ctl(...words.split(' '));
    const refusal = /failed to apply request/.test(full) ? { 'request-without-space': full } : {};
    return { ...refusal, 'quota-exceeded': full, 'healthy/alarm-disarmed': member.log };
  },
  'hashes-differ': async (lab, release) => {
    const [first, second, third] = await lab.cluster();
    await first.put(2, 100);
    await sleep(1000);
    await third.stop();
    edit(join(third.data, 'member/snap/db'), (bytes) =>
      bytes.write(bytes.toString('latin1').replaceAll('xxxxxxxx', 'yyyyyyyy'), 'latin1'),
    );
    if (release >= '3.6') return third.start({ 'feature-gates': 'InitialCorruptCheck=true' }).exits();
    await Promise.all([first.stop(), second.stop()]);
    for (const member of [first, second, third]) member.start({ 'experimental-corrupt-check-time': '2s' });
    return (await third.logs(/CORRUPT/)).lastRun;
  },
  'data-of-newer-release': async (lab, release) => {
    const programs = lab.releases.get('3.7');
    // etcd 3.3 and 3.4 do not notice that the data is from 3.7.
    if (programs === undefined || !['3.5', '3.6'].includes(release)) return undefined;
    const member = await lab
      .member()
      .start({}, { programs })
      .logs(/updated storage version|cluster version is updated/);
    await sleep(5000);
    await member.stop();
    return member.start().exits();
  },
  'v2-data': async (lab, release) => {
    const programs = lab.releases.get('3.5');
    if (programs === undefined || release !== '3.6') return undefined;
    const member = await lab.member().start({ 'enable-v2': true, 'snapshot-count': 2 }, { programs }).logs(READY);
    await fetch(`${member.clientUrl}/v2/keys/old?value=1`, { method: 'PUT' });
    await member.put(5);
    await member.stop();
    return member.start().exits();
  },
  'v2-requests': async (lab, release) => {
    const programs = lab.releases.get('3.5');
    if (programs === undefined || release !== '3.6') return undefined;
    const member = await lab.member().start({ 'enable-v2': true }, { programs }).logs(READY);
    for (const method of ['PUT', 'DELETE']) await fetch(`${member.clientUrl}/v2/keys/old?value=1`, { method });
    await member.put(1);
    await member.stop();
    return member.start().exits();
  },
};

export const startScenes = { ...data, ...system, ...settings };
