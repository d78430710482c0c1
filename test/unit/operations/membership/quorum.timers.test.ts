import { expect, it } from 'vitest';
import { changeWarnings, explainRefusal, type MemberChange } from '../../../../src/operations/membership/index.ts';
import { withText } from '../../../support/advice.ts';
import { denied, finish, SimulatedCluster } from '../cluster/simulated-cluster.ts';

const voter: MemberChange = { kind: 'add', name: 'new', peerURLs: ['p9'], isLearner: false };
const remove = (id: bigint): MemberChange => ({ kind: 'remove', id });
const withDown = (...ids: number[]): SimulatedCluster => new SimulatedCluster().set({ state: 'down' }, ...ids);

it.each<[string, () => SimulatedCluster, MemberChange]>([
  ['a second voter', () => new SimulatedCluster(1), voter],
  ['a fourth voter while the third is down', () => withDown(3), voter],
  ['the removal of a running member while another is down', () => withDown(3), remove(2n)],
])('%s gives a warning about the quorum', async (_title, cluster, change) => {
  expect((await finish(changeWarnings(cluster().dependencies(), change)))[0]?.text).toContain('a quorum then needs');
});

it.each<[string, () => SimulatedCluster, MemberChange]>([
  ['a learner', () => new SimulatedCluster(1), { ...voter, isLearner: true }],
  ['a third voter', () => new SimulatedCluster(2), voter],
  ['a voter whose peer URL is in use', () => new SimulatedCluster(1), { ...voter, peerURLs: ['p1'] }],
  ['a voter beside members that are only out of reach', () => new SimulatedCluster().tunnel({ 2: 1, 3: 1 }), voter],
  [
    'a voter beside a member that refuses the user',
    () => new SimulatedCluster().set({ before: { status: denied } }, 3),
    voter,
  ],
  ['a voter in a cluster that has no quorum anyway', () => withDown(2, 3).set({ state: 'cut off' }, 1), voter],
  ['the removal of the member that is down', () => withDown(3), remove(3n)],
])('%s gives no warning about the quorum', async (_title, cluster, change) => {
  expect(await finish(changeWarnings(cluster().dependencies(), change))).toEqual([]);
});

it('the explanation of a refused membership change names a voter that was never started', async () => {
  const cluster = new SimulatedCluster().set({ name: '', clientURLs: [] }, 3);
  expect(withText(await finish(explainRefusal(cluster.dependencies(), voter)))).toEqual([
    '3 was never started, and etcd adds no member until it is in service or removed',
    'hint: start 3; if it is gone for good, remove it first: etcdctl member remove 3',
  ]);
});

it('the explanation of a refused membership change names an unreachable member only if it is down', async () => {
  const details = await finish(explainRefusal(new SimulatedCluster().tunnel({ 2: 1, 3: 0 }).dependencies(), voter));
  expect(withText(details)).toEqual([
    expect.stringMatching(/^m3 does not answer/),
    expect.stringMatching(/member remove 3$/),
  ]);
});
