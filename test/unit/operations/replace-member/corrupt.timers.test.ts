import { describe, expect, it } from 'vitest';
import { changeWarnings } from '../../../../src/operations/membership/index.ts';
import { textOf } from '../../../support/advice.ts';
import { finish, SimulatedCluster, STATUS_OF_33, timeout } from '../cluster/simulated-cluster.ts';
import { replace } from './run-replace.ts';

const REFUSED = 'corrupt: the cluster has a CORRUPT alarm: the data of its members differ';
const COMPARE =
  'hint: the alarm may name a sound member; to compare the members and get the next steps: etcdctl doctor --hash';
const NO_MAJORITY = 'no majority of the voting members has the same hash, so it is unknown whose data is right';

describe.each([
  ['3.3', STATUS_OF_33],
  ['3.5', { errors: ['memberID:2 alarm:CORRUPT '] }],
])('etcd %s', (_, status) => {
  /** m1 leads, and the alarm names m2. */
  const alarmed = (size = 3) =>
    new SimulatedCluster(size).with({ alarms: [{ memberID: 2n, alarm: 2 }] }).set({ status });

  it('member replace does not remove the sound member that a damaged leader has named in a CORRUPT alarm', async () => {
    const cluster = alarmed().set({ hash: 9 }, 1);
    expect(await replace(cluster, 2, { name: 'm4' })).toEqual([
      REFUSED,
      'm2 has the data of the majority, and is needed; in doubt: m1',
      COMPARE,
    ]);
    expect(cluster.changes).toEqual([]);
  });

  it.each([
    ['the leader itself', 3, 1],
    ['a dead member', 5, 5],
  ])('member replace lets no new member copy a damaged leader when it replaces %s', async (_, size, old) => {
    const cluster = alarmed(size).set({ hash: 9 }, 1);
    if (old !== 1) cluster.set({ state: 'down' }, old);
    const lines = await replace(cluster, old, { name: 'new', peerURLs: ['p9'] });
    expect(lines[1]).toContain('a new member would copy the leader');
    expect(lines.at(-1)).toBe('hint: first move the leadership to a sound member: etcdctl move-leader 2');
    expect(cluster.changes).toEqual([]);
  });

  it.each([
    ['another hash', { hash: 9 }],
    ['another revision', { revision: 49n }],
    ['been stopped', { state: 'down' as const }],
  ])('during a CORRUPT alarm, member replace replaces a follower that has %s', async (_, damage) => {
    const [changes, ...rest] = await replace(alarmed().set(damage, 2), 2, { name: 'm4' });
    expect([changes, rest]).toEqual([expect.stringMatching(/add .*remove m2|remove m2.*add /), []]);
  });

  it('member replace says so if no majority of the members has the same hash', async () => {
    const cluster = alarmed()
      .set({ hash: 9 }, 1)
      .set({ before: { hashKV: () => timeout() } }, 3);
    expect(await replace(cluster, 2, { name: 'm4' })).toEqual([
      REFUSED,
      NO_MAJORITY,
      'm3 gave no hash: context deadline exceeded: no answer',
      COMPARE,
    ]);
  });

  it('member replace ignores a CORRUPT alarm that is left over, if all members have the same hash', async () => {
    expect(await replace(alarmed(), 3, { name: 'm4' })).toEqual([expect.stringContaining('remove m3')]);
  });

  it('member replace keeps the old member if the new member has copied its damage', async () => {
    const cluster = alarmed().set({ hash: 9 }, 2);
    cluster.m(1).before.status = () => void (cluster.members[3] && cluster.set({ hash: 9 }, 4));
    const lines = await replace(cluster, 2, { name: 'm4' });
    expect(lines.slice(-3)).toEqual([REFUSED, NO_MAJORITY, COMPARE]);
    expect(cluster.members).toHaveLength(4);
  });

  it('member add and member remove warn during a CORRUPT alarm', async () => {
    const deps = alarmed().dependencies();
    const added = await finish(changeWarnings(deps, { kind: 'add', name: 'm4', peerURLs: ['p4'], isLearner: true }));
    expect(added.map((message) => textOf(message).split('\n  '))).toEqual([
      [expect.stringContaining('CORRUPT'), expect.stringContaining("copies the leader's data"), COMPARE],
    ]);
    const removed = await finish(changeWarnings(deps, { kind: 'remove', id: 2n }));
    expect(removed.map((message) => textOf(message).split('\n  '))).toEqual([
      [expect.stringContaining('CORRUPT'), expect.stringContaining('the right data'), COMPARE],
    ]);
  });
});

it.each([
  ['waits for the hash of a promoted member that serves a little later', 8000, 3],
  ['keeps the old member if the promoted member never serves', 600_000, 4],
])('during a CORRUPT alarm, member replace %s', async (_, silentMs, size) => {
  const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 2n, alarm: 2 }] }).set({ hash: 9 }, 2);
  cluster.m(1).after.memberPromote = () => {
    cluster.set({ state: 'down' }, 4);
    setTimeout(() => cluster.set({ state: 'up' }, 4), silentMs);
  };
  const lines = await replace(cluster, 2, { name: 'm4' });
  expect([cluster.members.length, lines.includes(REFUSED)]).toEqual([size, size === 4]);
});
