import { type Detail, explained, hint, type Message, warning } from '../../base/advice/message.ts';
import { advice, type Advice, Deadline, etcdctl } from '../../base/index.ts';
import { plural } from '../../base/text/plural.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import {
  CORRUPT_TEXT,
  connectToAny,
  corruptHint,
  corruptIds,
  findRemoteMembers,
  followsLeader,
  isProxy,
  majorityOf,
  type MemberState,
  type MetricsDependencies,
  memberName,
  problemText,
  servingVoters,
  surveyMembers,
  withAlarms,
} from '../cluster/index.ts';

export type MemberChange =
  | { readonly kind: 'add'; readonly name: string; readonly peerURLs: readonly string[]; readonly isLearner: boolean }
  | { readonly kind: 'remove'; readonly id: bigint };

/**
 * The timeout is short, because Go's etcdctl contacts no other member and a dead member must not delay the command
 * much.
 */
const WARNING_TIMEOUT_MS = 1000;

/** Returns the warnings about a change, each as its lines. */
export async function changeWarnings(deps: MetricsDependencies, change: MemberChange): Promise<Message[]> {
  const states = await askVoters(deps, Math.min(WARNING_TIMEOUT_MS, deps.access.requestTimeoutMs));
  const [first] = servingVoters(states);
  const status = first && (await withAlarms(first, { deadline: Deadline.after(WARNING_TIMEOUT_MS) }));
  const risk =
    "a new member copies the leader's data, which may be wrong, and a removed member may have the right data";
  const corrupt = corruptIds(status).length > 0 ? [explained(warning`${CORRUPT_TEXT}`, [risk, corruptHint()])] : [];
  const [problem, ...details] = await quorumWarning(deps, states, change);
  return problem === undefined ? corrupt : [...corrupt, explained(warning`${problem}`, details)];
}

/**
 * Warns if the running voters would not form a quorum after the change. etcd refuses most such changes itself. But it
 * accepts a second voter, and it accepts any change with --strict-reconfig-check=false.
 */
async function quorumWarning(
  deps: MetricsDependencies,
  states: MemberState[],
  change: MemberChange,
): Promise<Advice[]> {
  if (change.kind === 'add' && change.isLearner) return [];
  // etcd refuses a peer URL that is in use, whatever the state of the members.
  const usedUrls = states.flatMap(({ member }) => member.peerURLs);
  if (change.kind === 'add' && change.peerURLs.some((url) => usedUrls.includes(url))) return [];
  const staying = states.filter(({ member }) => change.kind === 'add' || member.ID !== change.id);
  const needed = majorityOf(staying.length + (change.kind === 'add' ? 1 : 0));
  // It takes seconds to distinguish a dead member from an unreachable member, so do that only if it matters.
  if (staying.length === 0 || staying.filter((state) => !seemsDown(state)).length >= needed) return [];
  const allDown = await downAmong(deps, states);
  const down = allDown.filter((state) => staying.includes(state));
  const up = staying.length - down.length;
  // A cluster that has no quorum now cannot lose it, and cannot make the change either.
  if (up >= needed || states.length - allDown.length < majorityOf(states.length)) return [];
  const count = `a quorum then needs ${needed} voting members, and only ${up} ${plural(up, 'is', 'are')} in service`;
  if (change.kind === 'remove')
    return [`the cluster will lose its quorum with this removal: ${count}`, ...down.map(problemText)];
  const name = memberName({ ID: 0n, name: change.name });
  return [
    `once ${name} is added, the cluster stops until ${name} runs: ${count}`,
    ...down.map(problemText),
    advice`without a quorum, ${name} cannot be removed again. If it does not start, see: ${etcdctl`help recovery`}`,
    'from etcd 3.4 on, --learner adds a member without this risk',
  ];
}

/**
 * Explains which voters made etcd refuse a membership change. Returns no lines if no voter is known to be out of
 * service.
 */
export async function explainRefusal(deps: MetricsDependencies, change: MemberChange): Promise<Detail[]> {
  const down = await downAmong(deps, await askVoters(deps, deps.access.requestTimeoutMs));
  const blocking = down.filter(({ member }) => change.kind === 'add' || member.ID !== change.id);
  const effect = change.kind === 'add' ? 'etcd adds no member' : 'etcd removes no running member';
  return blocking.flatMap((state) => [
    `${problemText(state)}, and ${effect} until it is in service or removed`,
    hint`start ${memberName(state.member)}; if it is gone for good, remove it first: ${etcdctl`member remove ${formatId(state.member.ID)}`}`,
  ]);
}

async function askVoters({ access }: MetricsDependencies, timeoutMs: number): Promise<MemberState[]> {
  const { cluster } = await connectToAny(access);
  const { header, members } = await cluster.memberList(
    { linearizable: false },
    { deadline: Deadline.after(timeoutMs) },
  );
  const directory = { clusterId: header?.cluster_id ?? 0n, members, isConfirmed: false };
  if (isProxy(directory)) return [];
  const voters = members.filter(({ isLearner }) => !isLearner);
  return surveyMembers(access, directory, voters, { timeoutMs });
}

/** A member that denies the user access is running, so it does not count as down. */
const seemsDown = (state: MemberState): boolean => !followsLeader(state) && state.problem !== 'denied';

async function downAmong(deps: MetricsDependencies, states: readonly MemberState[]): Promise<MemberState[]> {
  const remote = await findRemoteMembers(deps, states);
  return states.filter((state) => seemsDown(state) && !remote.some(({ member }) => member === state.member));
}
