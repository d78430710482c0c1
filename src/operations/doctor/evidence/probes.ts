/**
 * Closer inspections of one member. They take time or send extra requests, so checks use them only when they suspect a
 * problem.
 */
import { sleep } from '../../../base/index.ts';
import { ClientError, failedWith } from '../../../client/index.ts';
import type { Sample } from '../../../client/inspect/index.ts';
import {
  type AnsweringMember,
  findMetrics,
  type MetricsDependencies,
  readAlarms,
  requestFailure,
} from '../../cluster/index.ts';
import { explainGrowth } from '../../growth/index.ts';
import { memoize } from '../memoize.ts';

/** A member that is paused for at least this share of the time is short of CPU. */
export const STARVED_SHARE = 0.4;
const OBSERVATION_MS = 500;
/** An answer that takes this much longer than the fastest answer is assumed to have waited for the CPU. */
const PAUSE_MS = 30;
const PING_GAP_MS = 5;

export type Probes = ReturnType<typeof createProbes>;

export function createProbes(deps: MetricsDependencies) {
  const { access } = deps;
  return {
    /** The member's metrics after another half second, or undefined if they cannot be read again. */
    laterMetrics: oncePerMember(async (state) => {
      await sleep(OBSERVATION_MS, access.freshBounds().signal);
      return (await findMetrics(deps, state)).samples;
    }),
    /** The share of the time in which the member's process does not run, from 0 to 1. */
    pausedShare: oncePerMember(async (state) => {
      const share = await measurePauses(deps, state);
      // One lost network packet also looks like a pause of the process, so a second measurement must confirm the
      // pauses.
      return share < STARVED_SHARE ? share : Math.min(share, await measurePauses(deps, state));
    }),
    /** Whether the member answers a read with "invalid auth token", even after a new login. */
    refusesToken: async ({ client }: AnsweringMember): Promise<boolean> => {
      const request = { key: Buffer.from('health'), count_only: true };
      const answer = await client.kv.range(request, access.freshBounds()).catch(requestFailure);
      return answer instanceof ClientError && failedWith(answer, 'invalid-token');
    },
    /** Whether the member answers a request that goes through the log. The request for the alarms changes nothing. */
    appliesEntries: async ({ client }: AnsweringMember) =>
      (await readAlarms(client, access.freshBounds())) !== undefined,
    growth: (state: AnsweringMember, samples: readonly Sample[], sparesWrites: boolean) =>
      explainGrowth(deps, state, samples, new Date(), sparesWrites),
    leaseIds: async ({ client }: AnsweringMember): Promise<readonly bigint[]> =>
      (await client.lease.leaseLeases(access.freshBounds())).leases.map(({ ID }) => ID),
    /** Reads the given leases, and leaves out the leases that were revoked meanwhile. An expired lease has a negative TTL. */
    leases: async ({ client }: AnsweringMember, ids: readonly bigint[], keys: boolean) => {
      const asked = ids.map((ID) => client.lease.leaseTimeToLive({ ID, keys }, access.freshBounds()));
      return (await Promise.all(asked))
        .filter(({ grantedTTL }) => grantedTTL > 0n)
        .map(({ TTL, grantedTTL, keys }) => ({
          ttlSeconds: Number(TTL),
          grantedTtlSeconds: Number(grantedTTL),
          hasKeys: keys.length > 0,
        }));
    },
  };
}

/**
 * Measures how long the member's process is paused, by timing member list requests. A member answers them from memory,
 * and a slow network delays all answers equally. So any time beyond the fastest answer is time in which the process did
 * not run.
 */
async function measurePauses({ access }: MetricsDependencies, { client }: AnsweringMember): Promise<number> {
  const startMs = performance.now();
  const tookMs: number[] = [];
  while (performance.now() - startMs < OBSERVATION_MS) {
    const sentMs = performance.now();
    // A learner refuses the request, but the refusal can be timed just as well.
    await client.cluster.memberList({ linearizable: false }, access.freshBounds()).catch(requestFailure);
    tookMs.push(performance.now() - sentMs);
    await sleep(PING_GAP_MS);
  }
  const fastestMs = Math.min(...tookMs);
  const pausesMs = tookMs.map((each) => each - fastestMs).filter((each) => each >= PAUSE_MS);
  return pausesMs.reduce((sum, each) => sum + each, 0) / (performance.now() - startMs);
}

const oncePerMember = <Value>(get: (state: AnsweringMember) => Value) => memoize(get, ({ member }) => member.ID);
