import { expect, it } from 'vitest';
import type { LocalNode } from '../../../../../src/host/machine/facts/index.ts';
import { answering, examine, memberOf, statusOf } from '../facts.ts';
import { dataOf, type Flags, settingsOf, three } from '../node-facts.ts';
import { describeCause } from './describe-cause.ts';
import {
  clientUrl,
  emptyData,
  etcdOf,
  fails,
  managed,
  noPeerAnswers,
  peersList,
  peerUrl,
  servingNode,
  silentNode,
  stoppedNode,
  withoutService,
} from './scenes.ts';

const others = three.slice(1);
/** The member list after `member add` for m1. */
const added = peersList([memberOf(1, { name: '', clientURLs: [] }), ...others]);
/** The member list of a cluster whose initial member m1 has not started yet. */
const founding = peersList([memberOf(1, { clientURLs: [] }), ...others]);
/** The member list after a host with another address has taken the name m1. */
const succeeded = peersList([memberOf(9, { name: 'm1' }), ...others]);
/** The member list of restored members that have had no quorum yet. */
const restored = peersList(three.map((member) => ({ ...member, name: '', clientURLs: [] })));
const runningNode = (changes: Partial<LocalNode>) => silentNode({ process: settingsOf(), ...changes });
const existing = (flags: Flags = {}) => settingsOf({ 'initial-cluster-state': 'existing', ...flags });

const logOf = (clusterId: bigint, changes: { isRemoved?: boolean; isBlank?: boolean; lastIndex?: bigint }) =>
  dataOf(clusterId, {
    readList: () => ({ kind: 'list', members: three, isRemoved: false, isBlank: false, ...changes }),
  });

describeCause('foreign-data', {
  reports: {
    "a distribution's node, which may be removed because the other members have a quorum": [
      stoppedNode({ ...managed, data: dataOf(8n) }),
      { fix: expect.stringMatching(/k3s manages the members itself/) },
    ],
    "a distribution's node, which must stay because the other members have no quorum": [
      stoppedNode({
        ...managed,
        data: dataOf(8n),
        askPeer: async (url) => (url === peerUrl(2) ? { clusterId: 0n, members: three } : undefined),
      }),
      { fix: expect.stringContaining('the other members have no quorum') },
    ],
    "a distribution's node that was added and cannot be removed, because the other members have no quorum": [
      stoppedNode({
        ...managed,
        data: dataOf(8n),
        ...peersList([memberOf(1, { name: '', clientURLs: [] }), memberOf(2)]),
      }),
      { fix: expect.stringContaining('the other members have no quorum') },
    ],
    'a stopped member with the data of another cluster': [stoppedNode({ data: dataOf(8n) }), fails('m1')],
    'a member that a restore under the old IDs has not reached': [
      () => ({ ...stoppedNode(added)(), containment: answering('lacks') }),
      { fix: expect.stringMatching(/^if a restore is under way.*Save both sides.*help recovery$/) },
    ],
    'a member that was left running during such a restore, and hangs': [
      () => ({ ...runningNode(added)(), containment: answering('lacks') }),
      { fix: expect.stringMatching(/^if a restore is under way.*keep it stopped.*Save both sides.*help recovery$/) },
    ],
    'a data directory that was replaced while etcd ran': [servingNode({ data: dataOf(8n) }), fails('m1')],
  },
  ignores: {
    'a stopped member with the cluster ID of its peers': stoppedNode({ data: dataOf(8n), ...peersList(three, 8n) }),
    'a restored member that has not been started yet': stoppedNode({
      ...added,
      data: dataOf(0n, { read: () => ({ kind: 'member', memberId: 1n, clusterId: 0n, restoredAt: new Date(0) }) }),
    }),
    'a restored member that runs, and waits for its first quorum': runningNode({
      ...restored,
      data: dataOf(0n, { read: () => ({ kind: 'member', memberId: 1n, clusterId: 0n, restoredAt: new Date(0) }) }),
    }),
    'a running member whose name only a lagging peer lacks': runningNode({
      askPeer: async (url) => (url === peerUrl(2) ? added : peersList()).askPeer?.(url),
    }),
    'another cluster ID in a log that has no writes': stoppedNode({ data: logOf(8n, { isBlank: true }) }),
  },
});

