import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { assess, type RuleName } from '../../../../src/host/etcd-log/index.ts';
import { isRuleName } from '../../../../src/host/etcd-log/match.ts';
import { rules } from '../../../../src/host/etcd-log/rules.ts';
import { RECORDED_RELEASES, recordedLog, recordedLogs } from '../../../support/etcd-logs/recorded.ts';
import { goodStart, localLogTime, onlyMember, rulesOf, zap } from './read.ts';

/** The rules that the recorder cannot provoke. Each is tested with the message as it stands in the program's source. */
const NOT_RECORDED: Partial<Record<RuleName, { reason: string; level: string; msg: string }>> = {
  'unsupported-architecture': {
    reason: 'it needs a processor that etcd does not support',
    level: 'error',
    msg: 'Refusing to run etcd on unsupported architecture since ETCD_UNSUPPORTED_ARCH is not set',
  },
  'discovery-token-used': {
    reason: 'it needs a discovery service with a token that a member has used',
    level: 'warn',
    msg: 'member has been registered with discovery service',
  },
  'directory-mode': {
    reason: 'only a few patch releases of 3.3 and 3.4 stop for the mode, and they are not among the recorded releases',
    level: 'fatal',
    msg: 'cannot access data directory: directory "/var/lib/etcd","drwxr-xr-x" exist without desired file permission "-rwx------".',
  },
  'database-ahead-of-log': {
    reason: 'only 3.5.36, 3.6.17, 3.7.4 and later refuse the start, and they are not among the recorded releases',
    level: 'fatal',
    msg: 'discovery failed: adjusted commit index 12 exceeds the last WAL entry index 6',
  },
  'revoke-failed': {
    reason: 'it needs a leader of etcd 3.3 that has received a snapshot, with logins by certificates',
    level: 'warn',
    msg: 'failed to revoke 694d7a8f0b2c1e05 ("auth: invalid auth token")',
  },
  'clock-drift': {
    reason: 'Go reads the clock without the C library, so two processes of one host cannot be given different times',
    level: 'warn',
    msg: 'prober found high clock drift',
  },
  'k3s-address-changed': {
    reason: 'k3s writes the line, and not etcd',
    level: 'info',
    msg: 'Failed to test data store connection: this server is a not a member of the etcd cluster.',
  },
  'downgrade-pending': {
    reason: 'it needs a cluster in the middle of a downgrade from 3.5',
    level: 'fatal',
    msg: 'invalid downgrade; server version is not allowed to join when downgrade is enabled',
  },
  'name-unknown-at-start': {
    reason: 'etcd tries to resolve the name for 30 seconds first',
    level: 'fatal',
    msg: 'discovery failed: error validating peerURLs {ClusterID:1}: PeerURLs: no match found for existing member (2, [http://b:2380]), last resolver error (failed to resolve "http://b:2380" (lookup b on 127.0.0.1:53: no such host))',
  },
  'started-over-quota': {
    reason: 'it needs two lines, which test/unit/cli/commands/doctor-verdict.timers.gate.test.ts has',
    level: 'info',
    msg: '',
  },
  'port-forbidden': {
    reason: 'the recorder runs as root',
    level: 'fatal',
    msg: 'discovery failed: listen tcp 127.0.0.1:80: bind: permission denied',
  },
  'snapshot-not-sent': {
    reason: 'the transfer has to break while it runs, which on loopback takes a database of gigabytes',
    level: 'warn',
    msg: 'failed to send database snapshot',
  },
};

/** These rules match in the log of another scene, where they need not be the problem that lasts. */
const SEEN_IN: Partial<Record<RuleName, string>> = {
  'peer-lost': 'peer-refuses-connection',
  'unknown-caller': 'member-id-mismatch',
  'request-failed': 'slow-request',
  'removed-caller': 'healthy/member-removed',
};

/** In these logs, the member has learned of the differing data only by the alarm. */
const ONLY_ALARM = ['3.3 hashes-differ', '3.4 hashes-differ', '3.5 hashes-differ'];

