import { message } from '../server/raft/index.ts';
import type { MemberNetwork } from './network/index.ts';
import type { ClusterNode } from './node.ts';

/**
 * How long a member may take to win before the next one campaigns. Both limits must pass: a busy machine delays either.
 */
const TURNS = 100;
const WAIT_MS = 300;

/**
 * Makes one member campaign immediately, as in a leadership transfer, instead of waiting for an election timeout. If it
 * does not win because another member's log is newer, each of the others campaigns once. Resolves when all members
 * follow one leader.
 */
export async function electFirst(
  nodes: readonly ClusterNode[],
  network: MemberNetwork,
  isOver: () => boolean,
): Promise<void> {
  const waiting = [...nodes];
  for (let turns = 0, sinceMs = Number.NEGATIVE_INFINITY; !isOver() && !isSettled(nodes); turns++) {
    const [next] = waiting;
    const isOverdue = turns > TURNS && performance.now() - sinceMs > WAIT_MS;
    if (next !== undefined && mayCampaign(next, nodes) && (waiting.length === nodes.length || isOverdue)) {
      waiting.shift();
      turns = 0;
      sinceMs = performance.now();
      network.at(next.id)?.receiver.message(message('MsgTimeoutNow', { to: next.id, from: next.id }));
    }
    await new Promise((resolve) => setImmediate(resolve));
  }
}

/** The log of a new cluster starts with one entry per member. Raft does not campaign before they are applied. */
const mayCampaign = ({ running }: ClusterNode, initialMembers: readonly ClusterNode[]): boolean =>
  running !== undefined && running.leaderId === 0n && running.appliedIndex >= BigInt(initialMembers.length);

function isSettled(nodes: readonly ClusterNode[]): boolean {
  const leaders = new Set(nodes.map(({ running }) => running?.leaderId ?? 0n));
  return leaders.size === 1 && !leaders.has(0n);
}
