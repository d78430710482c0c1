import { describe, expect, it } from 'vitest';
import { bare } from '../../../../../src/base/index.ts';
import type { DataDirectory, LocalNode, OtherStore } from '../../../../../src/host/machine/facts/index.ts';
import { doctorReport } from '../../../../../src/cli/command-parts/doctor/report.ts';
import { diagnose, examine } from '../../../../../src/operations/doctor/engine.ts';
import type { Facts } from '../../../../../src/operations/doctor/evidence/facts.ts';
import { factsOf, now, up } from '../facts.ts';
import { dataOf, nodeOf, settingsOf } from '../node-facts.ts';
import { smallScreen } from '../screen-rules.ts';
import { describeCause } from './describe-cause.ts';
import { given, logOf, READY, TERMINATED } from './past-runs.ts';
import { emptyData, noPeerAnswers, peersList, stoppedNode } from './scenes.ts';

const daysAgo = (days: number): Date => new Date(now.getTime() - days * 86_400_000);

const beside = (changes: Partial<OtherStore> = {}): Partial<LocalNode> => {
  const path = '/var/lib/orders';
  const store = {
    path,
    memberDir: `${path}/member`,
    dataDir: path,
    bytes: 5e6,
    changedAt: daysAgo(9),
  };
  return { otherStores: async () => [{ ...store, ...changes }] };
};

function running(data: Partial<DataDirectory>, node: Partial<LocalNode> = beside(), revision = 1n) {
  const own = dataOf(0n, { createdAt: () => daysAgo(6), hasKeys: async () => false, ...data });
  return () => factsOf([up(1, { header: { member_id: 1n, revision } })], { node: nodeOf({ data: own, ...node }) });
}

const kubernetes = (workedAt: Date | undefined, server = 'https://127.0.0.1:2379'): Partial<LocalNode> => ({
  apiServer: { servers: [server], pair: undefined, caFile: undefined, startedAt: undefined },
  kubernetesWorkedAt: () => workedAt,
});
const oldKubernetes = kubernetes(daysAgo(100));

const PURGE = 'C | etcdserver: failed to purge wal file open /var/lib/etcd/member/wal: no such file or directory';

/** A new store whose member has served before, in a run that ended with this line. */
const afterRun =
  (end: string, node: Partial<LocalNode> = {}) =>
  async (): Promise<Facts> => ({
    ...running({ createdAt: () => now }, node)(),
    records: async () => (await given(logOf([READY, end], [READY]))()).records(),
  });

