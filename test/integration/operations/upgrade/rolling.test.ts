/**
 * A rolling upgrade of real etcd from 3.3 that meets every known obstacle. Each test continues where the previous test
 * ended. Without ETCD_BIN_36 and ETCD_BIN_37, the upgrade ends on 3.5 with the fixes for 3.6 applied.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { updateFile } from '../../../../src/storage/bbolt/index.ts';
import { decodeMemberRecord, encodeMemberRecord } from '../../../../src/storage/schema/index.ts';
import { STEPS } from '../../../../src/ecosystem/upgrade/rules.ts';
import { type EtcdRelease, findRelease, SERIES } from '../../../support/servers/binaries.ts';
import { runOffline } from '../../../support/cli.ts';
import { printedCommands, runPrinted } from '../../../support/printed-commands.ts';
import { eventually } from '../../../support/until.ts';
import { Cluster, type Member } from './cluster.ts';

const releases = SERIES.map((series) => findRelease(series));
const [e33, e34, e35] = releases as [EtcdRelease, EtcdRelease, EtcdRelease];
const [e36, e37] = releases.slice(3);
const TIMEOUT = { timeout: 240_000 };

// A fix can name a flag twice, and etcd 3.6 ignores a --v2-deprecation that is given twice.
const flagIn = (fix: string, name: string): string[] => [...(fix.match(new RegExp(`--${name}=[\\w-]+`)) ?? [])];

describe.skipIf(!e33 || !e34 || !e35)('a rolling upgrade from 3.3', TIMEOUT, () => {
  let cluster: Cluster;
  let m1: Member, m2: Member, m3: Member;

  beforeAll(async () => {
    cluster = await new Cluster().create();
    [m1, m2, m3] = cluster.members;
    await cluster.launch(m1, e33, [`--initial-cluster=m1=${m1.peerUrl}`]);
    await cluster.serves(m1);
    await cluster.must('put app/key kept');
    await cluster.must(`snapshot save ${join(cluster.home, 'first.db')}`);
    await m1.process?.kill();
    // This restore leaves the member of the first cluster in the databases.
    cluster.restore(e33, join(cluster.home, 'first.db'));
    m1.flags = ['--ca-file=ca.crt'];
    m2.flags = ['--debug=false', '--log-output=stderr', '--log-package-levels=raft=WARNING'];
    m3.flags = ['--experimental-corrupt-check-time=1h', '--experimental-initial-corrupt-check=false'];
    await cluster.startAll(e33);
    await cluster.http(m1, '/v2/keys/coreos.com/network?value=x', { method: 'PUT' });
    await cluster.http(m1, '/health');
  }, TIMEOUT.timeout);
  afterAll(() => cluster?.close());

  it('doctor warns about the data faults of etcd 3.3.15, but still exits with 0 under --strict', async () => {
    expect(await cluster.must('doctor --strict --only=versions')).toMatch(
      /^note +versions +m1, m2, m3: etcd 3\.3\.\d+ has 15 known data faults.*\n +upgrade to 3\.3\.27\. etcd 3\.3 gets no more fixes.*\n1 note in /,
    );
  });

  it('doctor lists the upgrade steps, and finds the flag with which etcd 3.4 would not start', async () => {
    const checked = await cluster.doctor('3.7');
    expect(checked.upgrade.steps.map(({ to }) => to)).toEqual(['3.4', '3.5', '3.6', '3.7']);
    expect(checked.summary).toBe('1, fail removed-setting, unknown not-checked, warn v2-off-by-default');
    expect((await cluster.inspect(m1, '3.4')).summary).toBe('1, fail removed-setting, warn v2-off-by-default');
    expect(await cluster.crash(m1, e34)).toContain('not defined: -ca-file');

    cluster.editFlags(checked);
    for (const { flags } of cluster.members) flags.push(...flagIn(checked.fix('v2-off-by-default'), 'enable-v2'));
    expect((await cluster.inspect(m1, '3.4')).summary).toBe('0');
    await cluster.roll([m1], e34);
    expect(await cluster.http(m1, '/v2/keys/coreos.com/network')).toContain('"value":"x"');
  });

  it('doctor rejects an upgrade to etcd 3.5 until all members run etcd 3.4', async () => {
    const checked = await cluster.doctor('3.5');
    expect(checked.summary).toContain('1, fail cluster-version');
    expect(checked.fix('cluster-version')).toContain('first upgrade m2, m3 to 3.4');
    const { out } = await cluster.etcdctl('doctor --skip=disk,network --upgrade-to=3.5');
    expect(out).toMatch(/\nthe step to 3\.4 is not finished\n$/);
    const [command = ''] = printedCommands(checked.fix('cluster-version'));
    expect((await runPrinted(`${command} --skip=disk,network`)).out).toContain('unknown whether the step to 3.4');
    await cluster.roll([m2, m3], e34);
    await cluster.reaches('3.4');
    expect((await cluster.doctor('3.4')).upgrade.verdict).toBe('done');
  });

  it('on etcd 3.4, inspect reports the obstacles to etcd 3.6, and the flags with which etcd 3.5 would not start', async () => {
    const checked = await cluster.inspect(m2, '3.6');
    expect(checked.summary).toBe('1, fail removed-setting');
    expect(checked.upgrade.later.map(({ code }) => code)).toEqual([
      'v2-keys',
      'v2-requests',
      'former-members',
      'removed-setting',
    ]);
    expect(await cluster.crash(m2, e35)).toContain('not defined: -debug');
    cluster.editFlags(checked);
    expect((await cluster.inspect(m2, '3.6')).summary).toBe('0');
    await cluster.roll([m2], e34);
  });

  it('doctor rejects an upgrade to etcd 3.5 while authentication is on, because new passwords would not work on etcd 3.4 members', async () => {
    for (const line of ['user add root:secret', 'user grant-role root root', 'auth enable']) await cluster.must(line);
    // The dial timeout covers the login, and its password hash can take seconds on a busy machine.
    const timeout = '--dial-timeout=30s';
    cluster.login = ['--user=root:secret', timeout];
    const checked = await cluster.doctor('3.5');
    expect(checked.summary).toBe('1, fail auth-enabled, unknown not-checked');
    expect((await cluster.inspect(m1, '3.5')).summary).toBe('1, fail auth-enabled');

    await cluster.roll([m1], e35);
    await cluster.must('user add app:password', m1);
    const login = (member: Member) =>
      cluster.http(member, '/v3/auth/authenticate', { method: 'POST', body: '{"name":"app","password":"password"}' });
    expect(await login(m1)).toContain('"token"');
    expect(await login(m2)).toContain('authentication failed');
    await cluster.must('user delete app', m1);

    const [command = ''] = printedCommands(checked.fix('auth-enabled'));
    const env = { ETCDCTL_PASSWORD: 'secret' };
    expect(await runPrinted(`${command} ${timeout}`, { env })).toMatchObject({ code: 0 });
    cluster.login = [];
    expect((await cluster.doctor('3.5')).summary).toBe('1, unknown not-checked');
    expect((await cluster.doctorOnNode(m2, '3.5')).summary).toBe('0');
    await cluster.roll([m2, m3], e35);
    await cluster.reaches('3.5');
    expect(await cluster.must('get app/key --print-value-only')).toBe('kept\n');
  });

  /** Compares our `check v2store` with the real etcdutl's, and returns our error. */
  async function checkV2Store({ dataDir }: Member): Promise<string> {
    const args = ['check', 'v2store', `--data-dir=${dataDir}`];
    const { code, out, err } = await runOffline('etcdutl', args);
    const [error = ''] = err.split('\n');
    const real = spawnSync(e35.etcdutl ?? 'etcdutl', args, { encoding: 'utf8' });
    // Before 3.5.32, the real command overlooks requests in the log. Later releases print different texts.
    const isOld = Number(e35.version.split('.')[2]) < 32;
    if (!isOld) expect(code).toBe(real.status);
    else if (!error.includes('WAL')) expect([code, out, error]).toEqual([real.status, real.stdout, real.stderr.trim()]);
    return error;
  }

  it('doctor does not approve an upgrade to etcd 3.6 unless it can read the data directories', async () => {
    const checked = await cluster.doctor('3.6');
    expect(checked.summary).toMatch(/^1, fail removed-setting, fail v2-api, fail v2-keys, unknown not-checked/);
  });

  it('doctor --local reads the files of the running member, and skips the files of the other members', async () => {
    const { summary, upgrade } = await cluster.doctorOnNode(m1, '3.6');
    expect(summary, JSON.stringify(upgrade)).toMatch(
      /^1, fail removed-setting, fail v2-api, fail v2-keys, fail v2-requests(, warn least-patch)?$/,
    );
    const skipped = upgrade.obstacles.filter(({ level }) => level === 'skipped').map(({ member }) => member);
    expect(new Set(skipped)).toEqual(new Set(['m2', 'm3']));
  });

  it('inspect finds v2 requests in the WAL that would crash etcd 3.6, and taking a Raft snapshot solves the problem', async () => {
    const checked = await cluster.inspect(m1, '3.6');
    // 3.5 has removed the former member.
    expect(checked.summary).toBe('1, fail removed-setting, fail v2-keys, fail v2-requests');
    expect(await checkV2Store(m1)).toBe('Error: detected custom v2 content in WAL records');
    if (e36) expect(await cluster.crash(m1, e36)).toContain('not defined: -enable-v2');
    cluster.editFlags(checked);
    if (e36) expect(await cluster.crash(m1, e36)).toContain('detected disallowed v2 WAL');
    await cluster.roll([m1], e35, flagIn(checked.fix('v2-requests'), 'snapshot-count'));
    expect((await cluster.inspect(m1, '3.6')).summary).toBe('1, fail v2-keys');
  });

  it('inspect finds the v2 keys that etcd 3.6 refuses, and both suggested fixes work', async () => {
    const fix = (await cluster.inspect(m1, '3.6')).fix('v2-keys');
    expect(await checkV2Store(m1)).toBe('Error: detected custom content in v2store');
    const refusal = await (e36 ? cluster.crash(m1, e36) : cluster.crash(m1, e35, ['--v2-deprecation=write-only']));
    expect(refusal).toContain('detected disallowed custom content in v2store');
    if (e36) {
      await cluster.roll([m1], e36, flagIn(fix, 'v2-deprecation'));
      // One health request to a member that serves the v2 API crashes 3.6, so no member may serve that API.
      await cluster.http(m2, '/health');
      await eventually(() => expect(m1.process?.alive).toBe(false));
    }

    await cluster.roll([m1], e35, ['--enable-v2']);
    const deleted = await runPrinted(/curl .*/.exec(fix)?.[0] ?? '');
    expect(deleted.out).toContain('"action":"delete"');
    const checked = await cluster.inspect(m1, '3.6');
    expect(checked.summary).toBe('1, fail v2-keys, fail v2-requests');
    await cluster.roll([m1], e35, flagIn(checked.fix('v2-keys'), 'snapshot-count'));
    cluster.editFlags(await cluster.doctor('3.6'));
    await cluster.roll([m2, m3], e35, flagIn(checked.fix('v2-keys'), 'snapshot-count'));
    expect(await checkV2Store(m1)).toBe('');
    expect((await cluster.doctor('3.6')).summary).toMatch(/^1, unknown not-checked(, warn least-patch)?$/);
    expect(await cluster.doctorOnNode(m2, '3.6')).toMatchObject({ code: 0, upgrade: { verdict: 'partial' } });
  });

  it('etcd 3.6 starts on each member that inspect has approved for the upgrade', async () => {
    // Without --snapshot-count, the request that etcd 3.5 makes at startup stays in the log.
    if (e37) await cluster.roll([m3], e35);
    for (const member of e36 ? cluster.members : [m1]) {
      expect((await cluster.inspect(member, '3.6')).summary).toBe('0');
      if (e36) await cluster.roll([member], e36);
    }
    if (e36) await cluster.reaches('3.6');
  });

  it.skipIf(!e36 || !e37)(
    'inspect finds the flags with which etcd 3.7 would not start, and lets it start on the WAL entries of etcd 3.5',
    async () => {
      if (!e36 || !e37) return;
      const checked = await cluster.inspect(m3, '3.7');
      expect(checked.summary).toBe('1, fail removed-setting');
      expect((await cluster.inspect(m3, '3.7.3')).summary).toContain('fail v2-member-requests');
      expect(await cluster.crash(m3, e37)).toContain('not defined: -experimental-corrupt-check-time');
      cluster.editFlags(checked);
      for (const member of [m3, m2, m1]) {
        await cluster.roll([member], e36);
        expect((await cluster.inspect(member, '3.7')).summary).toBe('0');
        await cluster.roll([member], e37);
      }
      await cluster.reaches('3.7');
      expect(await cluster.must('get app/key --print-value-only')).toBe('kept\n');
    },
  );
});

