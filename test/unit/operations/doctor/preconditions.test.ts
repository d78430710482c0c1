/** A fix that changes the member list or moves data is printed only if its preconditions hold. */
import { describe, expect, it } from 'vitest';
import type { LocalNode } from '../../../../src/host/machine/facts/index.ts';
import type { FindingCode } from '../../../../src/operations/doctor/codes.ts';
import { examine } from '../../../../src/operations/doctor/engine.ts';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import {
  clientUrl,
  emptyData,
  etcdOf,
  ports,
  failedWith,
  failing,
  neverStarted,
  peersList,
  peerUrl,
  stoppedNode,
  viewOf,
} from './causes/scenes.ts';
import { down, factsOf, memberOf, now, statusOf, up } from './facts.ts';
import { dataOf, settingsOf, three } from './node-facts.ts';

async function fixOf(code: FindingCode, facts: Facts): Promise<string> {
  const { findings } = await examine(facts, ['members', 'leader', 'node', 'learners', 'lag']);
  const found = findings.find((finding) => finding.code === code);
  expect(found?.fix, JSON.stringify(findings)).toBeDefined();
  return found?.fix ?? '';
}

const LIST_CHANGE = /member (add|remove|replace|update|promote)|add one|remove one/;
const alone = up(1, { leader: 0n });
const deadEndpoint = { unlisted: async () => [{ endpoint: clientUrl(9), answer: failedWith('connection refused') }] };

describe('without a quorum, no fix changes the member list', () => {
  it.each<[FindingCode, Facts]>([
    ['member-unreachable', factsOf([alone, failing(2), failing(3)])],
    ['member-not-started', factsOf([alone, failing(2), neverStarted(3)])],
    ['learner-not-started', factsOf([alone, failing(2), neverStarted(3, true)])],
    ['learner-unreachable', factsOf([alone, failing(2), down(3, clientUrl(3), { isLearner: true })])],
    ['endpoint-unreachable', factsOf([alone, failing(2), failing(3)], deadEndpoint)],
    ['even-voters', factsOf([alone, failing(2)])],
  ])('the fix for %s does not', async (code, facts) => {
    expect(await fixOf(code, facts)).not.toMatch(LIST_CHANGE);
  });

  it('a new member is not told to join a member that is listed at localhost', async () => {
    const first = up(1, { leader: 0n }, { peerURLs: ['http://localhost:2380'] });
    const fix = await fixOf('member-not-started', factsOf([first, neverStarted(2)]));
    expect(fix).toMatch(/^it cannot join from another host.*start m1 once with --force-new-cluster/);
  });

  it('a node that waits for a member that never started is told to start that member', async () => {
    const members = [memberOf(2), memberOf(9, { name: '', clientURLs: [] })];
    const fix = await fixOf('member-not-added', stoppedNode({ data: emptyData, ...peersList(members) })());
    expect(fix).toContain(`start the member that was added with the peer URL ${peerUrl(9)}`);
    expect(fix).not.toMatch(LIST_CHANGE);
  });
});

it('an endpoint that does not answer may be mistyped, so its fix moves no data and changes no list', async () => {
  const fix = await fixOf('endpoint-unreachable', factsOf(undefined, deadEndpoint));
  expect(fix).toMatch(/^correct --endpoints.*doctor --local$/);
  expect(fix).not.toMatch(/member add|away/);
});

describe('a change addresses only the cluster that it means', () => {
  const stranger = { ...viewOf(9), status: statusOf(9, { header: { cluster_id: 7n, member_id: 9n } }) };
  const clusters: Facts['clusters'] = async () => [[viewOf(1), viewOf(2)], [stranger]];

  it.each<[FindingCode, Facts]>([
    ['member-unreachable', factsOf([up(1), up(2), failing(3)], { clusters })],
    ['member-not-started', factsOf([up(1), up(2), neverStarted(3)], { clusters })],
    ['learner-ready', factsOf([up(1), up(2), up(3, {}, { isLearner: true })], { clusters })],
  ])('beside a separate cluster, each command of the fix for %s names the endpoints', async (code, facts) => {
    const commands = (await fixOf(code, facts)).match(/etcdctl member [^`]*/g) ?? [];
    expect(commands.length).toBeGreaterThan(0);
    for (const command of commands) expect(command).toContain(`--only-endpoints=${clientUrl(1)},${clientUrl(2)}`);
  });

  it('a member that runs in the separate cluster is emptied only if the other cluster is kept', async () => {
    const unused = three.map((member) => ({ ...member, clientURLs: [] }));
    const facts = factsOf([up(1), up(2), failing(3)], { clusters, ...ports({ [peerUrl(3)]: etcdOf(7n, unused) }) });
    expect(await fixOf('wrong-cluster', facts)).toMatch(/only if you keep the cluster at \S+: on its host, stop etcd/);
  });

  it("another host that advertises localhost is addressed by its own address, and not by this node's localhost", async () => {
    const members = [memberOf(2, { clientURLs: ['https://localhost:2379'] })];
    const askPeer: LocalNode['askPeer'] = async (url) => (url === peerUrl(2) ? { clusterId: 0n, members } : undefined);
    expect(await fixOf('member-not-added', stoppedNode({ data: emptyData, askPeer })())).toContain(
      `member add m1 --peer-urls=${peerUrl(1)} --only-endpoints=${clientUrl(2)}`,
    );
  });
});

describe('the only copy of the data stays in place', () => {
  const unformed = peersList(
    three.map((member) => ({ ...member, clientURLs: [] })),
    7n,
  );
  const restored = dataOf(0n, { read: () => ({ kind: 'member', memberId: 1n, clusterId: 0n, restoredAt: now }) });

  it.each([
    ['data of its own', dataOf(0n)],
    ['restored data', restored],
  ])('a member with %s is not told to join members that have never served', async (_, data) => {
    const fix = await fixOf('foreign-data', stoppedNode({ data, ...unformed })());
    expect(fix).toMatch(/keep (its|the) data/);
    expect(fix).not.toContain('aside');
  });

  it('revisions alone replace no member', async () => {
    const behind = (id: number) => up(id, { header: { member_id: BigInt(id), revision: 400n } });
    expect(await fixOf('data-differ', factsOf([up(1), behind(2), behind(3)]))).not.toMatch(LIST_CHANGE);
    expect(await fixOf('data-differ', factsOf([up(1), up(2), behind(3)]))).toMatch(/remove no member.*doctor --hash$/);
  });
});

describe('a fix for a stopped member ends by starting it', () => {
  const volume = {
    path: '/',
    totalBytes: 1e11,
    databaseBytes: 0,
    walBytes: 0,
    isInMemory: false,
    spaceUsers: () => [],
  };
  const onVolume = (freeBytes: number, hasFreeInodes: boolean) => ({
    data: dataOf(0n, { volumes: () => [{ ...volume, freeBytes, hasFreeInodes }] }),
  });
  const moved = [memberOf(1, { peerURLs: [peerUrl(8)] }), memberOf(2), memberOf(3)];

  it.each<[FindingCode, Partial<LocalNode>]>([
    ['disk-nearly-full', onVolume(0, true)],
    ['disk-nearly-full', onVolume(1e10, false)],
    ['force-new-cluster', { settings: settingsOf({ 'force-new-cluster': 'true' }) }],
    ['peer-url-differs', peersList(moved)],
  ])('the fix for %s does', async (code, node) => {
    expect(await fixOf(code, stoppedNode(node)())).toMatch(/; then start$/);
  });
});
