import { describe, expect, it } from 'vitest';
import { parseMetrics } from '../../../../src/client/inspect/index.ts';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import { type CheckName, checkNames } from '../../../../src/operations/doctor/report.ts';
import { HashKVResponse } from '../../../../src/protocol/wire/gen/rpc/maintenance.ts';
import { down, examine, factsOf, memberOf, now, statusOf, up, withMetrics } from './facts.ts';
import { downFix, WHY_DOWN } from './wording.ts';

const at = (id: number): string => `https://10.0.0.${id}:2379`;

/** Formats each finding as one line, such as `FAIL m2: text`. */
async function findingsOf(check: CheckName, facts: Facts): Promise<string[]> {
  return (await examine(facts, check)).findings.map(
    ({ level, member, text }) => `${level} ${member === undefined ? '' : `${member}: `}${text}`,
  );
}

/** A histogram of 1,000 observations, of which `slow` took up to `slowSeconds` and the rest took 1 ms. */
const histogram = (name: string, slow: number, slowSeconds: number, labels = ''): string =>
  [0.001, 0.002, 0.004, 0.008, 0.016, 0.032, 0.064, 0.128, 0.256, 0.512, 1.024, '+Inf']
    .map((le) => `${name}_bucket{${labels}le="${le}"} ${Number(le) < slowSeconds ? 1000 - slow : 1000}`)
    .join('\n');

const fsync = 'etcd_disk_wal_fsync_duration_seconds';
const commit = 'etcd_disk_backend_commit_duration_seconds';
const roundTrip = 'etcd_network_peer_round_trip_time_seconds';
const metrics = (text: string): Facts => factsOf(undefined, withMetrics(parseMetrics(text)));
const hourAgo = now.getTime() / 1000 - 3600;
const hashes = (...list: readonly (readonly [hash: number, compacted: bigint])[]): Facts =>
  factsOf(undefined, {
    hashes: async () =>
      list.map(([hash, compact_revision], index) => ({
        member: memberOf(index + 1),
        value: HashKVResponse.fromPartial({ hash, compact_revision }),
      })),
  });

it.each(checkNames.filter((name) => name !== 'node'))('%s finds nothing in a healthy cluster', async (check) => {
  expect(await findingsOf(check, factsOf())).toEqual([]);
});

