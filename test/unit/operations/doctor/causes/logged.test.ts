import { describe, expect, it } from 'vitest';
import { bare } from '../../../../../src/base/index.ts';
import { wordings } from '../../../../../src/operations/doctor/advice/log-wording/index.ts';
import { catalogue } from '../../../../../src/operations/doctor/catalogue.ts';
import { examine } from '../../../../../src/operations/doctor/engine.ts';
import type { Facts } from '../../../../../src/operations/doctor/evidence/facts.ts';
import type { LocalNode } from '../../../../../src/host/machine/facts/local-node.ts';
import type { MemberRecords } from '../../../../../src/host/machine/facts/records.ts';
import { rules } from '../../../../../src/host/etcd-log/rules.ts';
import { fixText } from '../../../../support/advice.ts';
import { recordedLog } from '../../../../support/etcd-logs/recorded.ts';
import { goodStart, read, zap } from '../../../host/etcd-log/read.ts';
import { factsOf, now, up, withoutList } from '../facts.ts';
import { dataOf, networkOf, nodeOf, settingsOf } from '../node-facts.ts';
import { describeCause } from './describe-cause.ts';

const recordsOf = (text: string, changes: Partial<MemberRecords>): Pick<Facts, 'records'> => ({
  records: async () => {
    const known = { name: undefined, isRunning: undefined, logCommand: undefined, supervisor: undefined };
    return [{ ...known, log: await read(text), sources: ['etcd.log'], unread: [], ...changes }];
  },
});
const givenText = (text: string) => (): Facts => factsOf([], recordsOf(text, { isGiven: true }));
const given = (...scenes: string[]) => givenText(scenes.map((scene) => recordedLog('3.6', scene)).join(''));
const healthy = given('healthy/single');

describeCause('disk-failing', {
  reports: { 'an input/output error': given('disk-error') },
  ignores: { 'a full disk': given('disk-full') },
});
describeCause('out-of-memory', {
  reports: { 'a database that cannot be mapped': given('out-of-memory') },
  ignores: { 'a kill': given('killed') },
});
describeCause('release-refuses-data', {
  reports: {
    'the data of a later release': [
      given('data-of-newer-release'),
      { fix: expect.stringMatching(/^install etcd 3\.\d\b/) },
    ],
    'keys of the v2 API': given('v2-data'),
    'requests of the v2 API in the write-ahead log': [
      given('v2-requests'),
      { fix: expect.stringMatching(/inspect \S+ --upgrade-to=3\.6$/) },
    ],
  },
  ignores: { 'a damaged database': given('database-damaged') },
});
describeCause('scheme-differs', {
  reports: {
    'a peer that listens without TLS': [given('peer-without-tls'), { level: 'fail' }],
    'a client that keeps using HTTP': [given('caller-without-tls'), { level: 'warn' }],
  },
  ignores: { 'port checks': given('healthy/port-checks') },
});
describeCause('log-not-understood', {
  reports: {
    'an exit that no rule explains': [
      given('not-understood'),
      { level: 'fail', text: expect.stringContaining('unknown token type') },
    ],
    'a crash': [given('crashed'), { text: expect.stringContaining('SIGABRT') }],
    'a start that does not finish': [givenText(zap(0, 'info', 'starting an etcd server')), { level: 'unknown' }],
    'a fragment without a sign of service': [givenText(zap(0, 'info', 'something new')), { level: 'unknown' }],
    'a new error in a member that serves': [
      givenText(goodStart() + zap(1, 'error', 'something new')),
      { level: 'warn' },
    ],
  },
  ignores: {
    'a healthy member': healthy,
    'an exit that a rule explains': given('port-in-use'),
    'one new warning in a member that serves': givenText(goodStart() + zap(1, 'warn', 'something new')),
  },
});

describe('the rules of the log in the catalogue', () => {
  it('each code that a rule proposes has a detector for the log, after the detectors of the state', () => {
    const codes = new Set(Object.values(rules).flatMap((rule) => ('code' in rule ? rule.code : [])));
    const lastCheckOf = (code: string): unknown =>
      Object.keys(catalogue.find((cause) => cause.code === code)?.detect ?? {}).at(-1);
    expect([...codes].filter((code) => lastCheckOf(code) !== 'log')).toEqual([]);
  });

  it('no fix discards data, or has a value from the log', () => {
    const fixes = Object.values(wordings).map((wording) =>
      fixText(wording({ setting: 'FROM_LOG', who: 'FROM_LOG', release: '3.5', inspect: bare('inspect') }).fix),
    );
    expect(
      fixes.filter((fix) =>
        /FROM_LOG|\b(?:rm|mv) |delete (?!none)|member (?:remove|replace)|restore|(?<!remove --)force-new/.test(fix),
      ),
    ).toEqual([]);
  });
});

