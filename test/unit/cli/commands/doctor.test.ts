import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ClientConfig, ClientError } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { WHY_DOWN } from '../../operations/doctor/wording.ts';

let isHanging = false;
let isServed = true;
/** Serves the metrics of all members. They indicate a slow disk. */
const metrics = createServer((_, answer) => {
  if (isHanging) return;
  answer.statusCode = isServed ? 200 : 404;
  answer.end(
    'etcd_disk_wal_fsync_duration_seconds_bucket{le="0.064"} 900\netcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} 1000\n',
  );
});
let url: string;
beforeAll(async () => {
  await new Promise<void>((resolve) => metrics.listen(0, '127.0.0.1', resolve));
  url = `http://127.0.0.1:${(metrics.address() as AddressInfo).port}`;
});
afterAll(() => {
  metrics.closeAllConnections();
  metrics.close();
});

const refused = new ClientError('rpc', 'context deadline exceeded', {
  explanations: [{ cause: 'connection refused' }],
  obstacle: 'connection',
});
const status = {
  header: { member_id: 1n },
  leader: 1n,
  version: '3.7.5',
  dbSize: 10n,
  dbSizeInUse: 10n,
  dbSizeQuota: 99n,
};

/** Three members behind one address; the path of the URL names the member. */
function doctor(changes: { status?: object; name?: string; range?: Error }, argv: readonly string[], options = {}) {
  const members = [1n, 2n, 3n].map((ID) => ({
    ID,
    name: changes.name ?? `m${ID}`,
    clientURLs: [`${url}/${ID}`],
    peerURLs: [],
  }));
  return runCli(
    ['doctor', `--endpoints=${url}/1`, ...argv],
    ({ endpoints }: ClientConfig) =>
      fakeClient({
        cluster: { memberList: { members } },
        kv: { range: changes.range ?? {} },
        maintenance: {
          status: { ...status, ...changes.status, header: { member_id: BigInt(endpoints[0]!.slice(-1)) } },
        },
      }),
    options,
  );
}
const most = '--only=members,leader,certificates,alarms,quota,space,versions,learners,lag,transport';