/** The scene provokes these lines, but fewer of them than a problem takes. */
const BELOW_THRESHOLD = ['3.3 leader-lost', '3.4 leader-lost', '3.3 slow-read-index'];

const ruleNames = Object.keys(rules).filter(isRuleName);
const recordings = RECORDED_RELEASES.flatMap((release) =>
  Object.entries(recordedLogs(release)).map(([name, log]) => ({ release, name, log, rule: name.split('/')[0] ?? '' })),
);

describe('the rules, on logs that real etcd wrote', () => {
  it('each rule has a recorded log, or a reason why it has none', () => {
    const recorded = new Set([...recordings.map(({ rule }) => rule), ...Object.keys(SEEN_IN), 'corruption-alarm']);
    expect(ruleNames.filter((name) => !recorded.has(name)).toSorted()).toEqual(Object.keys(NOT_RECORDED).toSorted());
  });

  it.each(recordings.filter(({ rule }) => isRuleName(rule)))(
    '$name is found in the log of $release',
    async ({ release, log, rule }) => {
      const member = await onlyMember(log);
      const logged = assess(member).last.events.map((event) => event.rule);
      const minor = logged.filter((each) => !rulesOf(member).includes(each));
      const found = BELOW_THRESHOLD.includes(`${release} ${rule}`) ? minor : rulesOf(member);
      expect(found).toContain(ONLY_ALARM.includes(`${release} ${rule}`) ? 'corruption-alarm' : rule);
    },
  );

  it.each(Object.entries(SEEN_IN))('%s is found in the logs of %s', async (rule, scene) => {
    for (const release of RECORDED_RELEASES) {
      const { runs } = await onlyMember(recordedLog(release, scene));
      expect(runs.flatMap(({ events }) => events.map((event) => event.rule))).toContain(rule);
    }
  });

  it.each(Object.entries(NOT_RECORDED).filter(([, { msg }]) => msg !== ''))(
    '%s is found in a line with its message',
    async (rule, { level, msg }) => {
      expect(rulesOf(await onlyMember(zap(0, level, msg)))).toEqual([rule]);
    },
  );

  it.each(recordings.filter(({ rule }) => rule === 'healthy'))(
    '$name of $release shows no problem',
    async ({ log }) => {
      const member = await onlyMember(log);
      const { failed, problems } = assess(member);
      expect([failed, problems.filter(({ mayBeOver }) => !mayBeOver)]).toEqual([undefined, []]);
      expect(assess(member).last).toMatchObject({ wasReady: true, ending: { kind: 'open' }, unknownLines: [] });
    },
  );

  it.each(RECORDED_RELEASES)('the endings of %s are told apart', async (release) => {
    const endings = async (scene: string): Promise<unknown> =>
      (await onlyMember(recordedLog(release, scene))).runs.map(({ ending }) => ending);
    expect(await endings('healthy/cured')).toMatchObject([
      { kind: 'signal', signal: 'terminated' },
      { kind: 'error', event: { details: { setting: '--quota-backend-byte' } } },
      { kind: 'open' },
    ]);
    expect(await endings('killed')).toEqual([{ kind: 'silent' }, { kind: 'open' }]);
    expect(await endings('crashed')).toMatchObject([{ kind: 'panic', event: undefined }]);
    const lines = [{ text: expect.stringContaining('invalid auth options') }];
    expect(await endings('not-understood')).toMatchObject([{ kind: 'error', event: undefined, lines }]);
  });

  it.each(RECORDED_RELEASES)('the start of %s gives the version, the name and the ID', async (release) => {
    const [run] = (await onlyMember(recordedLog(release, 'healthy/single'))).runs;
    expect(run).toMatchObject({ hasStart: true, name: 'm1', memberId: expect.stringMatching(/^[\da-f]{14,16}$/) });
    expect(run?.version).toMatch(new RegExp(`^${release}\\.\\d+$`));
  });
});

