import type { Core } from '../core.ts';

const LOOK_MS = 10;
/** Members that have not connected by then are not waited for, as in etcd. */
const LOOK_FOR_MS = 5_000;
/** What remains of the election timeout then, as in etcd: a leader that exists sends a heartbeat before. */
const REMAINING_TICKS = 2;

/**
 * Shortens the time without a leader after a start. A member that can reach a quorum has nothing else to wait for, so
 * most of its election timeout is skipped. Returns a function that stops it.
 * @param isFirst whether the member with the lowest id campaigns as soon as it is connected to all others: for a new
 * cluster with pre-vote. If the cluster has a leader after all, because this member has lost its data, the others refuse.
 */
export function hastenFirstElection(core: Core, isFirst: boolean): () => void {
  const { clock, state, link, limits } = core;
  const untilMs = clock.nowMs() + LOOK_FOR_MS;
  let mayCampaign = isFirst;
  let maySkip = true;
  let cancel = clock.after(LOOK_MS, look);

  function look(): void {
    if (core.leadership.lead !== 0n || clock.nowMs() > untilMs) return;
    const { voters } = state.roster;
    const others = voters.filter(({ id }) => id !== state.memberId);
    const connected = others.filter(({ id }) => link.activeSince(id) !== undefined);
    if (mayCampaign && connected.length === others.length && others.length > 0) {
      mayCampaign = false;
      if (others.every(({ id }) => id > state.memberId)) core.campaignSoon();
    }
    if (maySkip && connected.length > 0 && connected.length + 1 > voters.length / 2) {
      maySkip = false;
      for (let ticks = limits.electionTicks - REMAINING_TICKS; ticks > 0; ticks -= 1) core.driver.tick();
    }
    if (mayCampaign || maySkip) cancel = clock.after(LOOK_MS, look);
  }
  return () => cancel();
}