describe.each<[CheckName, readonly (readonly [what: string, facts: Facts, found: readonly string[]])[]]>([
  [
    'members',
    [
      [
        'a member that is down',
        factsOf([up(1), down(2, at(2)), up(3)]),
        ['fail m2: does not answer at https://10.0.0.2:2379: context deadline exceeded: connection refused'],
      ],
      [
        'a member that was never started',
        factsOf([up(1), up(2), down(3, undefined, { name: '' })]),
        ['fail https://10.0.0.3:2380: was added, but never started, and counts for the quorum'],
      ],
      [
        'two members',
        factsOf([up(1), up(2)]),
        ['warn 2 voting members tolerate the loss of 0, the same as a cluster of 1'],
      ],
      ['a learner beside three', factsOf([up(1), up(2), up(3), up(4, {}, { isLearner: true })]), []],
    ],
  ],
  [
    'leader',
    [
      [
        'a lost quorum',
        factsOf([up(1, { leader: 0n }), down(2, at(2)), down(3, at(3))]),
        ['fail there is no leader: 1 of 3 voting members answer, 2 are needed'],
      ],
      [
        'two leaders',
        factsOf([up(1), up(2, { leader: 2n, raftTerm: 3n }), up(3)]),
        [
          'fail the members name different leaders: m1 names 1, m2 names 2, m3 names 1',
          'warn the members are in different terms, so an election is under way: m1 2, m2 3, m3 2',
        ],
      ],
      [
        'many elections',
        metrics(`etcd_server_leader_changes_seen_total 11\nprocess_start_time_seconds ${hourAgo}`),
        ['warn m1: saw 11 elections in the hour since it started'],
      ],
      [
        'the elections of a start',
        metrics(`etcd_server_leader_changes_seen_total 10\nprocess_start_time_seconds ${hourAgo}`),
        [],
      ],
    ],
  ],
  [
    'alarms',
    [
      [
        'one alarm that all members name',
        factsOf([1, 2, 3].map((id) => up(id, { errors: ['memberID:2 alarm:NOSPACE '] }))),
        ['fail m2: alarm NOSPACE: the database has reached its quota, and writes are refused'],
      ],
      [
        'an alarm without a member',
        factsOf([up(1, { errors: ['alarm:CORRUPT '] })]),
        ['fail alarm CORRUPT: the data of the members differ'],
      ],
      ['another error', factsOf([up(1, { errors: ['etcdserver: no leader'] })]), []],
    ],
  ],
  [
    'quota',
    [
      ['79%', factsOf([up(1, { dbSize: 79n, dbSizeQuota: 100n })]), []],
      [
        '80%',
        factsOf([up(1, { dbSize: 80n, dbSizeQuota: 100n })]),
        ['warn m1: 80 B of 100 B used (80%); at 100% writes are refused'],
      ],
      [
        '95% of a quota that only the metrics tell',
        factsOf(
          [up(1, { dbSize: 95n, dbSizeQuota: 0n })],
          withMetrics(parseMetrics('etcd_server_quota_backend_bytes 100')),
        ),
        ['fail m1: 95 B of 100 B used (95%); at 100% writes are refused'],
      ],
    ],
  ],
  [
    'space',
    [
      ['much, but a small share', factsOf([up(1, { dbSize: 1_000_000_000n, dbSizeInUse: 600_000_000n })]), []],
      [
        'a size in use that only the metrics of 3.3 tell',
        factsOf(
          [up(1, { version: '3.3.15', dbSize: 516_000_000n, dbSizeInUse: 0n })],
          withMetrics(parseMetrics('etcd_mvcc_db_total_size_in_use_in_bytes 2.1e+08')),
        ),
        ['warn m1: 306 MB of 516 MB could be freed by a defragmentation'],
      ],
      ['a large share of little', factsOf([up(1, { dbSize: 100_000_000n, dbSizeInUse: 1n })]), []],
      [
        'much and a large share',
        factsOf([up(1, { dbSize: 516_000_000n, dbSizeInUse: 210_000_000n })]),
        ['warn m1: 306 MB of 516 MB could be freed by a defragmentation'],
      ],
    ],
  ],
  [
    'versions',
    [
      [
        'one apart',
        factsOf([up(1), up(2, { version: '3.6.18' })]),
        ['warn the members have different versions: m1 3.7.5, m2 3.6.18'],
      ],
      [
        'two apart',
        factsOf([up(1), up(2, { version: '3.5.37' })]),
        ['fail the members have different versions: m1 3.7.5, m2 3.5.37'],
      ],
      ['patches', factsOf([up(1), up(2, { version: '3.7.6' })]), []],
      [
        'a downgrade',
        factsOf([up(1, { downgradeInfo: { enabled: true, targetVersion: '3.6.0' } }), up(2, { version: '3.6.18' })]),
        ['warn a downgrade to 3.6 is under way: m1 3.7.5, m2 3.6.18'],
      ],
    ],
  ],
  [
    'learners',
    [
      [
        'one that was never started',
        factsOf([up(1), down(4, undefined, { isLearner: true, name: '' })]),
        ['warn https://10.0.0.4:2380: learner that was never started'],
      ],
      [
        'one that is ready',
        factsOf([up(1), up(4, { isLearner: true, raftAppliedIndex: 9_000n }, { isLearner: true })]),
        ['warn m4: learner that has caught up, but does not vote'],
      ],
      [
        'one that still catches up',
        factsOf([up(1), up(4, { isLearner: true, raftAppliedIndex: 8_000n }, { isLearner: true })]),
        [],
      ],
    ],
  ],
  [
    'lag',
    [
      [
        'a slow member',
        factsOf([up(1), up(2, { raftAppliedIndex: 9_000n }), up(3, { raftAppliedIndex: 5_000n })]),
        [
          'fail m3: is 5000 entries behind the leader; at 5000 entries it refuses requests',
          'warn m2: is 1000 entries behind the leader; at 5000 entries it refuses requests',
        ],
      ],
      [
        'a member that answered earlier than the leader',
        factsOf([up(1), up(2, { raftAppliedIndex: 1n })], { statusOf: async () => statusOf(2) }),
        [],
      ],
    ],
  ],
  [
    'disk',
    [
      ['fast', metrics(`${histogram(fsync, 100, 0.008)}\n${histogram(commit, 100, 0.016)}`), []],
      [
        'slow',
        metrics(`${histogram(fsync, 20, 0.064)}\n${histogram(commit, 20, 0.512)}`),
        [
          "fail m1: more than 1% of the database's commits take longer than 256ms (25ms is good)",
          "warn m1: more than 1% of the log's syncs take longer than 32ms (10ms is good)",
        ],
      ],
      ['slow once in a thousand', metrics(histogram(fsync, 1, 1)), []],
      ['too few cases to tell', metrics(`${fsync}_bucket{le="0.5"} 0\n${fsync}_bucket{le="+Inf"} 9`), []],
      [
        'metrics that time out',
        factsOf(undefined, {
          metrics: async () => [{ state: up(2), metrics: { error: 'no answer in time', isRuledOut: false } }],
        }),
        ['unknown m2: /metrics cannot be read: no answer in time'],
      ],
    ],
  ],
  [
    'network',
    [
      [
        'a slow way to one peer',
        metrics(`${histogram(roundTrip, 20, 0.512, 'To="2",')}\n${histogram(roundTrip, 0, 1, 'To="3",')}`),
        ['warn m1: more than 1% of the round trips to m2 take longer than 256ms (50ms is good)'],
      ],
      ['a slow way to a former member', metrics(histogram(roundTrip, 20, 1, 'To="f",')), []],
    ],
  ],
  [
    'files',
    [
      ['few', metrics('process_open_fds 79\nprocess_max_fds 100'), []],
      [
        'many',
        metrics('process_open_fds 80\nprocess_max_fds 100'),
        ['warn m1: 80 of 100 files and connections open; at the limit, the member accepts no more clients'],
      ],
    ],
  ],
  [
    'transport',
    [
      [
        'plaintext',
        factsOf([up(1, {}, { clientURLs: ['http://10.0.0.1:2379'] })]),
        ['warn m1: is reached in plaintext: http://10.0.0.1:2379'],
      ],
      [
        'loopback',
        factsOf([
          up(1, {}, { clientURLs: ['http://127.0.0.1:1', 'http://localhost:1'], peerURLs: ['http://[::1]:1'] }),
        ]),
        [],
      ],
      ['the peer URLs of a sandbox', factsOf([up(1, {}, { peerURLs: ['http://m1.invalid:2380'] })]), []],
      [
        'a host that begins like loopback',
        factsOf([up(1, {}, { clientURLs: ['http://localhost.example:1'] })]),
        ['warn m1: is reached in plaintext: http://localhost.example:1'],
      ],
    ],
  ],
  [
    'hash',
    [
      ['equal', hashes([7, 1n], [7, 1n], [7, 1n]), []],
      [
        'a member that refuses',
        factsOf(undefined, { hashes: async () => [{ member: memberOf(2), error: 'etcdserver: permission denied' }] }),
        ['unknown m2: no hash: etcdserver: permission denied'],
      ],
      [
        'different',
        hashes([7, 1n], [8, 1n], [7, 1n]),
        ['fail the data of the members differ at revision 500 (m1, m3: 7; m2: 8)'],
      ],
    ],
  ],
])('%s', (check, rows) => {
  it.each(rows)('%s', async (_what, facts, found) => {
    expect(await findingsOf(check, facts)).toEqual(found);
  });
});

it('if one of doctor\'s checks throws, its result is "unknown" and the other checks still run', async () => {
  const facts = factsOf(undefined, { metrics: () => Promise.reject(new Error('broken')) });
  expect(await findingsOf('disk', facts)).toEqual(['unknown broken']);
  expect(await findingsOf('versions', facts)).toEqual([]);
});

it('while there is a quorum, doctor prints the command that replaces a member whose data is lost', async () => {
  const fixOf = async (...states: Parameters<typeof factsOf>[0] & object): Promise<string | undefined> =>
    (await examine(factsOf(states), 'members')).findings[0]?.fix;
  expect(await fixOf(up(1), down(12, at(12)), up(3))).toBe(downFix('c', 'https://10.0.0.12:2380'));
  expect(await fixOf(up(1), down(12, at(12)), down(3, at(3)))).toBe(
    `start etcd there; ${WHY_DOWN}; if hosts or data are lost for good, and no quorum can be started: etcdctl help recovery`,
  );
});
