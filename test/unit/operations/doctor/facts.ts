/** Builds the facts for the checks of `doctor`. By default they describe a healthy cluster of three members. */
import type { Sample } from '../../../../src/client/inspect/index.ts';
import { ClientError } from '../../../../src/client/index.ts';
import {
  type AnsweringMember,
  isAnswering,
  type MemberState,
  type MemberStatus,
  memberStatus,
} from '../../../../src/operations/cluster/index.ts';
import { examine as examineChecks } from '../../../../src/operations/doctor/engine.ts';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import type { CheckName, CheckResult } from '../../../../src/operations/doctor/report.ts';
import type { Containment } from '../../../../src/operations/history/index.ts';
import type { Member } from '../../../../src/protocol/wire/index.ts';
import { StatusResponse as StatusCodec } from '../../../../src/protocol/wire/gen/rpc/maintenance.ts';
import { spansOf } from '../../../support/advice.ts';

export const now = new Date('2026-12-01T00:00:00Z');

export const memberOf = (id: number, changes: Partial<Member> = {}): Member => ({
  ID: BigInt(id),
  name: `m${id}`,
  peerURLs: [`https://10.0.0.${id}:2380`],
  clientURLs: [`https://10.0.0.${id}:2379`],
  isLearner: false,
  ...changes,
});

type StatusChanges = Parameters<typeof StatusCodec.fromPartial>[0];

export const statusOf = (id: number, changes: StatusChanges = {}): MemberStatus =>
  memberStatus(
    StatusCodec.fromPartial({
      header: { member_id: BigInt(id), revision: 500n },
      version: '3.7.5',
      leader: 1n,
      raftTerm: 2n,
      raftIndex: 10_000n,
      raftAppliedIndex: 10_000n,
      dbSize: 1_000_000n,
      dbSizeInUse: 900_000n,
      dbSizeQuota: 2_000_000_000n,
      ...changes,
    }),
  );

/** A member that answers. */
export const up = (id: number, status: StatusChanges = {}, member: Partial<Member> = {}): AnsweringMember =>
  ({
    member: memberOf(id, member),
    endpoint: `https://10.0.0.${id}:2379`,
    status: statusOf(id, status),
  }) as AnsweringMember;

/** A member that does not answer. If it has no endpoint, it was never started. */
export const down = (id: number, endpoint: string | undefined, member: Partial<Member> = {}): MemberState => ({
  member: memberOf(id, member),
  endpoint,
  problem: endpoint === undefined ? 'not-started' : 'unreachable',
  error: new ClientError('rpc', 'context deadline exceeded', { explanations: [{ cause: 'connection refused' }] }),
});

/** By default, the probes find a member that runs without pauses, has no leases, and holds no history. */
export const probesOf = (changes: Partial<Facts['probes']> = {}): Facts['probes'] => ({
  laterMetrics: async () => undefined,
  pausedShare: async () => 0,
  refusesToken: async () => false,
  appliesEntries: async () => true,
  growth: async () => ({
    holds: 'keys',
    compaction: { revision: 500n, runs: 9, isAutomatic: true },
    revisions: 0,
    keys: 10,
    busiest: undefined,
  }),
  leaseIds: async () => [],
  leases: async () => [],
  ...changes,
});

/** The comparison of a member's files with the cluster of m2. */
export const answering =
  (
    answer: Containment['answer'],
    ahead?: Containment['ahead'],
    missing?: Containment['missing'],
  ): Facts['containment'] =>
  async () => ({ answer, ahead, missing, endpoint: 'https://10.0.0.2:2379', status: statusOf(2) });

export function factsOf(states: readonly MemberState[] = [up(1), up(2), up(3)], changes: Partial<Facts> = {}): Facts {
  const members = states.map(({ member }) => member);
  return {
    print: spansOf,
    now,
    clusterId: 0n,
    members,
    records: async () => [],
    clusters: async () => [],
    containment: answering('contains'),
    keyCount: async () => 100,
    peer: async () => ({ kind: 'unknown', error: 'no answer in time' }),
    peerClock: async () => undefined,
    isBehindProxy: false,
    hiddenPeers: async () => [],
    states: async () => states,
    metrics: async () => states.filter(isAnswering).map((state) => ({ state, metrics: { url: '', samples: [] } })),
    statusesWithAlarms: async () => states.filter(isAnswering).map(({ status }) => status),
    probes: probesOf(),
    reads: async () => [],
    unlisted: async () => [],
    leaderGauges: async () => new Map(),
    isDefragmenting: async () => false,
    certificate: async () => undefined,
    endpoints: [],
    requiresCertificate: async () => false,
    commandLine: async () => [],
    acknowledged: async () => undefined,
    files: async () => [],
    statusOf: async ({ status }) => status,
    objects: async () => undefined,
    hashes: async () => [],
    ...changes,
  };
}

/** The metrics of the first member; the others have none. */
export const withMetrics = (samples: readonly Sample[]): Partial<Facts> => ({
  metrics: async () => [{ state: up(1), metrics: { url: '', samples } }],
});

/** Runs one check. */
export const examine = async (facts: Facts, check: CheckName): Promise<CheckResult> =>
  (await examineChecks(facts, [check])).results[0]!;

/** The facts of a run in which no endpoint has returned the member list. */
export const withoutList = (changes: Partial<Facts> = {}): Facts =>
  factsOf([], {
    listError: new ClientError('rpc', 'context deadline exceeded', { obstacle: 'connection' }),
    ...changes,
  });
