/** The leases, watchers and open files that pile up in a member. */
import type { Sample } from '../../../client/inspect/index.ts';
import { type AnsweringMember, followsLeader, metricValue } from '../../cluster/index.ts';
import { answeringVoters, classified, derived, type Facts } from './facts.ts';
import { sampledMembers } from './latency.ts';

/**
 * Thresholds for leases. A lease without keys is useless. Short leases expire before they pile up, so their threshold
 * is higher. Kubernetes shares one lease among the events of a minute, and stays far below all of these thresholds.
 */
const LEASES = { unusedAndLong: 1000, longTtlSeconds: 600, unused: 10_000, sampled: 40 };
/** A leader looks for expired leases twice a second, and revokes up to 1,000 leases in a second. */
const EXPIRY = { graceSeconds: 10, perSecond: 500 };

type Leases = { readonly values: { readonly leases: number; readonly without_keys?: number } } & (
  | { readonly kind: 'counted' }
  /** The leader does not revoke expired leases. */
  | { readonly kind: 'overdue'; readonly overdueSeconds: number }
  /** Many leases have no keys. `ttlSeconds` is the longest TTL among them. */
  | { readonly kind: 'leaked'; readonly ttlSeconds: number }
);

/**
 * Lists the leases of one member, since all members hold the same leases. The metrics would miss leases from before a
 * restart. The list is empty if no voter answers.
 */
export const leaseUsage = derived(async (facts) => {
  const voters = answeringVoters(await facts.states());
  // Only the leader's list begins with the leases that expire first.
  const state =
    voters.find(({ member, status }) => member.ID === status.leader) ?? voters.find(followsLeader) ?? voters[0];
  if (state === undefined) return [];
  return [await sampleLeases(facts, state).catch((error: unknown) => ({ kind: 'unread' as const, state, error }))];
});

async function sampleLeases({ probes }: Facts, state: AnsweringMember): Promise<Leases> {
  const ids = await probes.leaseIds(state);
  const leases = ids.length;
  const areMany = leases >= LEASES.unusedAndLong;
  // Only a leader knows the TTLs.
  if (!areMany && !followsLeader(state)) return { kind: 'counted', values: { leases } };
  const step = Math.ceil(leases / LEASES.sampled);
  const sample = await probes.leases(
    state,
    ids.filter((_, at) => at % step === 0),
    areMany,
  );
  const overdueSeconds = -Math.min(0, ...sample.map(({ ttlSeconds }) => ttlSeconds));
  if (overdueSeconds > EXPIRY.graceSeconds + leases / EXPIRY.perSecond)
    return { kind: 'overdue', values: { leases }, overdueSeconds };
  if (!areMany) return { kind: 'counted', values: { leases } };
  const estimate = ({ length }: readonly unknown[]): number =>
    Math.round((leases * length) / Math.max(1, sample.length));
  const unused = sample.flatMap(({ hasKeys, grantedTtlSeconds }) => (hasKeys ? [] : grantedTtlSeconds));
  const long = unused.filter((ttlSeconds) => ttlSeconds >= LEASES.longTtlSeconds);
  const isLeak = estimate(long) >= LEASES.unusedAndLong || estimate(unused) >= LEASES.unused;
  const values = { leases, without_keys: estimate(unused) };
  return isLeak ? { kind: 'leaked', values, ttlSeconds: Math.max(...unused) } : { kind: 'counted', values };
}

/** Thresholds for watchers. A Kubernetes API server has a few hundred watchers, each on its own stream. */
export const WATCHERS = { total: 10_000, onFewStreams: 2000, perStream: 100 };

export const storeGauge = (samples: readonly Sample[], name: string): number | undefined =>
  metricValue(samples, `etcd_debugging_mvcc_${name}_total`);

/** A member is left out if it does not report its watchers. */
export const watcherUsage = classified(sampledMembers, ({ samples }) => {
  const [watchers, streams = 0] = ['watcher', 'watch_stream'].map((name) => storeGauge(samples, name));
  return watchers === undefined ? [] : [{ watchers, streams }];
});

/** A member is left out if it does not report its open files. */
export const fileUsage = classified(sampledMembers, ({ samples }) => {
  const [open, most] = ['process_open_fds', 'process_max_fds'].map((name) => metricValue(samples, name));
  if (open === undefined || most === undefined) return [];
  return [{ open, most, values: { open, ...(Number.isFinite(most) && { most }) } }];
});
