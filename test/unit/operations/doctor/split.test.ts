/** A split cluster and a lost quorum fail, and come before all advice. */
import { expect, it } from 'vitest';
import { examine } from '../../../../src/operations/doctor/engine.ts';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import type { LocalNode } from '../../../../src/host/machine/facts/index.ts';
import { read } from '../../host/etcd-log/read.ts';
import { NO_RECORDS } from './causes/past-runs.ts';
import { clientUrl, closed, failedWith, failing, locked, peerUrl, ports, stoppedNode } from './causes/scenes.ts';
import { factsOf, memberOf, now, up, withoutList } from './facts.ts';
import { dataOf, nodeOf, settingsOf, three } from './node-facts.ts';

const line = (secondsAgo: number, msg: string, fields: object = {}): string =>
  `${JSON.stringify({ level: 'warn', ts: new Date(now.getTime() - secondsAgo * 1000), caller: 'rafthttp/http.go:1', msg, ...fields })}\n`;

/** Returns the level and code of the first finding for a member that serves, and that other members keep calling. */
async function firstFinding(size: number, callers: readonly string[], secondsAgo = 1): Promise<string> {
  const calls = callers.map((id) => line(secondsAgo, 'request cluster ID mismatch', { 'remote-peer-server-name': id }));
  const log = await read(line(600, 'ready to serve client requests') + calls.join(''));
  const states = Array.from({ length: size }, (_, at) => up(at + 1, { version: '3.5.0' }));
  const records = async () => [{ ...NO_RECORDS, name: 'm1', isRunning: true, log }];
  const facts = factsOf(states, { node: nodeOf({ data: dataOf(0n) }), records });
  const [first] = (await examine(facts, ['versions', 'log'])).findings;
  return `${first?.level} ${first?.code}`;
}

const [A, B] = ['aaaaaaaaaaaaaaaa', 'bbbbbbbbbbbbbbbb'];

it.each([
  ['a single member that another cluster keeps calling is a split cluster', 1, [A], 1, 'fail separate-clusters'],
  ['a cluster that two members of another cluster keep calling is split', 3, [A, B], 1, 'fail separate-clusters'],
  ['one forgotten member that calls a whole cluster is a warning', 3, [A], 1, 'warn wrong-cluster'],
  ['calls that have ceased leave only the advice on the release', 1, [A, B], 60, 'warn release-data-fault'],
])('%s', async (_, size, callers, secondsAgo, expected) => {
  expect(await firstFinding(size, callers, secondsAgo)).toBe(expected);
});

it.each([
  ['knows no other member, so the log is the only evidence', [memberOf(1)], true],
  ['knows other members, which are all down', three, false],
])('whether a cluster ID mismatch is reported for a killed member that %s', async (_, members, isLead) => {
  const log = await read(line(600, 'ready to serve client requests') + line(30, 'request cluster ID mismatch'));
  const list = members.map(({ name, peerURLs }) => `${name}=${peerURLs[0]}`).join();
  const node: Partial<LocalNode> = {
    settings: settingsOf({ 'initial-cluster': list }),
    data: dataOf(0n, { readList: () => ({ kind: 'list', members, isRemoved: false, isBlank: false }) }),
    askPeer: async () => 'refused',
  };
  const records = async () => [{ ...NO_RECORDS, name: 'm1', isRunning: false, log }];
  const { findings } = await examine({ ...stoppedNode(node)(), records }, ['log']);
  expect(findings.some(({ code }) => code === 'wrong-cluster')).toBe(isLead);
});

const fixWithoutLeader = async (facts: Facts): Promise<string | undefined> =>
  (await examine(facts, ['members', 'leader'])).findings.find(({ code }) => code === 'no-leader')?.fix;

it.each([
  ['serve their certificates', locked, /^enough members run/],
  ['refuse connections', closed, /^start the other members/],
])(
  'the fix for a lost quorum takes into account that the peer ports of the other members %s',
  async (_, answer, fix) => {
    const states = [up(1, { leader: 0n }), failing(2), failing(3)];
    expect(await fixWithoutLeader(factsOf(states, ports({ [peerUrl(2)]: answer, [peerUrl(3)]: answer })))).toMatch(fix);
    const askPeer: LocalNode['askPeer'] = async () => (answer === locked ? 'locked' : 'refused');
    const onNode = withoutList({
      endpoints: [clientUrl(1)],
      listError: failedWith('no answer'),
      node: nodeOf({ process: settingsOf(), askPeer }),
      leaderGauges: async () => new Map([['1', false]]),
      ...ports({}),
    });
    expect(await fixWithoutLeader(onNode)).toMatch(fix);
  },
);

it('a lost quorum comes before the advice on the release', async () => {
  const states = [1, 2, 3].map((id) => up(id, { leader: 0n, version: '3.5.0' }));
  const { findings } = await examine(factsOf(states), ['versions', 'leader']);
  expect(findings.map(({ code }) => code).slice(0, 2)).toEqual(['no-leader', 'release-data-fault']);
});