describe('doctor', () => {
  it('doctor prints one line for a healthy cluster', async () => {
    expect(await doctor({}, [most])).toMatchObject({
      code: 0,
      out: 'ok    members, leader, certificates, alarms, quota, space, versions, learners, lag, transport\n',
      err: '',
    });
  });

  it.each([
    ['root at a shell on a host with a member', true, { userId: 0 }, 'etcdctl doctor --local'],
    ['another user there', true, { userId: 1000 }, 'sudo etcdctl doctor --local'],
    ['a script behind kubectl exec', true, { isBehindExec: true }, undefined],
    ['a pipe', true, { tty: false }, undefined],
    ['a host without a member', false, {}, undefined],
  ])(
    'a plain doctor mentions --local in one line only to a person beside a member: %s',
    async (_, hasMember, io, command) => {
      const unit = '[Service]\nExecStart=/usr/bin/etcd --data-dir=/data\n';
      const root = new NodeRoot(hasMember ? { '/etc/systemd/system/etcd.service': unit } : {});
      const { out, err } = await doctor({}, [], { tty: true, env: { ETCDCTL_LOCAL_ROOT: root.path }, ...io });
      expect(/^skipped +this host.*: (.*)$/m.exec(out + err)?.[1]).toBe(command);
    },
  );

  it('doctor merges findings that several members share, and prints a count', async () => {
    const { out, code } = await doctor({}, ['--only=disk,quota']);
    expect(code).toBe(0);
    expect(out).toMatch(
      /^WARN {2}disk {2}m1, m2, m3: more than 1% of the log's syncs take longer than 64ms \(10ms is good\)\n {12}give etcd a disk .*\nok {4}quota\n1 warning in \d+\.\d s\n$/,
    );
  });

  it.each([false, true])('doctor --quiet prints its report if it has a warning (terminal: %s)', async (tty) => {
    const warned = await doctor({}, ['--only=disk,quota', '--quiet'], { tty });
    expect(warned).toMatchObject({ code: 0, out: expect.stringContaining('WARN') });
    expect(await doctor({}, ['--only=quota', '--quiet'], { tty })).toMatchObject({ code: 0, out: '', err: '' });
  });

  it('doctor exits with 1 for a failure, and with --strict also for a warning', async () => {
    expect((await doctor({ status: { ...status, dbSize: 99n } }, ['--only=quota'])).code).toBe(1);
    expect((await doctor({}, ['--only=disk', '--strict'])).code).toBe(1);
  });

  it('doctor does not wait for a member that hangs', async () => {
    isHanging = true;
    const run = await doctor({}, ['--only=disk,quota', '--command-timeout=50ms']);
    isHanging = false;
    expect(run.code).toBe(1);
    expect(run.out).toMatch(
      /^\? {5}disk {2}m1, m2, m3: \/metrics cannot be read: no answer in time\nok {4}quota\n1 unknown in /,
    );
  });

  it('doctor exits with 2 if no member can be reached, and says how to learn why', async () => {
    const run = await runCli(['doctor'], fakeClient({ cluster: { memberList: refused } }), {
      env: { ETCDCTL_ENDPOINTS: '127.0.0.1:1' },
    });
    expect(run).toMatchObject({
      code: 2,
      out: '',
      err: `Error: context deadline exceeded\n  connection refused\n  hint: if etcd has stopped: ${WHY_DOWN}\n`,
    });
  });

  it.each([
    ['no endpoint answers', ['--endpoints=127.0.0.1:1'], 2, { check: 'members', level: 'fail', code: 'no-answer' }],
    [
      'the connection cannot be set up',
      ['--context=missing'],
      1,
      { check: 'members', level: 'unknown', code: 'no-answer' },
    ],
  ])('doctor -w json prints a JSON document even if %s', async (_what, argv, code, first) => {
    const run = await runCli(
      ['doctor', '-w=json', '--only=members', ...argv],
      fakeClient({ cluster: { memberList: refused } }),
    );
    expect(run).toMatchObject({ code, err: expect.stringMatching(/^Error: /) });
    expect(JSON.parse(run.out)).toMatchObject({ ok: false, checks: [first] });
  });

  it('doctor says why a check is skipped and how to enable it, and fails for a skip only with --strict', async () => {
    isServed = false;
    const [plain, strict] = [
      await doctor({}, ['--only=disk,files,quota']),
      await doctor({}, ['--only=disk', '--strict']),
    ];
    isServed = true;
    expect([plain.code, strict.code]).toEqual([0, 1]);
    expect(plain.out).toMatch(
      /^skip {2}disk, files {2}m1, m2, m3: its metrics are not served .*\n +add --metrics-urls=URL .*\nok {4}quota\n1 skipped in /,
    );
  });

  it('doctor --skip leaves out the named checks, also with --strict', async () => {
    const { code, out } = await doctor({}, ['--only=disk', '--skip=disk', '--strict', '-w=json']);
    expect([code, JSON.parse(out).checks]).toMatchObject([
      0,
      [{ check: 'disk', level: 'skipped', code: 'skip-requested' }],
    ]);
  });

  it.each(['quorum', 'leader', 'alarms'])('doctor refuses to skip the required check %s', async (name) => {
    expect(await doctor({}, [`--skip=disk,${name}`])).toMatchObject({
      code: 4,
      err: expect.stringContaining(`cannot skip ${name}`),
    });
  });

  it('doctor -w json includes the measured values of a check that passes', async () => {
    const values = { size: 10, quota: 99 };
    expect(JSON.parse((await doctor({}, ['--only=quota', '-w=json'])).out).checks).toEqual([
      {
        check: 'quota',
        level: 'ok',
        code: 'ok',
        values,
        measured: ['m1', 'm2', 'm3'].map((member) => ({ member, values })),
      },
    ]);
  });

  it('doctor -w json prints a single JSON document', async () => {
    const { out } = await doctor({ status: { ...status, dbSize: 99n } }, ['--only=quota,alarms', '-w', 'json']);
    const quota = { check: 'quota', level: 'fail', code: 'quota-nearly-full', values: { size: 99, quota: 99 } };
    expect(JSON.parse(out)).toMatchObject({
      ok: false,
      checks: [
        { ...quota, member: 'm1' },
        { ...quota, member: 'm2' },
        { ...quota, member: 'm3' },
        { check: 'alarms', level: 'ok' },
      ],
    });
  });

  it("doctor -w json escapes every control character in a member's name", async () => {
    const name = 'm\u001b[2J\u007f\u009b2J\u202e';
    const { out } = await doctor({ name }, ['--only=quota', '-w=json']);
    expect(out).toMatch(/^[ -~]+\n$/);
    expect(JSON.parse(out).members[0].name).toBe(name);
  });

  it('doctor supports yaml and table output, and refuses other formats', async () => {
    expect((await doctor({}, ['--only=quota', '-w', 'yaml'])).out).toMatch(
      /^ok: true\nchecks:\n- check: quota\n {2}level: ok\n.*\ntook_ms: \d+\n$/s,
    );
    expect((await doctor({}, ['--only=quota', '-w', 'table'])).out).toContain('│ quota │    ok │');
    expect(await doctor({}, ['-w', 'fields'])).toMatchObject({ code: 4, out: '' });
  });

  it('doctor uses colours only on a terminal', async () => {
    const options = { tty: true, env: { TERM: 'xterm' } };
    expect((await doctor({}, ['--only=disk'], options)).out).toContain(
      '\u001b[33mslow: writes wait for the disk\u001b[39m',
    );
  });

  it('with endpoints alone, only a whole report on a terminal says that the nodes and the log were not examined', async () => {
    const terminal = { tty: true, columns: 80, env: { NO_COLOR: '1' } };
    expect((await doctor({}, [], terminal)).out).toMatch(/^skipped +the nodes and etcd's log.*node$/m);
    expect((await doctor({}, ['--only=disk'], terminal)).out).not.toContain('the nodes');
    expect((await doctor({}, [])).out).not.toContain('the nodes');
  });

  it("on a terminal, doctor's report has the verdict and a cluster overview, and is wrapped to the terminal's width", async () => {
    isServed = false;
    const { out } = await doctor({}, ['--only=disk,files,quota'], { tty: true, columns: 60, env: { NO_COLOR: '1' } });
    isServed = true;
    expect(out.split('\n').slice(0, -2)).toEqual([
      'the checks that ran found no failure',
      '',
      expect.stringMatching(/^cluster {5}0, at [0-9-]{10} [0-9:]{8} UTC$/),
      'members     m1  leader    3.7.5  10 B  -',
      '            m2  follower  3.7.5  10 B  -',
      '            m3  follower  3.7.5  10 B  -',
      '',
      'skipped     disk, files: m1, m2, m3: its metrics are not',
      '            served at its client URL, and were not found',
      '            elsewhere',
      "fix         add --metrics-urls=URL with the member's",
      '            --listen-metrics-urls',
      'passed      quota',
    ]);
  });

  it.each([
    ['user name is empty', 'cannot read or write any key'],
    ['permission denied', 'may not read the key'],
  ])('if its own read gets "%s", doctor says so, and keeps its exit code', async (error, text) => {
    const range = new ClientError('rpc', `etcdserver: ${error}`);
    expect(await doctor({ range }, [most])).toMatchObject({ code: 0, err: expect.stringContaining(text) });
    expect(await doctor({ range }, [most], { tty: true })).toMatchObject({
      code: 0,
      out: expect.stringContaining(text),
    });
    expect(await doctor({ range }, [most, '-w=prometheus'])).toMatchObject({ code: 0, err: '' });
  });

  it('doctor lists the valid checks if --only names an unknown check', async () => {
    const run = await runCli(['doctor', '--only=disks'], undefined);
    expect(run).toMatchObject({ code: 4, out: '' });
    expect(run.err).toMatch(/^Error: unknown check "disks": must be one of members, leader, /);
  });
});
