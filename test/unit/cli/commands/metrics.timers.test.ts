/** `-w prometheus`. test/slow/cli/prometheus.test.ts gives the output to Prometheus' own programs. */
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { doctorMetrics } from '../../../../src/cli/command-parts/doctor/metrics.ts';
import { type Client, ClientError } from '../../../../src/client/index.ts';
import { type CliRun, runCli, runOffline } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { ago, named, useBackupChecks } from './offline/backup-checks.ts';
import { databaseOf, someHistory, withDigest } from '../../../support/offline/scratch.ts';

const { scratch, folderOf } = useBackupChecks();
const snapshot = withDigest(databaseOf(someHistory()));

/** Returns the samples without the common start of their names and without the time of the run, which must be there. */
function samplesOf({ out }: Pick<CliRun, 'out'>): string[] {
  const lines = out.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  const isTime = (line: string): boolean => /^etcdctl_(doctor|backup_check)_timestamp_seconds\{.*\} \d{10}$/.test(line);
  expect(lines.filter(isTime)).toHaveLength(1);
  return lines.filter((line) => !isTime(line)).map((line) => line.replace(/^etcdctl_(doctor|backup)_/, ''));
}

const withoutTarget = (run: Pick<CliRun, 'out'>): string[] =>
  samplesOf(run).map((line) => line.replace(/target="[^"]*",?/, '').replace('{}', ''));

describe('snapshot verify -w prometheus', () => {
  const verify = (argv: readonly string[], stdin?: Buffer) =>
    runOffline('etcdutl', ['snapshot', 'verify', ...argv], { env: { TMPDIR: scratch.directory }, stdin: stdin ?? '' });
  const metrics = (...argv: string[]) => verify([...argv, '-w=prometheus']);

  it('a folder and a single file give the time in the name, the size and the revision of the backup', async () => {
    const packed = gzipSync(snapshot);
    const folder = folderOf({ [named(3, '.db.gz')]: packed });
    const { newest } = JSON.parse((await verify([folder, '-w=json'])).out);
    for (const path of [folder, join(folder, named(3, '.db.gz'))])
      expect(samplesOf(await metrics(path))).toEqual([
        `check_ok{target="${path}"} 1`,
        `newest_revision{target="${path}"} ${newest.revision}`,
        `newest_size_bytes{target="${path}"} ${packed.length}`,
        `newest_timestamp_seconds{target="${path}"} ${Math.floor(ago(3).getTime() / 1000)}`,
      ]);
  });

  it('a snapshot from stdin has a size and a revision, but no time', async () => {
    expect(withoutTarget(await verify(['-', '-w=prometheus'], snapshot))).toEqual([
      'check_ok 1',
      expect.stringMatching(/^newest_revision \d+$/),
      `newest_size_bytes ${snapshot.length}`,
    ]);
  });

  const wrongDigest = Buffer.concat([snapshot.subarray(0, -32), Buffer.alloc(32)]);
  it.each<[string, () => string[], string, string]>([
    ['an empty folder', () => [folderOf({ 'notes.txt': Buffer.from('a') })], 'fail', 'none'],
    ['a missing folder', () => [scratch.path('missing')], 'unknown', 'not-checked'],
    ['a missing folder with --max-age', () => [scratch.path('missing'), '--max-age=1h'], 'fail', 'unreadable'],
    ['an old backup', () => [folderOf({ [named(30)]: snapshot }), '--max-age=26h'], 'fail', 'stale'],
    ['a wrong digest', () => [scratch.put('wrong.db', wrongDigest)], 'fail', 'damaged'],
    ['a truncated file', () => [scratch.put('short.db', snapshot.subarray(0, snapshot.length / 2))], 'fail', 'damaged'],
    ['an invalid option', () => ['.', '--max-age=0s'], 'unknown', 'not-checked'],
  ])('%s gives a failing verdict, with the error and the exit code of the text', async (_, argv, level, code) => {
    // An error may give the age of a backup in seconds, so both runs must see the same time.
    vi.useFakeTimers({ toFake: ['Date'] });
    onTestFinished(() => void vi.useRealTimers());
    const words = argv();
    const [run, text] = [await metrics(...words), await verify(words)];
    expect([run.code, run.err]).toEqual([text.code, text.err]);
    expect(withoutTarget(run)).toContain('check_ok 0');
    expect(withoutTarget(run)).toContain(`check_findings{level="${level}",code="${code}"} 1`);
  });

  it.each([
    ['quotes, backslashes and newlines', '/missing/a"} 1\n\\b', String.raw`/missing/a\"} 1\n\\b`],
    ['bytes that are not UTF-8', '/missing/a\udcff', String.raw`\"/missing/a\\xff\"`],
    ['control characters', '/missing/a\r\x1b', String.raw`\"/missing/a\\r\\x1b\"`],
  ])('a path with %s stays one label', async (_, path, label) => {
    expect(samplesOf(await metrics(path))).toContain(`check_ok{target="${label}"} 0`);
  });
});

describe('doctor -w prometheus', () => {
  const refused = new ClientError('rpc', 'context deadline exceeded', { obstacle: 'connection' });
  const silent = (): Client => fakeClient({ cluster: { memberList: refused } });
  const doctor = (argv: readonly string[], env = {}) =>
    runCli(['doctor', '--only=members', ...argv], silent, { env: { HOME: scratch.directory, ...env } });

  it.each([
    ['no endpoint answers', ['--endpoints=127.0.0.1:1'], '127.0.0.1:1'],
    ['the context does not exist', ['--context=prod'], 'prod'],
    ['the node has no member', ['--local-root=/missing'], 'local-root=/missing'],
    ['a log is missing', ['--log=/missing'], 'log=/missing'],
    ['a check is unknown', ['--skip=nothing'], 'default'],
  ])('doctor gives a failing verdict and its usual exit code if %s', async (_, argv, target) => {
    const run = await doctor([...argv, '-w=prometheus']);
    expect(run.code).toBe((await doctor([...argv, '-w=json'])).code);
    expect(samplesOf(run)).toContain(`ok{target="${target}"} 0`);
    expect(run.out).toContain('etcdctl_doctor_findings{');
  });

  it('the target has the addresses of the endpoints, without logins and queries', async () => {
    const endpoints = 'http://root:se/c@ret@127.0.0.1:1/?token=secret,root:secret@127.0.0.1:2';
    const run = await doctor([], { ETCDCTL_ENDPOINTS: endpoints, ETCDCTL_WRITE_OUT: 'prometheus' });
    expect(samplesOf(run)).toContain('ok{target="http://127.0.0.1:1,127.0.0.1:2"} 0');
    expect(run.out).not.toMatch(/root|ret/);
  });

  it('the findings of members with one name are counted in one series', async () => {
    const members = [1n, 2n].map((ID) => ({ ID, name: 'a"b', clientURLs: [`http://127.0.0.1:${ID}`], peerURLs: [] }));
    const client = () => fakeClient({ cluster: { memberList: { members } }, maintenance: { status: refused } });
    const run = await runCli(['doctor', '--endpoints=127.0.0.1:1', '--only=members', '-w=prometheus'], client);
    const series = withoutTarget(run).map((line) => line.replace(/ \d+$/, ''));
    expect(series).toEqual([...new Set(series)]);
    expect(run.out).toContain(String.raw`member="a\"b"} 2`);
  });

  it('a file with several certificates has the earliest expiry, also if that certificate is a finding', () => {
    const valid = (source: object) => ({ values: { ...source, not_after: '2030-01-01T00:00:00Z' } });
    const values = { path: 'ca.crt', not_after: '2020-01-01T00:00:00Z' };
    const findings = [{ level: 'fail', code: 'certificate-expired', text: '', values }] as const;
    const measured = [valid({ path: 'ca.crt' }), { ...valid({ url: 'https://u:secret@m1:2379' }), member: 'm1' }];
    const results = [{ check: 'certificates', findings, measured, skipped: [] }] as const;
    expect(doctorMetrics({ isOk: false, results, findings: [], tookMs: 0 }).gauges[0]?.samples).toEqual([
      { labels: { source: 'ca.crt' }, value: 1_577_836_800 },
      { labels: { member: 'm1', source: 'https://m1:2379' }, value: 1_893_456_000 },
    ]);
  });
});

describe('-w prometheus in other commands', () => {
  it.each(['get a', 'endpoint health', 'snapshot status a.db', 'version'])(
    "Go's command %s treats prometheus like any unknown format",
    async (line) => {
      const outcome = async (format: string) => {
        const { code, out, err } = await runCli([...line.split(' '), '-w', format], undefined);
        return { code, out, err };
      };
      expect(await outcome('prometheus')).toEqual(await outcome('unknown'));
    },
  );

  it.each(['du', 'snapshot ls a.db'])('our command %s names the commands that have metrics', async (line) => {
    expect(await runCli([...line.split(' '), '-w=prometheus'], undefined)).toMatchObject({
      code: 4,
      out: '',
      err: 'Error: unsupported output format\n  hint: only doctor and snapshot verify have -w prometheus\n',
    });
  });

  it('completion and hints offer prometheus only for the commands that have it', async () => {
    const offered = async (...words: string[]) =>
      (await runCli(['__complete', ...words, '-w', ''], undefined)).out.includes('prometheus');
    expect([await offered('doctor'), await offered('snapshot', 'verify'), await offered('get')]).toEqual([
      true,
      true,
      false,
    ]);
    expect((await runCli(['doctor', '-w=prom'], undefined)).err).toContain('did you mean -w prometheus?');
  });
});
