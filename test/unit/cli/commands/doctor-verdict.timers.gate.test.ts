// @also mutation
/** `doctor --log` keeps three questions apart: the state at the end, the conditions that stand, and what has happened. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { recordedLog } from '../../../support/etcd-logs/recorded.ts';
import { eachLine, goodStart, zap } from '../../host/etcd-log/read.ts';

const doctor = (stdin: string, ...more: string[]) => runCli(['doctor', '--log=-', ...more], undefined, { stdin });

/** The exit code, and the level and code of each finding. */
async function verdictOf(log: string): Promise<string> {
  const { code, out } = await doctor(log, '-w=json');
  const { checks }: { checks: { level: string; code: string }[] } = JSON.parse(out);
  const findings = checks.filter(({ level }) => level !== 'ok' && level !== 'skipped');
  return [code, ...findings.map((each) => `${each.level} ${each.code}`)].join(', ');
}

const HOUR = 3600;
const SIGNAL = 'received signal; shutting down';
const startOf = (seconds: number, version: string, fields: object = {}): string =>
  zap(seconds, 'info', 'starting an etcd server', { name: 'm1', 'etcd-version': version, ...fields }) +
  zap(seconds, 'info', 'ready to serve client requests');
const restart = (seconds: number, version: string, fields: object = {}): string =>
  zap(seconds, 'info', SIGNAL) + startOf(seconds + 1, version, fields);
const journal = (program: string, log: string): string =>
  eachLine(log, (line) => `Jan 01 00:00:00 node-1 ${program}: ${line}`);
const systemd = (...messages: string[]): string => journal('systemd[1]', messages.join('\n'));

describe('an alarm', () => {
  // The age of a log's last refusal decides whether its alarm may be over.
  beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.UTC(2030, 0, 1, 0, 1) }));
  afterEach(() => void vi.useRealTimers());

  const raised = (alarm: string): string => startOf(0, '3.5.9') + zap(1, 'warn', 'alarm raised', { alarm });
  const refused = startOf(0, '3.6.1', { 'quota-backend-bytes': 9 }) + zap(1, 'warn', 'message exceeded backend quota');
  const defragmented = zap(2, 'info', 'finished defragment');
  const restarts = Array.from({ length: 120 }, (_, at) => restart((at + 1) * HOUR, '3.5.9')).join('');

  it.each([
    ['NOSPACE stands after 120 restarts', raised('NOSPACE') + restarts, '1, fail alarm-nospace'],
    ['CORRUPT stands after a restart', raised('CORRUPT') + restart(5, '3.5.9'), '1, fail alarm-corrupt'],
    ['a defragmentation does not end an alarm in 3.5', raised('NOSPACE') + defragmented, '1, fail alarm-nospace'],
    [
      'an alarm ends when a later run disarms it',
      raised('NOSPACE') + restart(5, '3.5.9') + zap(9, 'warn', 'alarm disarmed', { alarm: 'NOSPACE' }),
      '0',
    ],
    [
      'the end of one alarm does not end the other alarm',
      raised('CORRUPT') + zap(9, 'warn', 'alarm disarmed', { alarm: 'NOSPACE' }),
      '1, fail alarm-corrupt',
    ],
    ['in 3.6, an alarm may be over after a defragmentation', refused + defragmented, '0, warn alarm-nospace'],
    [
      'in 3.6, an alarm may be over after a start with another quota',
      refused + restart(5, '3.6.1', { 'quota-backend-bytes': 99 }),
      '0, warn alarm-nospace',
    ],
    [
      'in 3.6, an alarm is over if no line names it for long after a defragmentation',
      refused + defragmented + zap(HOUR, 'info', 'finished scheduled compaction'),
      '0',
    ],
    [
      'a failed health check after a defragmentation shows that the alarm stands',
      refused + defragmented + zap(3, 'warn', '/health error', { output: '{"reason":"ALARM NOSPACE"}' }),
      '1, fail alarm-nospace',
    ],
    [
      'a failed readiness check names an alarm',
      goodStart() +
        zap(1, 'error', 'Health check error', { reason: '[-]data_corruption failed: alarm activated: CORRUPT' }),
      '1, fail alarm-corrupt',
    ],
  ])('%s', async (_, log, verdict) => {
    expect(await verdictOf(log)).toBe(verdict);
  });

  it('a database that has reached its quota at the start counts as the alarm', async () => {
    const startWith = (size: number): string =>
      zap(0, 'info', 'starting an etcd server', { 'etcd-version': '3.7.1', 'quota-backend-bytes': 1000 }) +
      zap(0, 'info', 'recovered v3 backend', { 'backend-size-bytes': size }) +
      zap(0, 'info', 'ready to serve client requests');
    expect([await verdictOf(startWith(999)), await verdictOf(startWith(1000))]).toEqual(['0', '1, fail alarm-nospace']);
  });
});