describeCause('data-lost', {
  reports: {
    'an empty directory of a member that has run before': [stoppedNode({ data: emptyData }), fails('m1')],
    'an empty directory of a member that the list has under a host name': [
      stoppedNode({
        data: emptyData,
        ...peersList([memberOf(1, { peerURLs: ['https://m1.example:2380'] }), ...three.slice(1)]),
      }),
      { ...fails('m1'), fix: expect.stringContaining('member replace 1 ') },
    ],
    ...Object.fromEntries(
      Object.entries({ new: settingsOf(), existing: existing() }).map(([state, settings]) => [
        `an empty directory with the state ${state}, beside restored members that have had no quorum`,
        [
          stoppedNode({ data: emptyData, settings, ...restored }),
          { ...fails('m1'), fix: expect.stringContaining('restore the same snapshot here as on the other members') },
        ],
      ]),
    ),
    'a new log of a member that has run before': [stoppedNode({ data: logOf(0n, { isBlank: true }) }), fails('m1')],
    'a file of the log that was deleted while etcd ran': [
      servingNode({ data: dataOf(0n, { missingLogFiles: () => ['0-0.wal'] }) }),
      { ...fails('m1'), fix: expect.stringMatching(/^do not restart etcd yet/) },
    ],
    'a directory that was emptied while etcd ran': [
      servingNode({ data: emptyData, process: settingsOf() }),
      fails('m1'),
    ],
  },
  ignores: {
    'an empty directory of a host whose successor has the same name': stoppedNode({ data: emptyData, ...succeeded }),
    'an empty directory of a member that has never run': stoppedNode({ data: emptyData, ...founding }),
    'a serving member whose directory and process cannot be seen': servingNode({ data: emptyData }),
  },
});

describeCause('member-removed', {
  reports: {
    'a member that its peers no longer list': [stoppedNode(peersList(others)), fails('m1')],
    'a log that records the removal': [
      stoppedNode({ ...noPeerAnswers, data: logOf(0n, { isRemoved: true }) }),
      fails('m1'),
    ],
  },
  ignores: {
    'a member that one of its peers still lists': stoppedNode({
      askPeer: async (url) =>
        url === peerUrl(1) ? undefined : { clusterId: 0n, members: url === peerUrl(2) ? others : three },
    }),
  },
});

const NEW_HOST = { peerURLs: [peerUrl(9)], clientURLs: [clientUrl(9)] };
/** The list has m1 with these URLs, and the member `id` answers at its client URL. */
const listedAt =
  (urls: Partial<typeof NEW_HOST>, id: number | undefined, changes: Partial<LocalNode> = {}) =>
  () => ({
    ...stoppedNode({ ...peersList([memberOf(1, urls), ...others]), ...changes })(),
    ...(id !== undefined && { statusAt: async () => statusOf(id) }),
    acknowledged: async () => 9n,
  });
const everyPeerAnswers: Partial<LocalNode> = {
  askPeer: async (url) =>
    url === peerUrl(1) ? undefined : { clusterId: 0n, members: [memberOf(1, NEW_HOST), ...others] },
};

describeCause('member-moved', {
  reports: {
    'a member that answers at the new URLs of its entry': [listedAt(NEW_HOST, 1), fails('m1')],
    'a member that was moved without member update': listedAt({ clientURLs: NEW_HOST.clientURLs }, 1),
    'such a member, whose data has left this host': listedAt({ clientURLs: NEW_HOST.clientURLs }, 1, {
      data: emptyData,
    }),
    'a member that answers only at its new peer URL': listedAt(NEW_HOST, undefined, everyPeerAnswers),
    'a host that was set up from the data of a member with another name': [
      listedAt(NEW_HOST, 1, { settings: settingsOf({ name: 'm4' }) }),
      { fix: expect.stringMatching(/^keep etcd stopped.*If m4 is to run here.*those of m1/) },
    ],
    'an old copy that runs': listedAt(NEW_HOST, 1, { isStopped: false, process: settingsOf() }),
  },
  ignores: {
    'a member that is listed at an address where nothing answers': listedAt(NEW_HOST, undefined),
    'a member whose old address another member has taken': listedAt(NEW_HOST, 2, everyPeerAnswers),
    'a member that has just started on this host': listedAt({}, 1),
    'a running member that advertises the address of a router': listedAt(NEW_HOST, 1, {
      isStopped: false,
      process: settingsOf({ 'advertise-client-urls': clientUrl(9) }),
    }),
  },
});

it('on the old host of a moved member, doctor says only that', async () => {
  const data = logOf(0n, { lastIndex: 5n });
  const { findings } = await examine(listedAt(NEW_HOST, 1, { data, duplicates: ['etcd.yaml.bak'] })(), 'node');
  expect(findings).toMatchObject([{ code: 'member-moved', fix: expect.stringMatching(/^keep etcd stopped/) }]);
});

