import { describe, expect, it } from 'vitest';
import { pickCurrentMember } from '../../../../src/operations/cluster/index.ts';
import { connectToCurrent } from '../../../../src/operations/keys/reader.ts';
import { textOf } from '../../../support/advice.ts';
import { denied, errorLines, finish, inTurn, SimulatedCluster, timeout } from './simulated-cluster.ts';

async function pick(cluster: SimulatedCluster, options: Parameters<typeof pickCurrentMember>[1] = {}) {
  const { access, signal } = cluster.dependencies();
  return finish(pickCurrentMember(access, { signal, ...options })).then(
    ({ endpoint, isCurrent, header, warnings }) => [
      `${endpoint} ${isCurrent ? 'current' : 'stale'} at ${header?.revision} after ${performance.now()} ms`,
      ...warnings.map(({ text }) => text),
    ],
    errorLines,
  );
}

const failsAfter = (calls: number) => () => (calls-- > 0 ? undefined : timeout());

describe('pickCurrentMember', () => {
  it('pickCurrentMember prefers a follower', async () => {
    const cluster = new SimulatedCluster().with({ endpoints: ['c1', 'c2', 'c3'] });
    expect(await pick(cluster)).toEqual(['c2 current at 50 after 0 ms']);
  });

  it.each([
    [{}, 'c3'],
    [{ state: 'cut off' }, 'c2'],
    [{ revision: 49n }, 'c2'],
  ] as const)(
    'pickCurrentMember picks the preferred endpoint only if its member is current: %o',
    async (state, picked) => {
      const { access } = new SimulatedCluster()
        .with({ endpoints: ['c1', 'c2', 'c3'] })
        .set(state, 3)
        .dependencies();
      expect((await finish(pickCurrentMember({ ...access, preferredEndpoint: 'c3' }))).endpoint).toBe(picked);
    },
  );

  it('pickCurrentMember waits only briefly for a member that is down', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2', 'c3'] })
      .with({ hasPassword: true })
      .set({ state: 'down' }, 2);
    expect(await pick(cluster)).toEqual(['c3 current at 50 after 1000 ms']);
  });

  it('pickCurrentMember prefers the leader to members that are cut off or stalled', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2', 'c3'] })
      .set({ state: 'cut off' }, 2)
      .set({ state: 'stalled' }, 3);
    expect(await pick(cluster)).toEqual(['c1 current at 50 after 5000 ms']);
  });

  it('pickCurrentMember skips a member that has lost data', async () => {
    const cluster = new SimulatedCluster().with({ endpoints: ['c1', 'c2', 'c3'] }).set({ revision: 49n }, 2);
    expect(await pick(cluster)).toEqual([
      'c3 current at 50 after 0 ms',
      'the data of the members differ: c2 is at revision 49, not 50, and is not used',
    ]);
  });

  it.each([
    [
      'memberID:2  alarm:CORRUPT',
      ['c3 current at 50 after 0 ms', 'the cluster has a CORRUPT alarm: the data of c3 may be wrong'],
    ],
    ['alarm:CORRUPT ', ['c2 current at 50 after 0 ms', 'the cluster has a CORRUPT alarm: the data of c2 may be wrong']],
    ['memberID:2 alarm:NOSPACE', ['c2 current at 50 after 0 ms']],
  ])(
    'pickCurrentMember ignores all alarms except a CORRUPT alarm, which excludes the member that it names: %s',
    async (error, expected) => {
      const cluster = new SimulatedCluster()
        .with({ endpoints: ['c1', 'c2', 'c3'] })
        .set({ status: { errors: [error] } });
      expect(await pick(cluster)).toEqual(expected);
    },
  );

  it('pickCurrentMember accepts a member whose revision was lower only because it answered earlier', async () => {
    const cluster = new SimulatedCluster().with({ endpoints: ['c1', 'c2', 'c3'] }).set({ revision: 48n }, 2);
    cluster.m(2).before.range = () => cluster.m(2).revision++;
    expect(await pick(cluster)).toEqual(['c2 current at 50 after 0 ms']);
  });

  it('pickCurrentMember skips a member that fails the second read', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2', 'c3'] })
      .set({ revision: 48n }, 2)
      .set({ before: { range: failsAfter(1) } }, 2);
    expect(await pick(cluster)).toEqual(['c3 current at 50 after 0 ms']);
  });

  it('pickCurrentMember waits for a slow voter instead of picking a learner', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2'] })
      .set({ isLearner: true }, 2)
      .set({ state: 'busy' }, 1);
    setTimeout(() => cluster.set({ state: 'up' }), 2900);
    expect(await pick(cluster)).toEqual(['c1 current at 50 after 2900 ms']);
  });

  it('pickCurrentMember waits for a second member, to compare their revisions', async () => {
    const cluster = new SimulatedCluster().set({ state: 'busy' }).set({ state: 'up', revision: 7n }, 3);
    setTimeout(() => cluster.set({ state: 'up' }), 2900);
    expect(await pick(cluster.with({ endpoints: ['c1', 'c2', 'c3'] }))).toEqual([
      'c2 current at 50 after 2900 ms',
      'the data of the members differ: c3 is at revision 7, not 50, and is not used',
    ]);
  });

  it('pickCurrentMember asks again if only one member answered in time', async () => {
    const cluster = new SimulatedCluster().set({ state: 'busy' }).set({ state: 'up', revision: 7n }, 3);
    setTimeout(() => cluster.set({ state: 'up' }), 7900);
    expect(await pick(cluster.with({ endpoints: ['c1', 'c2', 'c3'] }))).toEqual([
      'c2 current at 50 after 7900 ms',
      'the data of the members differ: c3 is at revision 7, not 50, and is not used',
    ]);
  });

  it.each([
    [['c1', 'c2', 'c3'], 10_000],
    [['c1', 'c3'], 1000],
  ])('pickCurrentMember warns if only one of the endpoints %j answers', async (endpoints, ms) => {
    const cluster = new SimulatedCluster().with({ endpoints }).set({ state: 'busy' }, 1, 2);
    expect(await pick(cluster)).toEqual([
      `c3 current at 50 after ${ms} ms`,
      "only c3 answered: its data was not compared with another member's",
    ]);
  });

  it('pickCurrentMember finds an up-to-date member that is not among the endpoints', async () => {
    const cluster = new SimulatedCluster().set({ state: 'cut off' }, 1).set({ clusterId: 8n }, 2);
    expect(await pick(cluster)).toEqual(['c3 current at 50 after 2000 ms', 'c1 is not used: it has no leader']);
  });

  it.each([[['c1', 'c2']], [['c1', 'c2', 'c3']]])(
    'pickCurrentMember prefers slow members to a member that has lost data, with the endpoints %j',
    async (endpoints) => {
      const cluster = new SimulatedCluster()
        .with({ endpoints })
        .set({ state: 'stalled' }, 1)
        .set({ state: 'stalled' }, 2)
        .set({ revision: 7n }, 3);
      expect(await pick(cluster)).toEqual([
        'c1 stale at 50 after 5000 ms',
        'the data of the members differ: c3 is at revision 7, not 50, and is not used',
        'c1 may lack recent writes: a linearizable read failed: context deadline exceeded',
      ]);
    },
  );

  it('pickCurrentMember notices a higher revision on a member that briefly had no leader', async () => {
    const cluster = new SimulatedCluster()
      .set({ state: 'cut off' }, 1)
      .set({ revision: 7n }, 2)
      .set({ revision: 7n }, 3);
    cluster.m(2).before.status = () => void cluster.set({ state: 'up' }, 1);
    expect((await pick(cluster))[0]).toMatch(/^c1 stale at 50/);
  });

  it('pickCurrentMember notices a higher revision on a member that had no leader and then stopped answering', async () => {
    const cluster = new SimulatedCluster()
      .set({ state: 'cut off', before: { status: failsAfter(1) } }, 1)
      .set({ revision: 7n }, 2, 3);
    expect((await pick(cluster))[0]).toMatch(/^c1 stale at 50/);
  });

  it('pickCurrentMember warns about a member that has a higher revision but no leader, and picks another member', async () => {
    const cluster = new SimulatedCluster().set({ state: 'cut off', revision: 99n }, 1);
    expect((await pick(cluster)).slice(0, 2)).toEqual([
      expect.stringMatching(/^c[23] current at 50/),
      'c1 is at revision 99, which is later than 50, but has no leader and is not used',
    ]);
  });

  it('pickCurrentMember does not compare revisions with a member that a CORRUPT alarm names', async () => {
    const cluster = new SimulatedCluster().set({ revision: 99n, status: { errors: ['memberID:1 alarm:CORRUPT'] } }, 1);
    expect((await pick(cluster))[0]).toMatch(/^c[23] current at 50/);
  });

  it('connectToCurrent keeps writes away from a member that has lost data, even while the other members are slow', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c3', 'c1', 'c2'] })
      .set({ state: 'stalled' }, 2)
      .set({ state: 'stalled' }, 1)
      .set({ revision: 7n }, 3);
    const warnings: string[] = [];
    await finish(
      connectToCurrent(cluster.dependencies().access, Buffer.from('a'), ({ text }) => warnings.push(textOf(text))),
    );
    expect(warnings).toEqual([expect.stringContaining('c3 is at revision 7'), expect.stringMatching(/^c1 may lack/)]);
  });

  it('pickCurrentMember uses only the configured endpoints if discovery is off', async () => {
    const cluster = new SimulatedCluster().set({ state: 'stalled' }, 1);
    expect(await pick(cluster, { discover: false })).toEqual([
      'c1 stale at 50 after 5000 ms',
      'c1 may lack recent writes: a linearizable read failed: context deadline exceeded',
    ]);
  });

  it('pickCurrentMember picks the member with the highest revision if no member is known to be up to date', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2'] })
      .set({ state: 'cut off' })
      .set({ revision: 51n }, 2);
    expect(await pick(cluster)).toEqual([
      'c2 stale at 51 after 4000 ms',
      'c2 may lack recent writes: it has no leader',
    ]);
  });

  it('pickCurrentMember reads the alarms of etcd 3.3, and repeats the request if it gets no answer', async () => {
    const cluster = new SimulatedCluster().set({ status: { version: '3.3.15', leader: 0n } });
    cluster.alarms = [{ memberID: 2n, alarm: 2 }];
    cluster.m(1).before.alarm = inTurn(new Promise(() => undefined));
    expect(await pick(cluster)).toEqual([
      'c1 current at 50 after 400 ms',
      'the cluster has a CORRUPT alarm: the data of c1 may be wrong',
    ]);
  });

  it('pickCurrentMember opens more connections to a balancer if the first leads to a member that is cut off', async () => {
    const cluster = new SimulatedCluster().set({ state: 'cut off', revision: 7n }, 1);
    const { access } = cluster.dependencies();
    const route = ['c1', 'c1', 'c2'];
    const balanced = { ...access, connect: () => access.connect({ endpoints: [route.shift()!] }) };
    const source = await finish(pickCurrentMember(balanced, { discover: false }));
    expect(source).toMatchObject({ isCurrent: true, header: { revision: 50n }, warnings: [] });
    expect(performance.now()).toBe(800);
  });

  it('pickCurrentMember does not treat a learner as up to date', async () => {
    const cluster = new SimulatedCluster().set({ isLearner: true }, 1);
    expect(await pick(cluster)).toEqual(['c1 stale at 50 after 0 ms', 'c1 may lack recent writes: it is a learner']);
  });

  it('pickCurrentMember ignores an endpoint of another cluster', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2', 'c3'] })
      .set({ clusterId: 8n, revision: 99n }, 2);
    expect(await pick(cluster)).toEqual([
      'c3 current at 50 after 0 ms',
      'c2 belongs to another cluster and is not used',
    ]);
  });

  it('pickCurrentMember fails if the endpoints belong to different clusters and no cluster has most of them', async () => {
    const cluster = new SimulatedCluster().with({ endpoints: ['c1', 'c2'] }).set({ clusterId: 8n }, 2);
    expect(await pick(cluster)).toEqual([
      'mixed-clusters: the endpoints belong to different clusters',
      'c1: cluster 7',
      'c2: cluster 8',
    ]);
  });

  it('pickCurrentMember works without permission to read the status', async () => {
    const cluster = new SimulatedCluster().set({ before: { status: denied } });
    expect(await pick(cluster)).toEqual(['c1 current at 50 after 0 ms']);
  });

  it('pickCurrentMember works for a user without any permission', async () => {
    const cluster = new SimulatedCluster().set({ before: { status: denied, range: denied } });
    expect(await pick(cluster)).toEqual(['c1 current at undefined after 0 ms']);
  });

  it('pickCurrentMember reports the cause for each endpoint if no endpoint answers', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2'] })
      .set({ state: 'down' }, 1)
      .set({ state: 'busy' }, 2);
    expect(await pick(cluster)).toEqual(['context deadline exceeded', 'connection refused', 'no answer']);
  });

  it('pickCurrentMember fails if there are no endpoints', async () => {
    const cluster = new SimulatedCluster().with({ endpoints: [] });
    expect(await pick(cluster)).toEqual(['etcdclient: no available endpoints']);
  });

  it('pickCurrentMember stops when it is interrupted', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' });
    setTimeout(() => cluster.interrupt.abort(), 10);
    expect(await pick(cluster)).toEqual(['context canceled']);
  });
});
