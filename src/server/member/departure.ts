import { type CancelSignal, messageOf, sleep } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { etcdErrors } from '../../protocol/wire/etcd-error.ts';
import type { Core } from './core.ts';
import type { RpcContext } from './rpc/context.ts';
import { moveLeader } from './rpc/maintenance.ts';

/** As in etcd, a member keeps running for at most this long after its removal from the cluster. */
export const REMOVAL_GRACE_MS = 1000;

/** How a leader leaves the other members when it is stopped. */
export interface Departure {
  /** When this signal aborts, the member stops waiting for the other members. It still writes its data. */
  readonly signal?: CancelSignal;
  /** Whether a connected voter is able to become the leader. Default: every connected voter is. */
  readonly canLead?: (id: bigint) => boolean;
}

/** If this member is the leader, transfers leadership to the voter that has been connected longest. Never rejects. */
export async function handOver(context: RpcContext, { signal, canLead = () => true }: Departure): Promise<void> {
  const { core } = context;
  const { leadership, state, link, log } = core;
  const others = state.roster.voters.filter(({ id }) => id !== state.memberId);
  if (!leadership.isSelf || others.length === 0 || signal?.aborted) return;
  let oldest: { readonly id: bigint; readonly sinceMs: number } | undefined;
  for (const { id } of others) {
    const sinceMs = link.activeSince(id);
    if (sinceMs !== undefined && canLead(id) && (!oldest || sinceMs < oldest.sinceMs)) oldest = { id, sinceMs };
  }
  try {
    if (!oldest) throw etcdErrors.unhealthy();
    // After a pause, this member may have been deposed already, and then any of the others may be the leader.
    await moveLeader(context, oldest.id, signal, (lead) => lead !== 0n && lead !== state.memberId);
    // Keep running for one heartbeat interval. The other members send their proposals to this member until they hear
    // from the new leader, and this member has to forward them.
    await sleep(core.limits.heartbeatMs, signal, core.clock);
  } catch (error) {
    // The member was killed meanwhile.
    if (core.isStopped) return;
    const fields = { 'local-member-id': formatId(state.memberId), error: messageOf(error) };
    log({ level: 'warn', message: 'leadership transfer failed', fields });
  }
}

/**
 * Keeps a removed leader running, so that the other members learn that the removal is committed. The survivor of two
 * members would otherwise wait forever for the removed member's vote. A removed leader cannot hand over, because the
 * other members refuse its messages as soon as they know of the removal.
 */
export async function announceRemoval(core: Core, removedAtMs: number, { signal }: Departure): Promise<void> {
  if (core.leadership.isSelf)
    await sleep(Math.max(0, removedAtMs + REMOVAL_GRACE_MS - core.clock.nowMs()), signal, core.clock);
}