describe('what has happened earlier', () => {
  const stall = (seconds: number, took: string): string => zap(seconds, 'warn', 'slow fdatasync', { took });

  it('stalls and kills are listed with their times after many restarts, and do not fail a strict run', async () => {
    const restarts = Array.from({ length: 9 }, (_, at) => restart((at + 4) * HOUR, '3.5.9')).join('');
    const log = goodStart() + stall(1, '31s') + stall(HOUR, '2s') + goodStart(2 * HOUR) + restarts;
    const { code, out } = await doctor(log, '--strict', '-w=json');
    expect(JSON.parse(out).history).toMatchObject([
      { kind: 'silent', count: 1, last_time: '2030-01-01T01:00:00.000Z' },
      { kind: 'disk-stalls', count: 2, first_time: '2030-01-01T00:00:01.000Z', text: expect.stringContaining('31s') },
      { kind: 'signal', count: 9 },
    ]);
    expect(code).toBe(0);
  });

  it('a cause that the log shows just before an unexplained exit comes first', async () => {
    const exit = zap(HOUR, 'fatal', 'something new');
    expect(await verdictOf(goodStart() + stall(HOUR - 5, '20s') + exit)).toBe(
      '1, fail disk-stalls, fail log-not-understood',
    );
    expect(await verdictOf(goodStart() + stall(HOUR - 900, '20s') + exit)).toMatch(/^1, fail log-not-understood/);
  });

  it('a client that is rejected now and then is a warning, and doctor says what it does not know of a rarer caller', async () => {
    const rejections = (msg: string, count: number): string =>
      goodStart() +
      Array.from({ length: count }, (_, at) =>
        zap(at * 60, 'warn', msg, {
          'remote-addr': '10.0.0.9:1',
          error: 'x509: certificate signed by unknown authority',
        }),
      ).join('');
    expect(await verdictOf(rejections('rejected connection on client endpoint', 5))).toBe(
      '0, warn certificate-untrusted',
    );
    expect((await doctor(rejections('rejected connection', 5))).out).toMatch(
      /^note .*rejected 10\.0\.0\.9 5 times.*may fail at every try/m,
    );
  });
});

describe("systemd's messages in a journal", () => {
  const run = (pid: number): string => systemd('Starting Etcd Server...') + journal(`etcd[${pid}]`, goodStart());
  const KILLED = systemd('etcd.service: Main process exited, code=killed, status=9/KILL');
  const STOPPED = journal('systemd[1]', 'Stopping Etcd Server...\nStopped Etcd Server.');
  const FAILED = systemd('etcd.service: Main process exited, code=exited, status=1/FAILURE');
  const KERNEL = journal('kernel', 'Out of memory: Killed process 1 (etcd) total-vm:1kB');
  const BOOT = '-- Boot 0d1e9585aa --\n';

  it.each([
    ['six planned restarts are no loop', [1, 2, 3, 4, 5, 6].map((pid) => run(pid) + STOPPED).join('') + run(7), '0'],
    ['power cuts are no loop', [1, 2, 3].map((pid) => run(pid) + BOOT).join('') + run(4), '0'],
    ['a planned stop ends a loop', [1, 2, 3].map((pid) => run(pid) + KILLED).join('') + run(4) + STOPPED + run(5), '0'],
    ['a member that was stopped as planned is down', run(1) + STOPPED, '1, fail member-stopped'],
    [
      'a failed command before the start is no signal and no kill',
      systemd('Starting Etcd Server...', 'etcd.service: Control process exited, code=exited, status=1/FAILURE'),
      '1, fail never-started',
    ],
    [
      "a start script's error is the reason at its second try too",
      (systemd('Starting Etcd Server...') + journal('sh[3]', 'mount failed') + FAILED).repeat(2),
      '1, fail never-started',
    ],
    [
      "the kernel's and systemd's lines are about one kill",
      (journal('etcd[1]', goodStart()) + KERNEL + KILLED).repeat(2),
      '1, fail member-killed',
    ],
    [
      "the kernel's line about an earlier process does not end the next process",
      run(1) + KILLED + run(2) + KERNEL,
      '0',
    ],
    [
      'the end of a backup job is not the end of etcd',
      run(1) + systemd('Starting etcd-backup.service...', 'etcd-backup.service: Deactivated successfully.'),
      '0',
    ],
    [
      "a kill of another process of k0s's unit is not the end of etcd",
      journal('k0s[7]', goodStart()) +
        systemd('k0scontroller.service: A process of this unit has been killed by the OOM killer.'),
      '0',
    ],
  ])('%s', async (_, log, verdict) => {
    expect(await verdictOf(log)).toBe(verdict);
  });
});

