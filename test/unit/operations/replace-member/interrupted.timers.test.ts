import { expect, it } from 'vitest';
import { viewCluster } from '../../../../src/operations/cluster/index.ts';
import { chanceOfRemoval } from '../../../../src/operations/replace-member/index.ts';
import { StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { finish, inTurn, rpcError, SimulatedCluster, STATUS_OF_33, timeout } from '../cluster/simulated-cluster.ts';
import { progress, replace } from './run-replace.ts';

const cut = () => rpcError('error reading from server: EOF', StatusCode.Unavailable);
const CHANGES = ['memberAdd', 'memberPromote', 'memberRemove'];
const idsOf = ({ members }: SimulatedCluster): string =>
  members.map(({ ID, isLearner }) => `${ID}${isLearner ? ' learner' : ''}`).join();

it.each(CHANGES)('member replace goes on if %s is applied and its answer is lost', async (method) => {
  const cluster = new SimulatedCluster().set({ after: { [method]: inTurn(cut()) } });
  expect(await progress(cluster, 3, { name: 'm4' })).toEqual(expect.arrayContaining(['added', 'promoted', 'removed']));
  expect(cluster.changes).toEqual(['add learner p4', 'promote m4', 'remove m3 at m1']);
});

it.each(CHANGES)(
  'member replace says that %s may still be applied if its answer is lost and the member list lacks the change',
  async (method) => {
    const cluster = new SimulatedCluster().set({ before: { [method]: inTurn(cut()) } });
    const lines = await replace(cluster, 3, { name: 'm4' });
    expect(lines[1]).toContain(`failed: etcdctl member ${method.slice('member'.length).toLowerCase()}`);
    expect(lines.slice(-2)).toEqual([
      'unknown-outcome: error reading from server: EOF',
      'this step is not in the member list yet, but it may still be applied',
    ]);
  },
);

it('member replace goes on if a repeated move of the leadership is refused because the first was applied', async () => {
  const cluster = new SimulatedCluster().set({ after: { moveLeader: () => rpcError('etcdserver: not leader') } });
  expect(await replace(cluster, 1, { name: 'm4' })).toEqual(['add learner p4, promote m4, lead m2, remove m1 at m2']);
});

it.each([
  ['running', 'memberAdd', {}],
  ['running', 'memberPromote', {}],
  ['dead', 'memberRemove', {}],
  ['dead', 'memberAdd', {}],
  ['running', 'memberAdd', STATUS_OF_33],
  ['dead', 'memberRemove', STATUS_OF_33],
])('a second run finishes the replacement of a %s member after an outage at %s (%#)', async (state, method, status) => {
  const cluster = new SimulatedCluster().set({ status });
  if (state === 'dead') cluster.set({ state: 'down' }, 3);
  cluster.set({ after: { [method]: () => cluster.set({ before: { range: () => timeout() } }) && cut() } });
  expect(await replace(cluster, 3, { name: 'm4' })).toContain('it is unknown whether this step was applied');
  cluster.set({ before: {}, after: {} });
  expect(await replace(cluster, 3, { name: 'm4' })).toHaveLength(1);
  expect(idsOf(cluster)).toBe('1,2,4');
});

it('member replace does not take another voter of a complete cluster for the new member', async () => {
  const lines = await replace(new SimulatedCluster(), 3, { name: 'm2', peerURLs: ['p2'] });
  expect(lines[0]).toBe('refused: p2 is already a peer URL of m2');
});

it.each([
  ['a complete cluster', () => new SimulatedCluster(3), 'none'],
  [
    'a cluster with a dead member',
    () => new SimulatedCluster(4).set({ state: 'down' }, 3).set({ name: 'x', peerURLs: ['x'] }, 4),
    'none',
  ],
  ['a cluster that is a voter short', () => new SimulatedCluster(2), 'possible'],
  ['a complete cluster with the new learner', () => new SimulatedCluster(4).set({ isLearner: true }, 4), 'possible'],
  [
    'a cluster that is a voter short and has the new learner',
    () => new SimulatedCluster(3).set({ isLearner: true, name: '', peerURLs: ['p4'] }, 3),
    'likely',
  ],
])(
  'member replace needs two signs to believe that an earlier run has removed the old member: %s',
  async (_, make, expected) => {
    const view = await finish(viewCluster(make().dependencies().access));
    expect(chanceOfRemoval(view, { name: 'm4', peerURLs: ['p4'], waitMs: 0 })).toBe(expected);
  },
);
