import { setTimeout as sleep } from 'node:timers/promises';
import type { Gateway } from './gateway.ts';

/** Higher than any term that a cluster has been seen to reach through split votes at startup. */
export const SETTLED_TERM = 8;

const SETTLE_TIMEOUT_MS = 60_000;
const PAUSE_MS = 20;

interface Status {
  readonly header: { readonly member_id: string };
  readonly leader: string;
  readonly raftTerm: string;
}

/**
 * Transfers leadership until the first member leads at SETTLED_TERM. Elections are random, but afterwards two clusters
 * of the same layout have the same leader and term, so their outputs can be compared.
 */
export async function settleLeader(gateways: readonly Gateway[]): Promise<void> {
  for (const until = Date.now() + SETTLE_TIMEOUT_MS; ; await sleep(PAUSE_MS)) {
    const states = await Promise.all(gateways.map((gateway) => gateway.call<Status>('maintenance/status')));
    if (Date.now() > until) throw new Error(`the members do not agree on a leader: ${JSON.stringify(states)}`);
    const first = states[0]!;
    const leader = states.findIndex((state) => state.header.member_id === first.leader);
    const term = Number(first.raftTerm);
    if (states.some((state) => state.raftTerm !== first.raftTerm || state.leader !== first.leader)) continue;
    if (term >= SETTLED_TERM && leader === 0) return;
    // The second-to-last transfer must go to another member, because a leader cannot transfer leadership to itself.
    const next = term >= SETTLED_TERM - 1 ? 0 : [1, 2].find((index) => index !== leader)!;
    const targetID = states[next]!.header.member_id;
    await gateways[leader]?.call('maintenance/transfer-leadership', { targetID }).catch(() => undefined);
  }
}