it('doctor does not take a host that runs alone under the same default IDs for the stopped member', async () => {
  const alone = memberOf(1, { name: 'm2', peerURLs: ['http://localhost:2380'], clientURLs: [clientUrl(2)] });
  const facts = { ...stoppedNode(peersList([alone]))(), statusAt: async () => statusOf(1) };
  expect((await examine(facts, 'node')).findings.map(({ code }) => code)).toEqual(['member-stopped']);
});

describeCause('member-not-added', {
  reports: {
    'a new member that its peers do not list': [
      stoppedNode({ data: emptyData, settings: existing(), ...peersList(others) }),
      fails('m1'),
    ],
  },
  ignores: { 'a new member that was added': stoppedNode({ data: emptyData, settings: existing(), ...added }) },
});

describeCause('cluster-state-new', {
  reports: {
    'an added member that would start with the state new': [stoppedNode({ data: emptyData, ...added }), fails('m1')],
    'an added member that has started with the state new': [
      stoppedNode({ data: logOf(8n, { isBlank: true }), ...added }),
      fails('m1'),
    ],
  },
  ignores: {
    'an added member with the state existing': stoppedNode({ data: emptyData, settings: existing(), ...added }),
    'an initial member that starts late with the state new': stoppedNode({ data: emptyData, ...founding }),
  },
});

const joinsWith = (list: string) =>
  stoppedNode({ data: emptyData, settings: existing({ 'initial-cluster': list }), ...added });
const unstarted = three.map((member) => ({ ...member, clientURLs: [] }));
const firstStart = (idOfSecond: bigint) =>
  withoutService({ [peerUrl(1)]: etcdOf(7n, unstarted), [peerUrl(2)]: etcdOf(idOfSecond, unstarted) });

describeCause('initial-cluster-differs', {
  reports: {
    'a flag that lacks a member': [joinsWith(`m1=${peerUrl(1)},m2=${peerUrl(2)}`), fails('m1')],
    "a new member that has another member's name": [
      stoppedNode({
        data: emptyData,
        settings: existing({ name: 'm2', 'initial-cluster': `m2=${peerUrl(1)},m2=${peerUrl(2)},m3=${peerUrl(3)}` }),
        ...added,
      }),
      { text: expect.stringContaining('the name m2 twice'), fix: expect.stringMatching(/--name=m2-2.*m2-2=https/) },
    ],
    'a flag that lacks the name of the member itself': [
      stoppedNode({ data: emptyData, settings: settingsOf({ name: 'node1' }), ...noPeerAnswers }),
      fails('node1'),
    ],
    'an initial member that has derived another cluster ID': [
      stoppedNode({ data: logOf(8n, { isBlank: true }), ...founding }),
      fails('m1'),
    ],
    'new members whose peer ports show different cluster IDs': [firstStart(8n), { ...fails('m1'), check: 'members' }],
  },
  ignores: {
    'a flag that has a host name for a listed address': joinsWith(
      `m1=${peerUrl(1)},m2=https://m2.example:2380,m3=${peerUrl(3)}`,
    ),
    'an outdated flag of a member that has data': stoppedNode({
      settings: settingsOf({ 'initial-cluster': `m1=${peerUrl(1)}` }),
    }),
    'new members whose peer ports show the same cluster ID': firstStart(7n),
  },
});

it.each([
  ['its old data', dataOf(0n)],
  ['no data', emptyData],
])('on a retired host with %s, no fix hits the successor that has the same name', async (_, data) => {
  const [first, ...more] = (await examine(stoppedNode({ data, ...succeeded, duplicates: ['a'] })(), 'node')).findings;
  expect(more).toEqual([]);
  expect(first?.fix).toMatch(/If that is the successor of this host, leave etcd stopped/);
  expect(first?.fix).not.toMatch(/member (replace|remove|add)|aside/);
});

it('a joining host is not told to list its peer at localhost', async () => {
  const members = [memberOf(1, { name: '', clientURLs: [] }), memberOf(2, { peerURLs: ['http://localhost:2380'] })];
  const { findings } = await examine(stoppedNode({ data: emptyData, ...peersList(members) })(), 'node');
  expect(findings[0]?.fix).toMatch(/^it cannot join while the member list has m2 at localhost/);
});

it('a removed member that still answers is not taken for the last member at a new address', async () => {
  const askPeer = async (url: string) => (url === peerUrl(2) ? { clusterId: 0n, members: [memberOf(3)] } : undefined);
  const { findings } = await examine(stoppedNode({ data: logOf(0n, { isRemoved: true }), askPeer })(), 'node');
  expect(findings).toMatchObject([{ code: 'member-removed', fix: expect.stringContaining('URL of another member') }]);
});
