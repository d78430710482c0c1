// @also mutation
/** How `doctor --log` follows one member through its runs: its names, its zone, its counter and its cured alarms. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { eachLine, goodStart, zap } from '../../host/etcd-log/read.ts';

/** The time of `zap(0)`. */
const START_MS = Date.UTC(2030, 0, 1);
/** The times of log lines and of the clock are seconds after `START_MS`. */
const MINUTE = 60;
const HOUR = 60 * MINUTE;

const setClock = (seconds: number): unknown => vi.setSystemTime(START_MS + seconds * 1000);

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: START_MS + 60_000 }));
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

async function reportOn(stdin: string, files: readonly string[] = ['-']) {
  const { code, out } = await runCli(['doctor', '-w=json', '--log', ...files], undefined, { stdin });
  const { checks }: { checks: { level: string; code: string; text?: string }[] } = JSON.parse(out);
  const findings = checks.filter(({ level }) => level !== 'ok' && level !== 'skipped');
  // The verdict is the exit code, followed by the level and the code of each finding.
  const verdict = [code, ...findings.map((each) => `${each.level} ${each.code}`)].join(', ');
  return { verdict, text: checks.map((each) => each.text).join('\n') };
}

const verdictOf = async (log: string): Promise<string> => (await reportOn(log)).verdict;
const SIGNAL = 'received signal; shutting down';
const journal = (program: string, log: string, clock = 'Jan 01 00:00:00'): string =>
  eachLine(log, (line) => `${clock} node-1 ${program}: ${line}`);
const systemd = (...messages: string[]): string => journal('systemd[1]', messages.join('\n'));

describe('a member with a new name', () => {
  const stopped = (unit: string): string =>
    systemd(`Starting ${unit}...`) +
    journal('etcd[5]', goodStart(0, 'node-1') + zap(0, 'info', SIGNAL)) +
    systemd(`Stopped ${unit}.`);
  const started = (unit: string): string => systemd(`Starting ${unit}...`) + journal('etcd[6]', goodStart(0, 'store1'));
  const withId = (name: string, seconds: number): string =>
    zap(seconds, 'info', 'starting an etcd server', { name }) +
    zap(seconds, 'info', 'ready to serve client requests', { 'local-member-id': '8e9e05c52164694d' });

  it.each([
    ['the runs of one unit belong to one member', stopped('etcd.service') + started('etcd.service'), '0'],
    ['a unit is also known by its description', stopped('Etcd Server') + started('Etcd Server'), '0'],
    [
      'the start of another unit does not hide a stop',
      stopped('etcd@a.service') + started('etcd@b.service'),
      '1, fail member-stopped',
    ],
    ['a restart with the same ID is the same member', withId('a', 0) + zap(1, 'info', SIGNAL) + withId('b', 2), '0'],
    [
      'another name without the same ID is another member',
      goodStart(0, 'a') + zap(1, 'info', SIGNAL) + goodStart(2, 'b'),
      '1, fail member-stopped',
    ],
  ])('%s', async (_, log, verdict) => {
    expect(await verdictOf(log)).toBe(verdict);
  });
});

describe.each([
  ['Asia/Tokyo', '2030-01-01 09', 'Jan 01 09'],
  ['Pacific/Honolulu', '2029-12-31 14', 'Dec 31 14'],
])('on a host in the zone %s', (zone, hour, syslogHour) => {
  const kills = (form: (line: string, second: number) => string): string =>
    [10, 20, 30, 40]
      .flatMap((second) =>
        ['etcdmain: etcd Version: 3.3.15', 'embed: ready to serve client requests'].map((line) => form(line, second)),
      )
      .join('');
  const plain = (prefix: string): string => kills((line, second) => `${prefix}:00:${second}.000000 I | ${line}\n`);

  it.each([
    ["etcd's local times", plain(hour), `${hour}:00:40`],
    ['the times of a container whose zone is UTC', plain('2030-01-01 00'), '2030-01-01 00:00:40'],
    [
      "syslog's times",
      kills((line, second) => journal(`etcd[${second}]`, line, `${syslogHour}:00:${second}`)),
      `${syslogHour}:00:40`,
    ],
  ])('a loop in %s fails while it lasts, and its time is printed as the log has it', async (_, log, time) => {
    vi.stubEnv('TZ', zone);
    const { verdict, text } = await reportOn(log);
    expect([verdict, text]).toEqual(['1, fail restart-loop', expect.stringContaining(`before its start at ${time}`)]);
    setClock(HOUR);
    expect(await verdictOf(log)).toBe('0, warn restart-loop');
  });
});

