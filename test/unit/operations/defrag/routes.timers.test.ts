import { describe, expect, it } from 'vitest';
import { Deadline } from '../../../../src/base/index.ts';
import type { DefragEvent } from '../../../../src/operations/defrag/index.ts';
import type { ResponseHeader } from '../../../../src/protocol/wire/index.ts';
import { activePeers, finish, SimulatedCluster, STATUS_OF_33, timeout } from '../cluster/simulated-cluster.ts';
import { defrag, start } from './run-defrag.ts';

const minFree = (percent: number) => ({ thresholds: { minFree: { bytes: 0n, percent }, maxUsage: undefined } });
const behind = (balancer: string) => new SimulatedCluster().tunnel().with({ endpoints: [balancer] });

describe('defrag of etcd 3.3', () => {
  it('defrag finishes on etcd 3.3, whose status has no applied index', async () => {
    const cluster = new SimulatedCluster().set({ status: STATUS_OF_33 });
    expect((await defrag(cluster))[1]).toBe('ok, m2 done, m3 done, m1 done, 0 left');
  });

  it('on etcd 3.3, if the leader is unreachable, defrag waits until the defragmented follower serves reads again', async () => {
    const cluster = new SimulatedCluster().set({ status: STATUS_OF_33 }).tunnel().with({ leader: 2n });
    cluster.m(1).before.range = () => (cluster.changes.length > 0 ? timeout() : undefined);
    expect((await defrag(cluster, { endpoints: ['c1'], timeoutMs: 3000 }))[1]).toBe('not ok, m1 failed, 0 left');
  });

  it('on etcd 3.3, defrag reads the free space from the metrics', async () => {
    const metrics = 'etcd_mvcc_db_total_size_in_use_in_bytes 540';
    const cluster = new SimulatedCluster(1).set({ status: STATUS_OF_33, metrics });
    expect(await defrag(cluster, minFree(45))).toEqual([
      'no change',
      'ok, m1 left_out, 0 left',
      'notice: Skipped etcd member[c1]: 60 B (10%) to give back',
    ]);
  });

  it('on etcd 3.3 without metrics, defrag says that the free space is unknown', async () => {
    const cluster = new SimulatedCluster(1).set({ status: STATUS_OF_33, metrics: undefined });
    const events: DefragEvent[] = [];
    const { report } = await finish(start(cluster, { ...minFree(45), isDryRun: true }, events));
    expect(report.members).toMatchObject([{ result: 'planned', free: undefined }]);
    expect(events).toMatchObject([
      { kind: 'warning', text: { text: expect.stringContaining('--min-free cannot skip it') } },
      { kind: 'reminder', text: { text: expect.stringContaining('etcd 3.3.15 has a known bug') } },
    ]);
  });
});

describe('defrag --cluster with members out of reach', () => {
  it('defrag --cluster defragments the member on this host, and prints the command for the unreachable members', async () => {
    const local = 'https://127.0.0.1:1';
    const cluster = new SimulatedCluster().with({ endpoints: [local] }).set({ clientURLs: [local] });
    expect(await defrag(cluster.set({ metrics: activePeers({ 2: 1, 3: 1 }) }))).toEqual([
      'lead m2, defragment m1',
      'not ok, m1 done, 2 left',
      'notice: Moved leadership from m1 to m2',
      'out-of-reach: not defragmented: m2, m3 cannot be reached from here',
      'the cluster has a quorum',
      `hint: on the host of m2: etcdctl defrag --move-leader --only-endpoints=${local}`,
      `hint: on the host of m3: etcdctl defrag --move-leader --only-endpoints=${local}`,
    ]);
  });

  it('defrag --cluster changes nothing if an unreachable member has lost its connection to the cluster', async () => {
    const lines = await defrag(new SimulatedCluster().tunnel({ 2: 1, 3: 0 }));
    expect([lines[0], lines[2]]).toEqual(['no change', expect.stringContaining('m3 does not answer')]);
  });

  it('defrag --cluster changes nothing if an unreachable member disconnects while the run waits for the lock', async () => {
    const cluster = new SimulatedCluster().tunnel({ 2: 1, 3: 1 });
    cluster.leaseExpiry = Deadline.after(60_000);
    setTimeout(() => cluster.tunnel({ 2: 1, 3: 0 }), 30_000);
    const lines = await defrag(cluster);
    expect([lines[0], lines.at(-1)]).toEqual(['no change', expect.stringContaining('m3 has lost its connection')]);
  });

  it('defrag --cluster changes nothing if no linearizable read proves the quorum', async () => {
    const cluster = new SimulatedCluster().tunnel().set({ before: { range: () => timeout() } });
    expect((await defrag(cluster))[0]).toBe('no change');
  });
});

describe('defrag behind a balancer', () => {
  it('defrag --cluster finds each member behind a balancer that picks a member per connection', async () => {
    const cluster = behind('by-connection');
    expect((await defrag(cluster)).slice(0, 2)).toEqual([
      'defragment m2, defragment m3, lead m2, defragment m1',
      'ok, m2 done, m3 done, m1 done, 0 left',
    ]);
  });

  it('defrag --cluster defragments nothing behind a balancer that picks a member per request', async () => {
    expect((await defrag(behind('by-request'))).slice(0, 3)).toEqual([
      'no change',
      'not ok, 3 left',
      'out-of-reach: not defragmented: m1, m2, m3 can be reached only through a balancer, which picks the member',
    ]);
  });

  it('defrag reports no member name if a load balancer may send each request to a different member', async () => {
    const { report } = await finish(start(behind('by-request'), { endpoints: ['by-request'] }));
    expect(report.members).toEqual([
      { id: 0n, name: '', endpoint: 'by-request', result: 'done', tookMs: expect.any(Number) },
    ]);
  });

  it('defrag refuses --min-free if the endpoint is a balancer that picks a member per request', async () => {
    const lines = await defrag(behind('by-request'), { endpoints: ['by-request'], ...minFree(10) });
    expect([lines[0], lines.at(-1)]).toEqual(['no change', expect.stringContaining('need the address of one member')]);
  });

  it('defrag fails if the connection to one member now leads to another member', async () => {
    const cluster = new SimulatedCluster();
    cluster.m(2).before.defragment = () => void (cluster.m(2).status = { header: { member_id: 3n } as ResponseHeader });
    expect((await defrag(cluster)).slice(1)).toEqual([
      'not ok, c2 failed, 2 left',
      'c2 leads to several members: it is not known which one was defragmented',
    ]);
  });
});
