import { describe, expect, it } from 'vitest';
import { newLockAlarmId } from '../../../../src/operations/cluster/index.ts';
import { SimulatedCluster } from '../cluster/simulated-cluster.ts';
import { doctor } from './run-doctor.ts';

describe('the fix and the figures', () => {
  it('doctor reports alarms with a fix and the measured values', async () => {
    const cluster = new SimulatedCluster(1).set({ size: 950n }).set({
      status: {
        errors: [
          `memberID:${newLockAlarmId()}  alarm:NOSPACE`,
          'memberID:26 alarm:CORRUPT',
          'memberID:1 alarm:CORRUPT',
          'alarm:NEW',
        ],
      },
    });
    expect(await doctor(cluster)).toEqual([
      'not ok',
      'fail alarm-corrupt 1a: alarm CORRUPT of a former member: writes are refused',
      'if `etcdctl doctor --only=hash` finds no difference: etcdctl alarm disarm',
      'alarm CORRUPT',
      'fail alarm-corrupt m1: alarm CORRUPT: the data of the members differ',
      'keep the data of all members, and leave the alarm on. This command finds the member that differs and prints the next steps, but makes each member read all its data: `etcdctl doctor --hash`. Only if it finds no difference, and `etcdctl doctor --only=hash` passes, run `etcdctl alarm disarm`',
      'fail alarm-nospace defrag lock: alarm NOSPACE: the database has reached its quota, and writes are refused',
      'remove the history if necessary, and defragment one member after the other: etcdctl alarm resolve',
      'alarm NOSPACE',
      'fail alarm-other cluster: alarm NEW: writes may be refused',
      'etcdctl alarm list',
      'alarm NEW',
      'fail quota-nearly-full m1: 950 B of 1.0 kB used (95%); at 100% writes are refused',
      'size 950 quota 1000',
    ]);
  });

  it('doctor reports a large database file with a fix and the measured values', async () => {
    const cluster = new SimulatedCluster(1).set({
      status: { dbSize: 204_857_600n, dbSizeInUse: 100_000_000n, dbSizeQuota: 250_000_000n },
    });
    expect(await doctor(cluster)).toEqual([
      'ok',
      'warn quota-nearly-full m1: 205 MB of 250 MB used (81%); at 100% writes are refused',
      'defragment, which pauses each member in turn: etcdctl defrag --cluster',
      'size 204857600 quota 250000000',
      'warn space-reclaimable m1: 105 MB of 205 MB could be freed by a defragmentation',
      'size 204857600 free 104857600',
    ]);
  });

  it('doctor reports an election and a slow member with a fix and the measured values', async () => {
    const cluster = new SimulatedCluster().set(
      { revision: 49n, status: { leader: 2n, raftTerm: 3n, raftAppliedIndex: 8000n, version: '3.6.18' } },
      2,
    );
    expect(await doctor(cluster)).toEqual([
      'not ok',
      'fail leaders-differ cluster: the members name different leaders: m1 names 1, m2 names 2, m3 names 1',
      'run doctor again; if the result is the same, some members cannot reach the others',
      'warn terms-differ cluster: the members are in different terms, so an election is under way: m1 2, m2 3, m3 2',
      'run doctor again; if the result is the same, look at the network between the members',
      'warn versions-differ cluster: the members have different versions: m1 3.5.37, m2 3.6.18, m3 3.5.37',
      'finish the upgrade',
      'warn member-lagging m2: is 1000 entries behind the leader; at 5000 entries it refuses requests',
      'its disk or processor is too slow, or it has just started: run doctor again in a minute',
      'lag 1000',
    ]);
  });

  it('doctor reports members whose versions are far apart with a fix and the measured values', async () => {
    const cluster = new SimulatedCluster().set({ status: { version: '3.10.0' } }, 2);
    expect(await doctor(cluster, { checks: ['versions'] })).toEqual([
      'not ok',
      'fail versions-differ cluster: the members have different versions: m1 3.5.37, m2 3.10.0, m3 3.5.37',
      'bring all members to one minor version: etcd supports a difference of at most one minor version',
    ]);
  });

  it('doctor reports a downgrade with a fix and the measured values', async () => {
    const cluster = new SimulatedCluster(1).set({
      status: { downgradeInfo: { enabled: true, targetVersion: '3.4.0' } },
    });
    expect(await doctor(cluster, { checks: ['versions'] })).toEqual([
      'ok',
      'warn downgrade-in-progress cluster: a downgrade to 3.4 is under way: m1 3.5.37',
      'start all members with etcd 3.4.45, or run: etcdctl downgrade cancel',
      'target_version 3.4.0',
    ]);
  });

  it('doctor reports URLs without TLS with a fix and the measured values', async () => {
    const cluster = new SimulatedCluster(1).set({
      peerURLs: ['http://a:1', 'http://b:1', 'http://localhost', 'http://127.0.0.1/'],
    });
    expect(await doctor(cluster, { checks: ['transport'] })).toEqual([
      'ok',
      'warn plaintext m1: is reached in plaintext: http://a:1, http://b:1',
      expect.stringMatching(
        /every member with --peer-cert-file.* Only then run `etcdctl member update 1 --peer-urls=https:..a:1,https:..b:1,http:..localhost,/,
      ),
    ]);
  });

  it('doctor reports problems in the metrics with a fix and the measured values', async () => {
    const cluster = new SimulatedCluster();
    cluster.m(1).metrics = [
      'process_open_fds 9',
      'process_max_fds 10',
      'etcd_server_leader_changes_seen_total 12',
      `process_start_time_seconds ${Date.now() / 1000 - 36_000}`,
      ...['disk_wal_fsync_duration', 'network_peer_round_trip_time'].flatMap((name) => [
        `etcd_${name}_seconds_bucket{To="2",le="+Inf"} 100`,
        `etcd_${name}_seconds_bucket{To="2",le="2"} 80`,
        `etcd_${name}_seconds_bucket{To="2",le="1"} 80`,
      ]),
    ].join('\n');
    expect(await doctor(cluster)).toEqual([
      'not ok',
      'warn frequent-elections m1: saw 12 elections in the 10 hours since it started',
      'a slow leader causes elections: give etcd a faster disk or network, or raise --election-timeout on all members',
      'leader_changes 12',
      "fail slow-wal-fsync m1: more than 1% of the log's syncs take longer than 2s (10ms is good)",
      'give etcd a disk (SSD) of its own, and restart it there',
      'p99_above_ms 2000 count 100',
      "warn disk-stalls m1: 20 of the log's syncs stalled in the 10 hours since it started, the longest for more than 2s; a stall causes timeouts, elections and lost leases",
      'look up "slow fdatasync" in its log ("sync duration" in 3.3), and stop the program that used the disk at those times, such as a backup; or give etcd a disk (SSD) of its own, and restart it there',
      'stalls 20 longest_above_ms 2000 count 100',
      'fail slow-network m1: more than 1% of the round trips to m2 take longer than 2s (50ms is good)',
      'check the network between these two members with ping, and their --heartbeat-interval. If ping is fast, one of them is short of CPU, which delays these probes too. After the repair, a restart of one member at a time clears these figures',
      'warn many-open-files m1: 9 of 10 files and connections open; at the limit, the member accepts no more clients',
      'raise the limit (ulimit -n, LimitNOFILE)',
      'open 9 most 10',
    ]);
  });
});
