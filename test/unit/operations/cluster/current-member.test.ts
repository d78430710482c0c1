import { describe, expect, it } from 'vitest';
import { pickCurrentMember } from '../../../../src/operations/cluster/index.ts';
import { connectToCurrent } from '../../../../src/operations/keys/reader.ts';
import { denied, errorLines, finish, inTurn, SimulatedCluster, timeout } from './simulated-cluster.ts';

async function pick(cluster: SimulatedCluster, options: Parameters<typeof pickCurrentMember>[1] = {}) {
  const { access, signal } = cluster.dependencies();
  return finish(pickCurrentMember(access, { signal, ...options })).then(
    ({ endpoint, isCurrent, header, warnings }) => [
      `${endpoint} ${isCurrent ? 'current' : 'stale'} at ${header?.revision} after ${performance.now()} ms`,
      ...warnings,
    ],
    errorLines,
  );
}

const failsAfter = (calls: number) => () => (calls-- > 0 ? undefined : timeout());

describe('pickCurrentMember', () => {
  it('prefers a follower', async () => {
    const cluster = new SimulatedCluster().with({ endpoints: ['c1', 'c2', 'c3'] });
    expect(await pick(cluster)).toEqual(['c2 current at 50 after 0 ms']);
  });

  it('waits only briefly for a member that is down', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2', 'c3'] })
      .with({ hasPassword: true })
      .set({ state: 'down' }, 2);
    expect(await pick(cluster)).toEqual(['c3 current at 50 after 1000 ms']);
  });

  it('prefers the leader to members that are cut off or stalled', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2', 'c3'] })
      .set({ state: 'cut off' }, 2)
      .set({ state: 'stalled' }, 3);
    expect(await pick(cluster)).toEqual(['c1 current at 50 after 5000 ms']);
  });

  it('skips a member that has lost data', async () => {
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
  ])('skips only a member that is named as corrupt: %s', async (error, expected) => {
    const cluster = new SimulatedCluster().with({ endpoints: ['c1', 'c2', 'c3'] }).set({ status: { errors: [error] } });
    expect(await pick(cluster)).toEqual(expected);
  });

  it('keeps a member that only answered earlier', async () => {
    const cluster = new SimulatedCluster().with({ endpoints: ['c1', 'c2', 'c3'] }).set({ revision: 48n }, 2);
    cluster.m(2).before.range = () => cluster.m(2).revision++;
    expect(await pick(cluster)).toEqual(['c2 current at 50 after 0 ms']);
  });

  it('skips a member that fails the second read', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2', 'c3'] })
      .set({ revision: 48n }, 2)
      .set({ before: { range: failsAfter(1) } }, 2);
    expect(await pick(cluster)).toEqual(['c3 current at 50 after 0 ms']);
  });

  it('waits for a slow current member rather than take a learner', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2'] })
      .set({ isLearner: true }, 2)
      .set({ state: 'busy' }, 1);
    setTimeout(() => cluster.set({ state: 'up' }), 2900);
    expect(await pick(cluster)).toEqual(['c1 current at 50 after 2900 ms']);
  });

  it('waits for a second member to compare with', async () => {
    const cluster = new SimulatedCluster().set({ state: 'busy' }).set({ state: 'up', revision: 7n }, 3);
    setTimeout(() => cluster.set({ state: 'up' }), 2900);
    expect(await pick(cluster.with({ endpoints: ['c1', 'c2', 'c3'] }))).toEqual([
      'c2 current at 50 after 2900 ms',
      'the data of the members differ: c3 is at revision 7, not 50, and is not used',
    ]);
  });

  it('asks again if only one member met the deadline', async () => {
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
  ])('warns if only one of %j answers', async (endpoints, ms) => {
    const cluster = new SimulatedCluster().with({ endpoints }).set({ state: 'busy' }, 1, 2);
    expect(await pick(cluster)).toEqual([
      `c3 current at 50 after ${ms} ms`,
      "only c3 answered: its data was not compared with another member's",
    ]);
  });

  it('finds a current member that is not configured', async () => {
    const cluster = new SimulatedCluster().set({ state: 'cut off' }, 1).set({ clusterId: 8n }, 2);
    expect(await pick(cluster)).toEqual(['c3 current at 50 after 2000 ms', 'c1 is not used: it has no leader']);
  });

  it.each([[['c1', 'c2']], [['c1', 'c2', 'c3']]])(
    'does not prefer a member that has lost data to slow ones in %j',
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

  it('compares with a member that had no leader only at first', async () => {
    const cluster = new SimulatedCluster()
      .set({ state: 'cut off' }, 1)
      .set({ revision: 7n }, 2)
      .set({ revision: 7n }, 3);
    cluster.m(2).before.status = () => void cluster.set({ state: 'up' }, 1);
    expect((await pick(cluster))[0]).toMatch(/^c1 stale at 50/);
  });

  it('compares with a member that had no leader, and then did not answer', async () => {
    const cluster = new SimulatedCluster()
      .set({ state: 'cut off', before: { status: failsAfter(1) } }, 1)
      .set({ revision: 7n }, 2, 3);
    expect((await pick(cluster))[0]).toMatch(/^c1 stale at 50/);
  });

  it('only names a member that is ahead and stays without a leader', async () => {
    const cluster = new SimulatedCluster().set({ state: 'cut off', revision: 99n }, 1);
    expect((await pick(cluster)).slice(0, 2)).toEqual([
      expect.stringMatching(/^c[23] current at 50/),
      'c1 is at revision 99, after 50, but has no leader and is not used',
    ]);
  });

  it('does not compare with a member that is named as corrupt', async () => {
    const cluster = new SimulatedCluster().set({ revision: 99n, status: { errors: ['memberID:1 alarm:CORRUPT'] } }, 1);
    expect((await pick(cluster))[0]).toMatch(/^c[23] current at 50/);
  });

  it('keeps writes away from a member that has lost data while the others are slow', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c3', 'c1', 'c2'] })
      .set({ state: 'stalled' }, 2)
      .set({ state: 'stalled' }, 1)
      .set({ revision: 7n }, 3);
    const warnings: string[] = [];
    await finish(connectToCurrent(cluster.dependencies().access, Buffer.from('a'), (text) => warnings.push(text)));
    expect(warnings).toEqual([expect.stringContaining('c3 is at revision 7'), expect.stringMatching(/^c1 may lack/)]);
  });

  it('stays with the endpoints on request', async () => {
    const cluster = new SimulatedCluster().set({ state: 'stalled' }, 1);
    expect(await pick(cluster, { discover: false })).toEqual([
      'c1 stale at 50 after 5000 ms',
      'c1 may lack recent writes: a linearizable read failed: context deadline exceeded',
    ]);
  });

  it('takes the newest member if none is current', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2'] })
      .set({ state: 'cut off' })
      .set({ revision: 51n }, 2);
    expect(await pick(cluster)).toEqual([
      'c2 stale at 51 after 4000 ms',
      'c2 may lack recent writes: it has no leader',
    ]);
  });

  it('reads the alarms of etcd 3.3, again if the first request gets no answer', async () => {
    const cluster = new SimulatedCluster().set({ status: { version: '3.3.15', leader: 0n } });
    cluster.alarms = [{ memberID: 2n, alarm: 2 }];
    cluster.m(1).before.alarm = inTurn(new Promise(() => undefined));
    expect(await pick(cluster)).toEqual([
      'c1 current at 50 after 400 ms',
      'the cluster has a CORRUPT alarm: the data of c1 may be wrong',
    ]);
  });

  it('tries further connections to an address whose first leads to a member that is cut off', async () => {
    const cluster = new SimulatedCluster().set({ state: 'cut off', revision: 7n }, 1);
    const { access } = cluster.dependencies();
    const route = ['c1', 'c1', 'c2'];
    const balanced = { ...access, connect: () => access.connect({ endpoints: [route.shift()!] }) };
    const source = await finish(pickCurrentMember(balanced, { discover: false }));
    expect(source).toMatchObject({ isCurrent: true, header: { revision: 50n }, warnings: [] });
    expect(performance.now()).toBe(800);
  });

  it('does not call a learner current', async () => {
    const cluster = new SimulatedCluster().set({ isLearner: true }, 1);
    expect(await pick(cluster)).toEqual(['c1 stale at 50 after 0 ms', 'c1 may lack recent writes: it is a learner']);
  });

  it('ignores an endpoint of another cluster', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2', 'c3'] })
      .set({ clusterId: 8n, revision: 99n }, 2);
    expect(await pick(cluster)).toEqual([
      'c3 current at 50 after 0 ms',
      'c2 belongs to another cluster and is not used',
    ]);
  });

  it('refuses endpoints without a majority for one cluster', async () => {
    const cluster = new SimulatedCluster().with({ endpoints: ['c1', 'c2'] }).set({ clusterId: 8n }, 2);
    expect(await pick(cluster)).toEqual([
      'mixed-clusters: the endpoints belong to different clusters',
      'c1: cluster 7',
      'c2: cluster 8',
    ]);
  });

  it('needs no permission for the status', async () => {
    const cluster = new SimulatedCluster().set({ before: { status: denied } });
    expect(await pick(cluster)).toEqual(['c1 current at 50 after 0 ms']);
  });

  it('needs no permission at all', async () => {
    const cluster = new SimulatedCluster().set({ before: { status: denied, range: denied } });
    expect(await pick(cluster)).toEqual(['c1 current at undefined after 0 ms']);
  });

  it('gives the cause for each endpoint if none answers', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2'] })
      .set({ state: 'down' }, 1)
      .set({ state: 'busy' }, 2);
    expect(await pick(cluster)).toEqual(['context deadline exceeded', 'connection refused', 'no answer']);
  });

  it('needs an endpoint', async () => {
    const cluster = new SimulatedCluster().with({ endpoints: [] });
    expect(await pick(cluster)).toEqual(['etcdclient: no available endpoints']);
  });

  it('ends when it is interrupted', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' });
    setTimeout(() => cluster.interrupt.abort(), 10);
    expect(await pick(cluster)).toEqual(['context canceled']);
  });
});
