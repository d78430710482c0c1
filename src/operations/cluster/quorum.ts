/** A member that cannot be reached from here may be healthy. This tells what is known about it through the others. */
import type { Sample } from '../../client/inspect/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { requestFailure } from './failures.ts';
import { readLinearizable } from './probe.ts';
import { followsLeader, isAnswering, type MemberState } from './view.ts';

/** Whether a linearizable read at a voter succeeds. That proves a quorum, however few members answer from here. */
export async function provesQuorum(access: ClusterAccess, states: readonly MemberState[]): Promise<boolean> {
  const voters = states.filter(isAnswering).filter((state) => followsLeader(state) && !state.member.isLearner);
  const reads = voters.map(({ client }) => readLinearizable(client, access.freshBounds()));
  try {
    await Promise.any(reads);
    return true;
  } catch (error) {
    if (error instanceof AggregateError) error.errors.forEach(requestFailure);
    return false;
  }
}

/**
 * Whether a member has a connection to each of its peers, by their IDs. A peer that it has not seen since its start is
 * absent.
 * @param samples the member's metrics
 * @returns undefined if they do not tell, as in 3.3
 */
export function connectedPeers(samples: readonly Sample[]): ReadonlyMap<bigint, boolean> | undefined {
  const peers = samples.flatMap(({ name, labels, value }) => {
    const id = labels.get('Remote') ?? '';
    return name === 'etcd_network_active_peers' && /^[\da-f]+$/.test(id)
      ? [[BigInt(`0x${id}`), value > 0] as const]
      : [];
  });
  return peers.length === 0 ? undefined : new Map(peers);
}
