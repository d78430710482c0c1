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

type Leases = { readonly values: { readonly leases: number; readonly without_keys?: number } } & (
  | { readonly kind: 'counted' }
  /** Many leases have no keys. `ttlSeconds` is the longest TTL among them. */
  | { readonly kind: 'leaked'; readonly ttlSeconds: number }
);

/**
 * Lists the leases of one member, since all members hold the same leases. The metrics would miss leases from before a
 * restart. The list is empty if no voter answers.
 */
export const leaseUsage = derived(async (facts) => {
  const voters = answeringVoters(await facts.states());
  const state = voters.find(followsLeader) ?? voters[0];
  if (state === undefined) return [];
  return [await sampleLeases(facts, state).catch((error: unknown) => ({ kind: 'unread' as const, state, error }))];
});

async function sampleLeases({ probes }: Facts, state: AnsweringMember): Promise<Leases> {
  const ids = await probes.leaseIds(state);
  const leases = ids.length;
  if (leases < LEASES.unusedAndLong) return { kind: 'counted', values: { leases } };
  const step = Math.ceil(leases / LEASES.sampled);
  const sampledIds = ids.filter((_, at) => at % step === 0);
  const sample = await probes.leases(state, sampledIds);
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