/** Old patch releases of 3.5 leave these records behind. The installed release does not, so the test writes them. */
describe.skipIf(!e35)('wrong members in the database of 3.5', TIMEOUT, () => {
  it('inspect finds the wrong member records that make etcd 3.6 fail, and restarting each member repairs them', async ({
    onTestFinished,
  }) => {
    const cluster = await new Cluster().create();
    onTestFinished(() => cluster.close());
    const [m1] = cluster.members;
    await cluster.startAll(e35);
    const ids = (await cluster.must('member list')).split('\n').filter((row) => /m[23]/.test(row));
    const put = (key: string, change: object): void =>
      updateFile(join(m1.dataDir, 'member/snap/db'), (root) => {
        const members = root.bucket('members');
        const old = members?.get(key) ?? Buffer.from('{}');
        members?.put(key, encodeMemberRecord({ ...decodeMemberRecord(old), ...change }));
      });

    await m1.process?.stop();
    for (const row of ids) put(row.split(',')[0] ?? '', { isLearner: true });
    expect((await cluster.inspect(m1, '3.6')).summary).toBe('1, fail stale-learners');
    if (e36) expect(await cluster.crash(m1, e36)).toContain('too many learner members');
    await cluster.roll(cluster.members, e35);
    await cluster.serves(m1);
    expect((await cluster.inspect(m1, '3.6')).summary).toBe('0');

    if (e36) {
      put(ids[0]?.split(',')[0] ?? '', { isLearner: true });
      expect((await cluster.inspect(m1, '3.6')).summary).toBe('0, warn stale-learners');
      await cluster.roll([m1], e36);
      await cluster.roll(cluster.members, e35);
      await cluster.serves(m1);
      await m1.process?.stop();
    }

    put('abc', { id: 0xabcn, name: 'former', peerUrls: ['http://127.0.0.1:1'] });
    expect((await cluster.inspect(m1, '3.6')).summary).toBe('1, fail former-members');
    if (e36) {
      await cluster.roll([m1], e36);
      expect(await cluster.must('member list')).toContain('former');
    }
    await cluster.roll([m1], e35);
    expect((await cluster.inspect(m1, '3.6')).summary).toBe('0');
    if (!e36) return;
    await cluster.roll([m1], e36);
    expect(await cluster.must('member list')).not.toContain('former');
  });
});

describe.each(STEPS.map((step, at) => [step.to, step.removed, releases[at + 1]] as const))(
  'etcd %s',
  (_, removed, release) => {
    it.skipIf(!release)(
      'real etcd rejects each flag that our upgrade rules list as removed, and accepts its replacement',
      TIMEOUT,
      () => {
        const run = (flag: string) => spawnSync(release?.etcd ?? '', [`--${flag}`, '--version'], { encoding: 'utf8' });
        const has = (flag: string): boolean => !run(`${flag}=1`).stderr.includes('not defined');
        expect(removed.filter(({ flag, value }) => has(flag) !== (value !== undefined))).toEqual([]);
        expect(
          removed.flatMap(({ use, also }) => [use?.[0] ?? [], also ?? []].flat()).filter((flag) => !has(flag)),
        ).toEqual([]);
        expect(removed.filter(({ gate }) => gate && run(`feature-gates=${gate}=true`).status !== 0)).toEqual([]);
      },
    );
  },
);
