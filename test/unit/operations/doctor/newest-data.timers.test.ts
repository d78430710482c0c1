/** What a fix may say for each answer about a member's history. test/slow/doctor/histories follows such fixes on real etcd. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import type { StoredList } from '../../../../src/host/machine/facts/index.ts';
import { examine } from '../../../../src/operations/doctor/engine.ts';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import { HashKVResponse } from '../../../../src/protocol/wire/gen/rpc/maintenance.ts';
import { finish } from '../cluster/finish.ts';
import {
  clientUrl,
  emptyData,
  hangs,
  silentNode,
  etcdOf,
  failing,
  noPeerAnswers,
  peersList,
  peerUrl,
  ports,
  stoppedNode,
  withThird,
} from './causes/scenes.ts';
import { answering, memberOf, statusOf, up } from './facts.ts';
import { dataOf, historyOf, settingsOf, three } from './node-facts.ts';

beforeEach(() => vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => vi.useRealTimers());

const findingsOf = async (facts: Facts) => (await finish(examine(facts, ['hash', 'members', 'node']))).findings;

const DOUBT =
  /(run doctor again with --user.*)?if the other members have kept their own data .* forced them, (.*)\. Otherwise, or if you do not know, .*Save both sides.*help recovery$/;

/** What the first fix does with the member's data. */
async function outcomeOf(facts: Facts): Promise<string> {
  const { text, fix = '' } = (await findingsOf(facts))[0]!;
  const [, login, steps] = DOUBT.exec(fix) ?? [];
  if (steps !== undefined)
    return login ? 'login' : `doubt, ${/^start\b/.test(steps) ? 'start' : /`mv /.test(steps) && 'aside'}`;
  if (/rename the folder|`mv /.test(fix)) return text.includes('could not be compared') ? 'kept aside' : 'aside';
  if (fix.endsWith('choose the side to keep: etcdctl help recovery')) return 'choice';
  return /^start\b/.test(fix) ? 'start' : fix;
}

const differing = (revision: bigint, changes: Partial<Facts> = {}): Facts =>
  withThird(up(3, { header: { member_id: 3n, revision } }), {
    hashes: async () =>
      [7, 7, 8].map((hash, at) => ({
        member: memberOf(at + 1),
        value: HashKVResponse.fromPartial({ hash, header: { revision: at === 2 ? revision : 500n } }),
      })),
    ...changes,
  })();

