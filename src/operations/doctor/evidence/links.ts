/** Finds members that have no connection to a peer, although both work. etcd 3.3 lacks the metric that shows this. */
import { formatId } from '../../../base/etcd/member-ids.ts';
import type { Sample } from '../../../client/inspect/index.ts';
import { followsLeader, isAnswering } from '../../cluster/index.ts';
import { filterAsync } from '../lists.ts';
import { classified, voterStates } from './facts.ts';
import { sampledMembers } from './latency.ts';
import { peerUrlFaults } from './peers.ts';
import { isOutOfReach, type KnownMember } from './reach.ts';

/** A member dials its peers several times a second, as soon as it has read its data. */
const JUST_STARTED_HOURS = 5 / 3600;

/** The gauge of a peer appears only with the first connection to that peer. */
function lacksConnection(samples: readonly Sample[] | undefined, { member }: KnownMember): boolean {
  const gauges = samples?.filter(({ name }) => name === 'etcd_network_active_peers') ?? [];
  const own = gauges.filter(({ labels }) => labels.get('Remote') === formatId(member.ID));
  return gauges.length > 0 && own.every(({ value }) => value === 0);
}

/** Each item is a member, with a voter of the member list to which it has no connection. */
export const missingLinks = classified(sampledMembers, async ({ state, samples }, facts) => {
  const [voters, sampled, faults] = await Promise.all([
    voterStates(facts),
    sampledMembers(facts),
    peerUrlFaults(facts),
  ]);
  // A member that is down, cut off or at a wrong peer URL has a finding of its own.
  const isSettled = (each: KnownMember): boolean =>
    (followsLeader(each) || isOutOfReach(each)) &&
    !faults.some(({ member }) => member.ID === each.member.ID) &&
    !sampled.some(({ subject, hours }) => subject.ID === each.member.ID && hours < JUST_STARTED_HOURS);
  const peers = voters.filter((peer) => peer.member.ID !== state.member.ID && isSettled(peer) && isSettled(state));
  const missing = await filterAsync(peers, async (peer) => {
    if (!lacksConnection(samples, peer)) return false;
    // The peer may have been stopped or started since it has answered, as during a rolling restart.
    if (isAnswering(peer) && !(await facts.statusOf(peer).catch(() => undefined))?.leader) return false;
    return lacksConnection(await facts.probes.laterMetrics(state), peer);
  });
  return missing.map(({ member }) => ({ peer: member }));
});