describe('the temporary etcd of k3s and RKE2', () => {
  const fields = { 'data-dir': '/var/lib/rancher/k3s/server/db/etcd-tmp' };
  const temporary =
    startOf(0, '3.5.9', fields) +
    zap(1, 'info', 'closing etcd server', fields) +
    zap(1, 'info', 'closed etcd server', fields);

  it("RKE2's journal gets the advice where the member's log is", async () => {
    const { code, out } = await doctor(journal('rke2[7]', `level=info msg="Starting rke2"\n${temporary}`));
    expect(out).toMatch(/^\? .*\n.*\/var\/log\/pods\/kube-system_etcd-/);
    expect(code).toBe(1);
  });

  it("in k3s's journal, only the member counts", async () => {
    const { code, out } = await doctor(journal('k3s[7]', temporary + goodStart(2)));
    expect([code, out]).toEqual([0, expect.stringMatching(/^ok [^\n]*\n$/)]);
  });
});

describe('a rule reads the message with its error', () => {
  it.each([
    ['warn', 'failed to lock file', 'fileutil: file already locked'],
    ['info', 'db file is flocked by another process, or taking too long', ''],
    ['warn', 'failed to get file descriptor usage', 'open /proc/self/fd: permission denied'],
    ['error', 'failed to notify systemd for readiness', 'dial unixgram /run/notify: permission denied'],
    ['info', 'running etcd on unsupported architecture since ETCD_UNSUPPORTED_ARCH is set', ''],
  ])('a member that serves passes in spite of the %s "%s"', async (level, msg, error) => {
    expect(await verdictOf(goodStart() + zap(1, level, msg, { error }))).toBe('0');
  });

  it.each([
    ['failed to verify flags', 'open /etc/etcd.yaml: permission denied', 'data-not-writable'],
    ['failed to open WAL', 'fdatasync: permission denied', 'data-not-writable'],
    ['discovery failed', '--initial-cluster has a but missing from b (lookup a: no such host)', 'peer-name-unresolved'],
    [
      'discovery failed',
      'failed to resolve a to match --initial-cluster=b (resolved urls: c != d)',
      'initial-cluster-differs',
    ],
    ['discovery failed', 'open /pki/server.crt: no such file or directory', 'certificate-invalid'],
    ['failed to open WAL', 'fileutil: file already locked', 'data-locked'],
  ])('"%s: %s" gives %s', async (msg, error, code) => {
    expect(await verdictOf(zap(0, 'fatal', msg, { error }))).toBe(`1, fail ${code}`);
  });

  it('a new warning is not taken for routine because it mentions systemd', async () => {
    expect(await verdictOf(goodStart() + zap(1, 'error', 'the deprecated systemd socket broke'))).toBe(
      '0, warn log-not-understood',
    );
  });

  it.each([
    ['a terminal of k0s', (line: string) => `INFO[2030-01-01 10:00:00] ${line}  component=etcd stream=stderr`],
    ['logrus with other fields', (line: string) => `INFO[0003] ${line}    child=store`],
    ['a quoted message of logfmt', (line: string) => `level=info msg=${JSON.stringify(line)} child=store`],
    ['a JSON logger', (line: string) => JSON.stringify({ level: 'info', msg: line, child: 'store' })],
    [
      'klog',
      (line: string) => `I0101 10:00:00.000000       1 runner.go:9] the output of the child process is: ${line}`,
    ],
  ])("etcd's lines are found inside %s", async (_, wrap) => {
    for (const release of ['3.3', '3.5']) {
      expect(await verdictOf(eachLine(recordedLog(release, 'port-in-use'), wrap))).toBe('1, fail port-in-use');
      expect(await verdictOf(eachLine(recordedLog(release, 'healthy/single'), wrap))).toBe('0');
    }
  });
});
