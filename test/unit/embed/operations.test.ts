import { expect, it } from 'vitest';
import { startCluster, startMember } from '../../../src/embed/index.ts';
import { CELLS, describeCell, faultsOf, OPERATIONS } from '../../support/test-cluster/table.ts';

/** The methods that only the other modules of src/embed call. */
const INTERNAL: Readonly<Record<string, readonly string[]>> = {
  cluster: ['disableAuth', 'populate', 'renew'],
  member: ['begin', 'discard', 'disconnect', 'forbidStart', 'listen', 'openConnection', 'start', 'stopWithCluster'],
  clock: ['admit', 'catchUp', 'whenStill'],
  clients: ['admit'],
};

function methodsOf(object: object): string[] {
  return [object, Object.getPrototypeOf(object)]
    .flatMap((owner) => Reflect.ownKeys(owner))
    .filter((key) => key !== 'constructor' && typeof Reflect.get(object, key) === 'function')
    .map((key) => (key === Symbol.asyncDispose ? 'asyncDispose' : String(key)));
}

it('every method of a test cluster and of its parts has a row in the table of operations', async () => {
  await using cluster = await startCluster({ listen: false });
  const { clock, network, clients } = cluster;
  const methods = Object.entries({ cluster, member: cluster.members[0]!, clock, network, clients }).flatMap(
    ([owner, object]) =>
      methodsOf(object)
        .filter((method) => !INTERNAL[owner]?.includes(method))
        .map((method) => `${owner}.${method}`),
  );
  const rows = Object.keys(OPERATIONS).filter((name) => name.includes('.'));
  expect(methods.toSorted()).toEqual(rows.toSorted());
});

it('every method of a single member has the row of its cluster or of its member in the table of operations', async () => {
  await using member = await startMember({ listen: false });
  const hasRow = (method: string): boolean => `cluster.${method}` in OPERATIONS || `member.${method}` in OPERATIONS;
  expect(methodsOf(member).filter((method) => !hasRow(method))).toEqual([]);
});

/** test/slow/embed runs all cells. This sample has a cell for each cause of a hang, and needs no real timeout. */
const SAMPLE = [
  'member.restart (virtual clock, memory, size 3, running leader, once, few keys)',
  'cluster.removeMember (virtual clock, memory, size 3, running leader, again, few keys)',
  'kill during a stop (virtual clock, memory, size 3, running leader, once, few keys)',
  'stop of the cluster during a stop (virtual clock, memory, size 3, running leader, once, few keys)',
  'transfer of leadership (virtual clock, memory, size 3, running leader, again, few keys)',
  'cancellation of a compacted watcher (virtual clock, memory, size 1, running leader, once, few keys)',
  'cluster.stop (virtual clock, disk, size 3, running leader, once, few keys)',
  'cluster.addMember (virtual clock, memory, size 3, paused follower, again, few keys)',
  'cluster.addLearner (virtual clock, memory, size 1, running leader, once, many keys)',
  'cluster.moveLeader (virtual clock, memory, size 3, killed follower, once, few keys)',
  'network.heal (virtual clock, memory, size 3, running follower, once, few keys)',
  'member.stop (system clock, memory, size 3, running leader, once, few keys)',
  'member.restart (virtual clock, memory, size 3, running follower, again, few keys)',
  'stop of the leader beside the target (virtual clock, memory, size 3, paused follower, once, few keys)',
  'lease grant (virtual clock, memory, size 1, running leader, again, few keys)',
  'physical compaction (virtual clock, memory, size 1, running leader, once, many keys)',
  'removal of the member itself (virtual clock, memory, size 3, running follower, once, few keys)',
  'request with a deadline (virtual clock, memory, size 1, paused leader, once, few keys)',
  'forwarded lease time to live (virtual clock, memory, size 3, paused leader, once, few keys)',
];

it.each(SAMPLE)('%s ends or says what it waits for', async (name) => {
  expect(await faultsOf(CELLS.find((cell) => describeCell(cell) === name)!)).toEqual([]);
});