it('a member that differs and is ahead of the majority is called so, and the operator chooses', async () => {
  const [first] = await findingsOf(differing(503n));
  expect(first?.fix).toMatch(/\(1\) 10.0.0.3:2379: revision 503, [^(]*ahead\. \(2\) .*help recovery$/);
});

it.each([499n, 500n])('a member that differs at revision %s of 500 is replaced without a choice', async (revision) => {
  expect(await outcomeOf(differing(revision))).toBe('aside');
});

it('the operator chooses if constant writes hide whether a member that differs is ahead', async () => {
  let revision = 500n;
  const facts = differing(500n, { statusOf: async () => statusOf(1, { header: { revision: revision++ } }) });
  expect(await outcomeOf(facts)).toBe('choice');
});

const logged = (changes: Partial<StoredList>) =>
  dataOf(0n, { readList: () => ({ kind: 'list', members: three, isRemoved: false, isBlank: false, ...changes }) });
const withoutLog = dataOf(0n, { read: () => ({ kind: 'empty' }), openHistory: async () => historyOf() });
const restoredList = [memberOf(1, { name: '', clientURLs: [] }), ...three.slice(1)];
const outOfReach = () => Promise.reject(new Error('connection refused'));

const ANSWERS = [answering('contains'), answering('not-contradicted'), answering('lacks'), outOfReach];

it.each([
  ['is merely stopped', stoppedNode(), ['start', 'start', 'choice', 'doubt, start']],
  [
    'has its removal in its log',
    stoppedNode({ ...peersList(three.slice(1)), data: logged({ holdsRemoval: true }) }),
    ['aside', 'kept aside', 'choice', 'doubt, aside'],
  ],
  [
    'has a shorter log than it has acknowledged',
    () => ({ ...stoppedNode({ data: logged({ lastIndex: 5n }) })(), acknowledged: async () => 9n }),
    ['aside', 'kept aside', 'choice', 'doubt, aside'],
  ],
  [
    'has a database that is older than its log',
    stoppedNode({ data: dataOf(0n, { databaseGap: () => ({ index: 5n, start: 9n }) }) }),
    ['aside', 'kept aside', 'choice', 'doubt, aside'],
  ],
  [
    'has damage that only the whole database shows',
    stoppedNode({ data: dataOf(0n, { openHistory: async () => historyOf({ damage: 'page 7 is damaged' }) }) }),
    ['aside', 'kept aside', 'choice', 'doubt, aside'],
  ],
  ['has a database and no log', stoppedNode({ data: withoutLog }), ['aside', 'kept aside', 'choice', 'doubt, aside']],
  [
    'was added, and has an old database without a log',
    stoppedNode({ data: withoutLog, ...peersList(restoredList) }),
    ['aside', 'choice', 'choice', 'choice'],
  ],
  ['has the ID of another cluster', stoppedNode({ data: dataOf(8n) }), ['aside', 'choice', 'choice', 'choice']],
  ['was left out of a restore', stoppedNode(peersList(restoredList)), ['aside', 'choice', 'choice', 'choice']],
])('the answer about its history decides the fix for a member that %s', async (_, scene, expected) => {
  const outcomes: string[] = [];
  for (const containment of ANSWERS) outcomes.push(await outcomeOf({ ...scene(), containment }));
  expect(outcomes).toEqual(expected);
});

const addedAgain = memberOf(3, { ID: 33n });
const unstarted = (ID: bigint, name: string) => memberOf(1, { ID, name, clientURLs: [] });
const needsLogin = () => Promise.reject(new ClientError('rpc', 'etcdserver: user name is empty'));
const restoredData = (lastIndex: bigint) => ({
  ...logged({ lastIndex }),
  read: () => ({ kind: 'member', memberId: 1n, clusterId: 0n, restoredAt: new Date(0) }) as const,
});

const HIDDEN = [
  answering('not-contradicted'),
  answering('not-contradicted', undefined, 'some-keys'),
  answering('not-contradicted', undefined, 'all-keys'),
  answering('contains', undefined, 'last-entries'),
  needsLogin,
];
const FOUNDED_ANEW = peersList([unstarted(1n, 'm1'), ...three.slice(1)]);
const AFTER_A_REMOVAL = ['kept aside', 'kept aside', 'doubt, aside', 'aside', 'login'];
const MAYBE_DROPPED = ['kept aside', 'doubt, aside', 'doubt, aside', 'doubt, aside', 'login'];
const ALWAYS_A_CHOICE = HIDDEN.map(() => 'choice');

it.each([
  ['is listed as it was', {}, ['start', 'doubt, start', 'doubt, start', 'start', 'login']],
  ['is listed as never started, as in a cluster that was founded anew', FOUNDED_ANEW, ALWAYS_A_CHOICE],
  [
    'was restored, has served, and is listed as never started',
    { ...FOUNDED_ANEW, data: restoredData(9n) },
    ALWAYS_A_CHOICE,
  ],
  [
    'is the last host of a restore',
    { ...peersList(restoredList), data: restoredData(3n) },
    ['start', 'start', 'doubt, start', 'start', 'start'],
  ],
  ['was removed, and both of its peers remain', peersList(three.slice(1)), AFTER_A_REMOVAL],
  ['was removed and added again', peersList([unstarted(11n, ''), ...three.slice(1)]), AFTER_A_REMOVAL],
  [
    'has another ID than the founding member at its peer URL',
    peersList([unstarted(11n, 'm1'), ...three.slice(1)]),
    ['choice', 'choice', 'choice', 'aside', 'choice'],
  ],
  ['has one peer left, as after --force-new-cluster', peersList([memberOf(2)]), MAYBE_DROPPED],
  ['has one peer left, beside a peer that was added again', peersList([memberOf(2), addedAgain]), MAYBE_DROPPED],
  ['was forced to run alone, and is still listed', { data: logged({ members: [memberOf(1)] }) }, ALWAYS_A_CHOICE],
  [
    'was forced to run alone, and has added a new member',
    { data: logged({ members: [memberOf(1), memberOf(4)], removedIds: ['2', '3'] }) },
    ALWAYS_A_CHOICE,
  ],
  [
    'lists an ID that it also has as removed, as after a restore by etcd 3.3',
    { data: logged({ removedIds: ['3'] }) },
    ['start', 'doubt, start', 'doubt, start', 'start', 'login'],
  ],
  [
    'has seen the removal of the ID that a restore has brought back',
    { ...peersList([unstarted(11n, ''), ...three.slice(1)]), data: logged({ removedIds: ['b'] }) },
    ['choice', 'choice', 'choice', 'aside', 'choice'],
  ],
  [
    'has run alone',
    { ...peersList(three.slice(1)), data: logged({ members: [memberOf(1)] }) },
    ['kept aside', 'choice', 'choice', 'choice', 'choice'],
  ],
])('if the keys cannot tell, the member list decides the fix for a member that %s', async (_, node, expected) => {
  const outcomes: string[] = [];
  for (const containment of HIDDEN) outcomes.push(await outcomeOf({ ...stoppedNode(node)(), containment }));
  expect(outcomes).toEqual(expected);
});

it('a cluster whose clients may have deleted all keys of a stopped member is not said to have another history', async () => {
  const containment = answering('not-contradicted', undefined, 'all-keys');
  const [first] = await findingsOf({ ...stoppedNode()(), containment });
  expect(first?.fix).toMatch(/keep it stopped\. doctor could not compare .* hides why its keys are gone/);
});

it.each([
  ['has served', three.slice(1), 'doubt, start'],
  ['has never served', three.slice(1).map((member) => ({ ...member, clientURLs: [] })), 'start'],
])(
  'the fix for a member that is listed as never started by a peer without a quorum that %s',
  async (_, peers, expected) => {
    const members = [unstarted(1n, 'm1'), ...peers];
    const askPeer = async (url: string) => (url === peerUrl(2) ? { clusterId: 0n, members } : undefined);
    expect(await outcomeOf(stoppedNode({ askPeer })())).toBe(expected);
  },
);

it('a member that was added again gets a doubt if the quorum depends on its new entry', async () => {
  const askPeer = async (url: string) =>
    url === peerUrl(2) ? { clusterId: 0n, members: [unstarted(11n, ''), memberOf(2)] } : undefined;
  expect(await outcomeOf(stoppedNode({ askPeer })())).toBe('doubt, aside');
});

it('the remains of a deleted log are set aside before the member joins again', async () => {
  const data = dataOf(0n, { read: () => ({ kind: 'empty', hasRemains: true }) });
  expect(await outcomeOf(stoppedNode({ data })())).toBe('aside');
});

it('a member without data joins again although the cluster cannot be read', async () => {
  const [first] = await findingsOf({ ...stoppedNode({ data: emptyData })(), containment: outOfReach });
  expect(first?.fix).toContain('member replace');
});

it('after a power cut, a member is started without a comparison', async () => {
  expect(await outcomeOf({ ...stoppedNode(noPeerAnswers)(), containment: answering('lacks') })).toBe('start');
});

it('a member that runs, has not joined, and has a history that the cluster lacks is stopped', async () => {
  const answers = ports({ [peerUrl(1)]: etcdOf(0n), [peerUrl(2)]: etcdOf(0n), [clientUrl(1)]: hangs });
  const node = silentNode({ clientUrl: clientUrl(1), process: settingsOf() })();
  const facts = { ...node, ...answers, endpoints: [clientUrl(1)], containment: answering('lacks') };
  expect((await findingsOf(facts))[0]?.fix).toMatch(/^stop, and keep it stopped.*help recovery$/);
});

it('all findings of a run get one measurement, and none of them starts a member whose history the cluster lacks', async () => {
  const containment = vi.fn(answering('lacks', 'member'));
  const node = { data: dataOf(8n, { lockHolder: () => ({ pid: 5, name: 'backup' }) }) };
  const findings = (await findingsOf({ ...stoppedNode(node)(), containment })).filter(({ check }) => check === 'node');
  expect(findings.length).toBeGreaterThan(1);
  for (const { fix } of findings)
    expect(fix).toContain('(1) this host: revision 400, 110 keys, raft index 9000, ahead');
  expect(containment).toHaveBeenCalledOnce();
});

it.each([
  ['founded', 'm', /rename the folder/],
  ['restored', '', /on its host, run: etcdctl doctor --local$/],
])('another cluster that has never formed has data only after a restore: %s', async (_, name, expected) => {
  const members = three.map((member) => ({ ...member, name, clientURLs: [] }));
  const [first] = await findingsOf(withThird(failing(3), ports({ [peerUrl(3)]: etcdOf(8n, members) }))());
  expect(first?.fix).toMatch(expected);
});
