/** Examines a cluster in which no endpoint serves clients. The peer ports and the metrics answer without a quorum. */
import { formatId } from '../../../base/etcd/member-ids.ts';
import { ClientError } from '../../../client/index.ts';
import type { PeerCluster } from '../../../client/inspect/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { isDenied, isFromLearner, majorityOf } from '../../cluster/index.ts';
import { filterAsync, flatMapAsync } from '../lists.ts';
import { derived, type Facts } from './facts.ts';
import { isUnanswered } from './metrics.ts';
import { hasFormed } from '../../history/index.ts';
import { type OtherCluster, otherCluster } from './node/situation.ts';
import { type AnswerAt, askPeerUrls, showsRunningMember } from './peers.ts';
import type { Subject } from './subject.ts';
import { isLocalhost, usualPeerUrls, withOtherScheme } from './urls.ts';

/** The member that runs on the host of an endpoint. */
interface Running {
  readonly endpoint: string;
  readonly url: string;
  readonly cluster: PeerCluster;
}

export interface Attendance extends Running {
  readonly voters: number;
  readonly running: number;
  readonly silent: readonly { readonly member: Member; readonly answer: AnswerAt }[];
}

/** The running member has `peer` in its member list, but `peer` really belongs to the cluster `theirs`. */
interface Mismatch extends Running {
  readonly peer: Member;
  readonly theirs: OtherCluster;
}

export type SilentCondition = { readonly subject?: Subject } & (
  | ({ readonly kind: 'never-formed' | 'ids-differ' } & Mismatch)
  | ({ readonly kind: 'other-scheme'; readonly subject: Member } & Running)
  | ({ readonly kind: 'no-quorum' | 'client-port-fails' | 'not-joined' } & Attendance)
  | { readonly kind: 'metrics-show-no-leader'; readonly subject: Subject }
  /** The peer port requires a certificate that this client lacks, so the client learns only that the member runs. */
  | { readonly kind: 'locked' }
  | { readonly kind: 'defragmenting' }
);

/** The list is empty if an endpoint serves clients, or if the peer ports and the metrics do not answer either. */
export const silentConditions = derived(async (facts): Promise<SilentCondition[]> => {
  const { listError, endpoints } = facts;
  if (!(listError instanceof ClientError) || isDenied(listError) || listError.obstacle === 'certificate') return [];
  // A learner that refuses the request has answered, so nothing is wrong with it.
  if (isFromLearner(listError)) return [];
  const busy = isUnanswered(listError) ? await filterAsync(endpoints, (each) => facts.isDefragmenting(each)) : [];
  if (busy.length > 0) return busy.map((name) => ({ kind: 'defragmenting', subject: { name } }));
  const [ports, gauges] = await Promise.all([
    Promise.all(
      endpoints.map(async (endpoint) => ({ endpoint, ...(await askPeerUrls(facts, usualPeerUrls(endpoint))) })),
    ),
    facts.leaderGauges(),
  ]);
  const running = ports.flatMap((port) => (port.kind === 'etcd' ? { ...port, cluster: port } : []));
  if (running.length > 0) return Promise.all(running.map((each) => classify(facts, each, gauges)));
  const leaderless = [...gauges].filter(([, hasLeader]) => !hasLeader);
  if (leaderless.length > 0) return leaderless.map(([name]) => ({ kind: 'metrics-show-no-leader', subject: { name } }));
  return flatMapAsync(ports, async ({ kind, endpoint }) =>
    kind === 'locked' && (await facts.peer(endpoint)).kind === 'hangs' ? [{ kind, subject: { name: endpoint } }] : [],
  );
});

async function classify(facts: Facts, found: Running, gauges: ReadonlyMap<string, boolean>): Promise<SilentCondition> {
  const { endpoint, url, cluster } = found;
  const { members, clusterId } = cluster;
  const self = members.find(({ peerURLs }) => peerURLs.includes(url));
  const subject = self ?? { name: endpoint };
  const peers = await Promise.all(
    members.map(async (member) => {
      const urls = member.peerURLs.filter((each) => isLocalhost(url) || !isLocalhost(each));
      return { member, answer: await askPeerUrls(facts, urls) };
    }),
  );
  for (const { member: peer, answer: theirs } of peers) {
    if (theirs.kind !== 'etcd' || theirs.clusterId === clusterId) continue;
    const kind = [cluster, theirs].some(hasFormed) ? 'ids-differ' : 'never-formed';
    return { ...found, kind, subject, peer, theirs: await withAttendance(facts, theirs) };
  }
  const converted = members.find(({ peerURLs }) => self === undefined && peerURLs.includes(withOtherScheme(url)));
  if (converted !== undefined) return { ...found, kind: 'other-scheme', subject: converted };
  const voters = peers.filter(({ member }) => !member.isLearner);
  const silent = voters.filter(({ answer }) => !showsRunningMember(answer));
  // At least the member that answered is running, even if its listed address is outdated and so seems to be down.
  const attendance = { ...found, voters: voters.length, running: voters.length - silent.length || 1, silent };
  if (attendance.running < majorityOf(voters.length) && !members.some(({ ID }) => gauges.get(formatId(ID))))
    return { ...attendance, kind: 'no-quorum' };
  const isWaiting = (await facts.peer(endpoint)).kind === 'hangs';
  return { ...attendance, kind: isWaiting ? 'not-joined' : 'client-port-fails', subject };
}

/** Asks which members of another cluster run, because only a quorum of them can add a member. */
async function withAttendance(facts: Facts, cluster: PeerCluster & AnswerAt): Promise<OtherCluster> {
  const listed = cluster.members.flatMap(({ peerURLs }) => peerURLs);
  const running = await filterAsync(listed, async (url) => {
    const answer = isLocalhost(url) && !isLocalhost(cluster.url) ? undefined : await facts.peer(url);
    return answer?.kind === 'etcd' && answer.clusterId === cluster.clusterId;
  });
  return otherCluster(cluster, [...new Set([cluster.url, ...running])]);
}