describeCause('data-left-behind', {
  reports: {
    'a new store after a run that lost its files': [afterRun(PURGE), { level: 'warn' }],
    'a new store under an API server that worked before': [
      running({}, oldKubernetes, 2n),
      { level: 'warn', fix: expect.stringMatching(/^if the new start was deliberate, do nothing/) },
    ],
    'a restore into the working directory after the empty start': running(
      {},
      beside({ path: '/root/default.etcd', changedAt: now }),
    ),
    'a new store without keys beside older data': [
      running({}),
      { level: 'warn', text: expect.stringMatching(/no keys, but \/var\/lib\/orders \(5.0 MB, written 20/) },
    ],
    'a new store with keys, as advice': [running({}, beside(), 2n), { isAdvice: true }],
  },
  ignores: {
    'a new store after a planned stop': afterRun(TERMINATED),
    'a new Kubernetes cluster after `kubeadm reset` under the running member': afterRun(PURGE, kubernetes(now)),
    'a new Kubernetes cluster': running({}, kubernetes(daysAgo(5))),
    'a node without a sign of a working API server': running({}, kubernetes(undefined)),
    'a restored or joined member of an old Kubernetes': running({ createdAt: () => undefined }, oldKubernetes),
    'a second etcd at another port': running({}, kubernetes(daysAgo(100), 'https://127.0.0.1:4001')),
    'a second etcd at another address': running(
      {},
      { ...oldKubernetes, settings: settingsOf({ 'listen-client-urls': 'https://10.0.0.1:2379' }) },
    ),
    'a second etcd in a network of its own': running({}, { ...oldKubernetes, isIsolated: true }),
    'a store that was created more than a week ago': running({ createdAt: () => daysAgo(8) }),
    'a member that was restored or has joined': running({ createdAt: () => undefined }),
    'other data that is newer than the store': running({}, beside({ changedAt: daysAgo(1) })),
    'a copy that our own command has set aside': running({}, beside({ path: '/var/lib/etcd.old-20300101T000000Z' })),
    'a host without other data': running({}, { otherStores: async () => [] }),
  },
});

it.each([
  [1n, false, /^WARN +m1: its store/m],
  [2n, true, /^note +m1: its store/m],
])(
  'at revision %i of a new store, --strict passes: %s, and the screen names the old data',
  async (revision, isOk, row) => {
    const report = await diagnose(running({}, beside(), revision)(), { checks: ['node'], isStrict: true }, 0);
    expect(report.isOk).toBe(isOk);
    expect(smallScreen(report)).toMatch(row);
  },
);

describe('a fix for a member without data, beside other data', () => {
  const alone = { ...noPeerAnswers, ...beside(), data: emptyData };
  const firstFix = async (scene: () => Facts) => (await examine(scene(), ['node'])).findings[0]?.fix;

  it.each<[string, Partial<LocalNode>]>([
    ['a member that is only stopped', {}],
    ['a refused setting', { settings: settingsOf({ 'election-timeout': '100' }) }],
    ['a copy that an interrupted restore has set aside', beside({ path: '/var/lib/orders.old-20300101T000000Z' })],
    ['peers that have never had a quorum', peersList([1, 2, 3].map((id) => ({ ...up(id).member, clientURLs: [] })))],
  ])('the fix names that data before the start, for %s', async (_, changes) => {
    expect(await firstFix(stoppedNode({ ...alone, ...changes }))).toMatch(
      /^\/var\/lib\/orders\S* \(.*first mount the node's folder \/var\/lib\/orders at .*; then .*start$/,
    );
  });

  it.each<[string, Partial<LocalNode>]>([
    ['joins a living cluster', peersList()],
    ['waits for the cluster that it is to join', { settings: settingsOf({ 'initial-cluster-state': 'existing' }) }],
    ['has data of its own', { data: dataOf(0n) }],
  ])('the fix stays as it is for a member that %s', async (_, changes) => {
    const without = await firstFix(stoppedNode({ ...alone, ...changes, otherStores: async () => [] }));
    expect(without).toBeDefined();
    expect(await firstFix(stoppedNode({ ...alone, ...changes }))).toBe(without);
  });
});

it('a fix that restores over the data directory names the other data first', async () => {
  const restored = dataOf(7n, { read: () => ({ kind: 'member', memberId: 1n, clusterId: 7n, restoredAt: now }) });
  const waiting = peersList([1, 2, 3].map((id) => ({ ...up(id).member, clientURLs: [] })));
  const { findings } = await examine(stoppedNode({ ...waiting, ...beside(), data: restored })(), ['node']);
  expect(findings[0]?.fix).toMatch(/^\/var\/lib\/orders .* Otherwise keep the data directories.*restore/);
});

it.each([
  [daysAgo(6), true],
  [daysAgo(8), false],
  [undefined, false],
])('the check node passes for a store from %s, and states that time: %s', async (createdAt, isStated) => {
  const report = await diagnose(running({ createdAt: () => createdAt }, {})(), { checks: ['node'], isStrict: true }, 0);
  expect(report).toMatchObject({ isOk: true, findings: [] });
  const piped = [...doctorReport(report).lines({} as never)].join('\n');
  expect(/^ok +node +m1: its store was created from nothing at 20/.test(piped), piped).toBe(isStated);
  expect(/^node +m1: its store was created from nothing/m.test(smallScreen(report))).toBe(isStated);
});

it('the way back to an old Kubernetes store is a warning, and restarts the API server', async () => {
  const [found] = (await examine(running({}, { ...beside(), ...oldKubernetes }, 2n)(), ['node'])).findings;
  expect(found?.isAdvice).toBeUndefined();
  expect(found?.fix).toMatch(/start; then restart kube-apiserver/);
});

it.each<[string, Partial<OtherStore>, string | undefined, RegExp]>([
  ['its own log directory', { walDir: '/old/wal' }, '/new/wal', /set --wal-dir=\/old\/wal; then start$/],
  ['its log inside', {}, '/new/wal', /remove --wal-dir; then start$/],
  ['a log that is not found', { isLogLost: true }, undefined, /set --wal-dir=LOG-FOLDER, with that database's log/],
  ["a log directory that has the new store's log", { walDir: '/wal' }, '/wal', /set --wal-dir=LOG-FOLDER/],
  [
    'files of root',
    { accessCommand: bare('chown -R etcd: /x') },
    undefined,
    /stop; then run `chown -R etcd: \/x`; then mount/,
  ],
  ['no place to stay', { dataDir: undefined }, undefined, /&& chown -R etcd \/var\/lib\/etcd`; then start$/],
])('the way back makes the whole store usable, for a store with %s', async (_, store, walDir, fix) => {
  const node = { ...beside(store), settings: settingsOf({ 'wal-dir': walDir }), user: 'etcd' };
  expect((await examine(running({}, node)(), ['node'])).findings[0]?.fix).toMatch(fix);
});

it.each([
  [1n, true],
  [2n, false],
])('a member that has lost its data is offered the store of member %i: %s', async (memberId, isOffered) => {
  const [found] = (await examine(stoppedNode({ ...beside({ memberId }), data: emptyData })(), ['node'])).findings;
  expect(found?.code).toBe('data-lost');
  expect(found?.fix?.startsWith('/var/lib/orders')).toBe(isOffered);
});