describe('a log that holds too few runs', () => {
  it('doctor says that one short run cannot show a restart loop', async () => {
    expect((await reportOn(goodStart())).text).toContain('holds only 1 run, so it cannot show a restart loop');
  });

  it("doctor warns about systemd's count in the end of a journal, but only just after the restart", async () => {
    vi.stubEnv('TZ', 'UTC');
    const log =
      systemd(
        'etcd.service: Scheduled restart job, restart counter is at 57.',
        'Stopped etcd.service.',
        'Starting etcd.service...',
      ) + journal('etcd[6]', goodStart());
    expect(await reportOn(log)).toEqual({ verdict: '0, warn restart-loop', text: expect.stringContaining('57 times') });
    setClock(HOUR);
    expect(await verdictOf(log)).toBe('0');
  });

  it("doctor takes the count from the names of the kubelet's files", async () => {
    const root = new NodeRoot({});
    const files = [7, 8].map((number) => `/var/log/pods/kube-system_etcd-n1_${'a'.repeat(32)}/etcd/${number}.log`);
    for (const [at, file] of files.entries()) root.put(file, goodStart(20 + at * 20));
    const report = await reportOn(
      '',
      files.map((file) => root.path + file),
    );
    expect(report).toEqual({ verdict: '0, warn restart-loop', text: expect.stringContaining('8 times') });
  });
});

describe('an alarm in a release that does not log the disarming', () => {
  const QUOTA_BYTES = 100;
  const start = (seconds: number, quota = QUOTA_BYTES): string =>
    zap(seconds, 'info', 'starting an etcd server', {
      name: 'm1',
      'etcd-version': '3.6.1',
      'quota-backend-bytes': quota,
    }) + zap(seconds, 'info', 'ready to serve client requests');
  const raised = (seconds: number): string => zap(seconds, 'warn', 'message exceeded backend quota; raising alarm');
  const refused = (...seconds: number[]): string =>
    seconds.map((each) => zap(each, 'warn', 'failed to apply request', { error: 'etcdserver: no space' })).join('');
  const defragmented = start(0) + raised(1) + zap(2, 'info', 'finished defragment');
  const refusedForLong = refused(3, 7 * MINUTE, 14 * MINUTE);
  const later = (seconds: number): string => zap(seconds, 'info', 'finished scheduled compaction');
  const startedWith = (shareOfQuota: number): string =>
    start(0) +
    raised(1) +
    zap(2, 'info', SIGNAL) +
    start(3) +
    zap(3, 'info', 'recovered v3 backend', { 'backend-size-bytes': shareOfQuota * QUOTA_BYTES }) +
    later(HOUR);
  const [STANDS, MAY_BE_OVER] = ['1, fail alarm-nospace', '0, warn alarm-nospace'];

  it.each([
    ['stands just after a refusal that follows the defragmentation', defragmented + refused(3), MINUTE, STANDS],
    ['may be over if that refusal is old by the clock', defragmented + refused(3), HOUR, MAY_BE_OVER],
    [
      'may be over if the log goes on without another refusal',
      defragmented + refused(3) + later(5 * MINUTE),
      5 * MINUTE,
      MAY_BE_OVER,
    ],
    ['is over if the log goes on for long', defragmented + refusedForLong + later(HOUR), HOUR, '0'],
    ['stands in an old log whose refusals last until its end', defragmented + refusedForLong, 9 * HOUR, STANDS],
    ['is over after a defragmentation of the stopped member', startedWith(0.1), HOUR, '0'],
    ['stands after a start with a database that is nearly full', startedWith(0.95), HOUR, STANDS],
    ['stands if it was raised again', defragmented + raised(9) + later(HOUR), HOUR, STANDS],
    [
      'stands if refusals begin long after a defragmentation',
      defragmented + refused(HOUR) + later(2 * HOUR),
      2 * HOUR,
      STANDS,
    ],
    [
      'is over after a higher quota, a refusal and a long silence',
      start(0) + raised(1) + zap(2, 'info', SIGNAL) + start(3, 10 * QUOTA_BYTES) + refused(4) + later(HOUR),
      HOUR,
      '0',
    ],
  ])('the alarm %s', async (_, log, nowSeconds, verdict) => {
    setClock(nowSeconds);
    expect(await verdictOf(log)).toBe(verdict);
  });
});

it("a journal that begins with a record too long to be read whole is still one member's log", async () => {
  const records = (log: string): string =>
    eachLine(log, (MESSAGE) => JSON.stringify({ _HOSTNAME: 'node-1', SYSLOG_IDENTIFIER: 'etcd', MESSAGE }));
  const long = zap(0, 'warn', 'apply request took too long', { took: '200ms', request: 'k'.repeat(1_400_000) });
  expect(await verdictOf(records(long + zap(1, 'info', SIGNAL) + goodStart(2)))).toBe('0');
});

it('a leader that has stepped down for lack of a quorum fails at once, until a leader is elected', async () => {
  const lost = goodStart() + zap(5, 'warn', 'a1 stepped down to follower since quorum is not active');
  const elected = zap(7, 'info', 'raft.node: a1 elected leader b2 at term 3');
  expect([await verdictOf(lost), await verdictOf(lost + elected)]).toEqual(['1, fail no-leader', '0']);
});

it('the variables that etcd logs before it applies the level warn do not make its start look unfinished', async () => {
  const start = (seconds: number): string =>
    zap(seconds, 'info', 'recognized and used environment variable', { 'variable-name': 'ETCD_LOG_LEVEL' }) +
    zap(seconds, 'warn', 'simple token is not cryptographically signed');
  const { text } = await reportOn(start(0) + start(9));
  expect(text).toContain('Its log has no lines with the level "info"');
  expect(text).not.toContain('before etcd is ready');
});