describe("the state confirms or refutes a node's log", () => {
  const exit = (error: string): string =>
    zap(0, 'info', 'starting an etcd server', { name: 'm1' }) + zap(1, 'fatal', 'discovery failed', { error });
  const PORT_TAKEN = exit('listen tcp 10.0.0.1:2380: bind: address already in use');
  const onStoppedNode = async (text: string, changes: Partial<LocalNode> = {}) => {
    const node = nodeOf({ isStopped: true, data: dataOf(0n), ...changes });
    const facts = withoutList({ node, ...recordsOf(text, { name: 'm1', isRunning: false }) });
    return (await examine(facts, ['node', 'log'])).findings.filter(
      ({ code }) => !['no-answer', 'peers-unreachable'].includes(code),
    );
  };
  const single = settingsOf({ 'initial-cluster': 'm1=https://10.0.0.1:2380' });
  const alone = {
    settings: single,
    data: dataOf(0n, { readList: () => ({ kind: 'list', members: [], isRemoved: false, isBlank: false }) }),
  };
  const onHealthyMember = async (text: string) =>
    (await examine(factsOf(undefined, recordsOf(text, { name: 'm1', isRunning: true })), ['log'])).findings;

  it('a cause that the node and the log both show is reported once, by the node', async () => {
    const network = networkOf({ acceptsConnections: async (url) => url.endsWith(':2380') });
    expect(await onStoppedNode(PORT_TAKEN, { network })).toMatchObject([{ check: 'node', code: 'port-in-use' }]);
  });

  it('a cause that the node no longer shows is reported as such, and its fix is a start', async () => {
    expect(await onStoppedNode(PORT_TAKEN)).toMatchObject([
      {
        check: 'log',
        text: expect.stringContaining('does not find this problem now'),
        fix: expect.stringMatching(/^start\./),
      },
    ]);
  });

  it("the node's more exact cause replaces the cause that the line proposes", async () => {
    const data = dataOf(0n, { readList: () => ({ kind: 'list', members: [], isRemoved: true, isBlank: false }) });
    expect(await onStoppedNode(exit('member 1 has already been bootstrapped'), { data })).toMatchObject([
      { code: 'member-removed' },
    ]);
  });

  it('a refused flag is history once the definition no longer has it', async () => {
    const log = 'flag provided but not defined: -nmae\n';
    expect(await onStoppedNode(log, { settings: settingsOf({ nmae: 'x' }) })).toMatchObject([
      { code: 'setting-refused' },
    ]);
    expect((await onStoppedNode(log)).map(({ code }) => code)).not.toContain('setting-refused');
  });

  it('the finding about a stopped member says that it was stopped from outside', async () => {
    const log = goodStart() + zap(1, 'info', 'received signal; shutting down');
    expect(await onStoppedNode(log, alone)).toMatchObject([
      { code: 'member-stopped', text: expect.stringContaining('received signal') },
    ]);
  });

  it('a member that works makes its failures and its slow requests history', async () => {
    expect(await onHealthyMember(PORT_TAKEN)).toEqual([]);
    expect(await onHealthyMember(goodStart() + zap(1, 'warn', 'slow fdatasync', { took: '9s' }))).toEqual([]);
  });

  it.each([
    ['127.0.0.1', 5, []],
    ['[::1]', 5, []],
    ['127.0.0.1', 40, ['warn']],
    ['10.0.0.9', 5, ['warn']],
  ])('without a leader, plain calls from %s for %i seconds give the levels %j', async (caller, seconds, levels) => {
    const fields = { 'remote-addr': `${caller}:1`, error: 'tls: first record does not look like a TLS handshake' };
    const lines = Array.from({ length: seconds }, (_, at) =>
      zap(0, 'warn', 'rejected connection on client endpoint', {
        ...fields,
        ts: new Date(now.getTime() - (seconds - at) * 1000),
      }),
    );
    const facts = factsOf([up(1, { leader: 0n })], recordsOf(lines.join(''), { name: 'm1', isRunning: true }));
    expect((await examine(facts, ['log'])).findings.map(({ level }) => level)).toEqual(levels);
  });

  it('a member that works is warned of a client that it rejects, only while that goes on', async () => {
    const rejections = (secondsAgo: number): string => {
      const fields = {
        ts: new Date(now.getTime() - secondsAgo * 1000),
        'remote-addr': '10.0.0.9:1',
        error: 'x509: certificate signed by unknown authority',
      };
      return zap(0, 'warn', 'rejected connection', fields).repeat(30);
    };
    expect(await onHealthyMember(rejections(2))).toMatchObject([{ code: 'certificate-untrusted', level: 'warn' }]);
    expect(await onHealthyMember(rejections(100))).toEqual([]);
    const { results } = await examine(factsOf(undefined, recordsOf(rejections(100), { name: 'm1', isRunning: true })), [
      'log',
    ]);
    expect(results[0]?.history).toMatchObject([{ kind: 'certificate-untrusted', count: 30 }]);
  });
});