describe('which lines are a problem', () => {
  const repeated = (count: number, pauseSeconds: number, msg: string, fields: object): string =>
    Array.from({ length: count }, (_, at) => zap(1 + at * pauseSeconds, 'warn', msg, fields)).join('');
  const problems = async (log: string): Promise<string[]> => rulesOf(await onlyMember(log));
  const rejection = { 'remote-addr': '10.0.0.9:4000', error: "tls: client didn't provide a certificate" };

  it('a visit of doctor in each minute is no problem, but a caller that keeps trying is', async () => {
    expect(await problems(goodStart() + repeated(500, 60, 'rejected connection', rejection))).toEqual([]);
    expect(await problems(goodStart() + repeated(30, 1, 'rejected connection', rejection))).toEqual([
      'caller-without-certificate',
    ]);
  });

  it('slow requests matter by their duration or their number', async () => {
    const slow = (count: number, took: string): string =>
      goodStart() + repeated(count, 10, 'apply request took too long', { took });
    expect(await problems(slow(5, '120.5ms'))).toEqual([]);
    expect(await problems(slow(1, '1m2.5s'))).toEqual(['slow-request']);
    expect(await problems(slow(50, '120.5ms'))).toEqual(['slow-request']);
  });

  it('a symptom that ended hours before the log ends is no problem', async () => {
    const stall = goodStart() + zap(1, 'warn', 'slow fdatasync', { took: '3s' });
    expect(await problems(stall + zap(60, 'info', 'finished scheduled compaction'))).toEqual(['slow-sync']);
    expect(await problems(stall + zap(7200, 'info', 'finished scheduled compaction'))).toEqual([]);
  });

  it('the return of one peer does not end the problem of another peer', async () => {
    const lost = (id: string): string =>
      zap(1, 'warn', 'prober detected unhealthy status', { 'remote-peer-id': id, error: 'connect: no route to host' });
    const member = await onlyMember(
      goodStart() + lost('aa') + lost('bb') + zap(2, 'info', 'peer became active', { 'peer-id': 'aa' }),
    );
    expect(assess(member).problems).toMatchObject([{ rule: 'peer-silent', details: { peer: 'bb' } }]);
  });

  it("without the level info, etcd 3.4's warning about a new stream shows that a peer is back", async () => {
    const peer = { 'remote-peer-id': 'aa' };
    const lost = zap(1, 'warn', 'prober detected unhealthy status', { ...peer, error: 'connect: connection refused' });
    const back = zap(2, 'warn', 'established TCP streaming connection with remote peer', peer);
    expect(assess(await onlyMember(goodStart() + lost + back)).problems).toEqual([]);
  });

  it("a client's key cannot pass for a message of etcd", async () => {
    const key = 'x 2030-01-01 00:00:02.000000 C | etcdmain: member 1 has already been bootstrapped';
    const old = `${localLogTime(Date.UTC(2030, 0, 1, 0, 0, 1))} W | etcdserver: read-only range request "key:\\"${key}\\" " with result "size:4" took too long (101ms) to execute\n`;
    const current = zap(1, 'warn', 'apply request took too long', { took: '101ms', request: `key:"${key}"` });
    const [run] = (await onlyMember(goodStart() + old + current)).runs;
    expect(run).toMatchObject({ ending: { kind: 'open' }, events: [{ rule: 'slow-request', count: 2 }] });
    expect(JSON.stringify(run)).not.toContain('bootstrapped');
  });
});

it('a message that repeats with other long numbers is compared with the rules only once', async () => {
  const log = Array.from(
    { length: 100 },
    (_, at) => `2030-01-01 00:00:00.000000 I | mvcc: store.index: compact ${7_000_000 + at}\n`,
  );
  const test = vi.spyOn(RegExp.prototype, 'test');
  onTestFinished(() => test.mockRestore());
  expect((await onlyMember(log.join(''))).runs).toMatchObject([{ etcdLineCount: 100 }]);
  expect(test.mock.contexts.filter((pattern) => String(pattern).includes('tocommit'))).toHaveLength(1);
});

it('no rule depends on a number of five or more digits, which the rules see as zeros', () => {
  const longNumber = /\d{5}|\{(?:[5-9]|\d\d)/;
  expect(Object.entries(rules).filter(([, { pattern }]) => longNumber.test(pattern.source))).toEqual([]);
});
