import { etcdctl, printable } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { failedWith } from '../../client/index.ts';
import type { Member } from '../../protocol/wire/index.ts';
import {
  type AnsweringMember,
  type ClusterView,
  followsLeader,
  isAnswering,
  listMembers,
  type MemberState,
  type MetricsDependencies,
  memberName,
  requireSoundData,
  servingVoters,
  surveyMembers,
  versionWithoutLearners,
  viewCluster,
  votersOf,
} from '../cluster/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import {
  requireAddable,
  requireKnownStates,
  requireOtherEndpoint,
  requireQuorum,
  requireRoomForVoter,
  requireUnused,
  urlsKey,
} from './checks.ts';
import { joinSteps, type NewMember, waitForVoter } from './join.ts';
import { findService } from './service.ts';
import { type ReplaceDependencies, type ReplacementPlan, type Step, settled } from './steps.ts';

/**
 * Plans the replacement of a member. If the old member is down or cut off, it is removed first, because it raises the
 * size of the quorum without voting. If it is running, it is removed last, when the new member can take over. A new
 * member that an interrupted run has added is kept.
 * @param old undefined if an interrupted run has removed it
 * @throws OperationError `refused`, `corrupt` or `name-needed`
 */
export async function planReplacement(
  deps: MetricsDependencies,
  { states }: ClusterView,
  old: MemberState | undefined,
  wanted: NewMember & { readonly isDryRun?: boolean },
): Promise<ReplacementPlan> {
  const service = await findService(deps, states);
  requireKnownStates(service);
  await requireQuorum(service);
  await requireSoundData(deps.access, states, old?.member.ID);
  const isRunning = old !== undefined && service.isUp(old);
  const staying = states.filter((state) => isRunning || state !== old);
  // Check the old member's version too, even if that member is removed first. After its removal, the cluster version
  // takes some seconds to rise.
  const oldVersion = await versionWithoutLearners(deps, states);
  const asLearner = oldVersion === undefined;
  const added =
    staying.find((state) => isAdded(state.member, wanted, asLearner) && (asLearner || state !== old)) ??
    staying.find((state) => state !== old && hasJoined(state.member, wanted) && hasEvenVoters(states));
  const name = wanted.name || added?.member.name || (isRunning ? '' : (old?.member.name ?? ''));
  if (name === '') {
    const why = `${old ? memberName(old.member) : 'the removed member'} ${isRunning ? 'is running' : 'has no name'}`;
    throw new OperationError('name-needed', `the new member needs a name of its own: ${why}, give --name=NAME`);
  }
  const others = staying.filter((state) => state !== added);
  requireUnused(
    name,
    wanted.peerURLs,
    others.map(({ member }) => member),
  );
  // If adding a learner is the first step, etcd itself makes this check, and knows its `--max-learners`.
  const isCheckedByEtcd = isRunning && asLearner && !wanted.isDryRun;
  if (added === undefined && !isCheckedByEtcd) requireAddable({ ...service, states: others });
  if (added === undefined && oldVersion !== undefined) requireRoomForVoter(others, oldVersion);
  const joining = joinSteps({ ...wanted, name }, added?.member, added?.member.isLearner ?? asLearner);
  const plan = { isRunning, endpoints: servingVoters(states).map(({ endpoint }) => endpoint) };
  if (old === undefined || added === old) return { ...plan, steps: joining };
  if (!isRunning) return { ...plan, steps: [removeStep(old.member), ...joining] };
  requireOtherEndpoint(service, old);
  const transferee = otherVoter(states, old.member)?.member.name ?? name;
  const leads = isAnswering(old) && old.status.leader === old.member.ID && !old.isBalanced;
  return {
    ...plan,
    steps: [...joining, ...(leads ? [moveStep(old.member, transferee)] : []), removeStep(old.member, wanted)],
  };
}

/**
 * A replacement that has stopped halfway leaves one voter too many or too few. With an even number of voters, neither
 * remaining step can lower the number of failures that the cluster survives, even if the user has mistaken a member.
 */
const hasEvenVoters = (states: readonly MemberState[]): boolean =>
  states.filter(({ member }) => !member.isLearner).length % 2 === 0;

/**
 * Judges whether an interrupted run has removed a member that is not in the list. That is `likely` if the new member
 * has been added, and the other voters are one short. Either sign alone is also there after a mistyped name.
 */
export function chanceOfRemoval({ states }: ClusterView, wanted: NewMember): 'likely' | 'possible' | 'none' {
  const others = states.filter(({ member }) => !isAdded(member, wanted, member.isLearner));
  if (others.length < states.length) return hasEvenVoters(others) ? 'likely' : 'possible';
  const isWaiting = states.every((state) => followsLeader(state) && !hasJoined(state.member, wanted));
  return isWaiting && hasEvenVoters(states) ? 'possible' : 'none';
}

const hasJoined = ({ name, peerURLs }: Member, wanted: NewMember): boolean =>
  name === wanted.name && urlsKey(peerURLs) === urlsKey(wanted.peerURLs);

/** Whether an earlier run added this member. A voter that has already started could be any member. */
const isAdded = ({ isLearner, name, peerURLs }: Member, wanted: NewMember, asLearner: boolean): boolean =>
  isLearner === asLearner &&
  urlsKey(peerURLs) === urlsKey(wanted.peerURLs) &&
  (name === '' || (asLearner && [name, ''].includes(wanted.name)));

const otherVoter = (states: readonly MemberState[], old: Member): AnsweringMember | undefined =>
  servingVoters(states).find(({ member }) => member.ID !== old.ID);

/** Leadership is moved first, because removing the leader would stop the cluster until it has elected a new leader. */
const moveStep = (old: Member, transferee: string): Step => ({
  title: `move leadership from ${memberName(old)} to ${printable(transferee)}`,
  command: () => etcdctl`move-leader ${transferee}`,
  run: async ({ access, onProgress }) => {
    const voters = servingVoters((await viewCluster(access)).states);
    const leader = voters.find(({ member, status }) => member.ID === old.ID && status.leader === old.ID);
    const to = voters.find(({ member }) => member.name === transferee)?.member.ID;
    if (leader === undefined || to === undefined) return;
    // After a lost answer, the client repeats the request at the member that no longer leads.
    await leader.client.maintenance
      .moveLeader({ targetID: to }, access.freshBounds())
      .catch((error: unknown) => failedWith(error, 'not-leader') || Promise.reject(error));
    onProgress({ kind: 'moved', from: old.ID, to });
  },
});

/**
 * The new member may have copied a damaged member that became the leader meanwhile. A learner that has received a
 * snapshot can be promoted several seconds before it serves clients, so its hash is waited for.
 */
async function requireSoundCopy(
  deps: ReplaceDependencies,
  states: readonly MemberState[],
  old: Member,
  joined: NewMember,
) {
  await requireSoundData(deps.access, states, old.ID).catch(async (refusal: unknown) => {
    const added = states.find(({ member }) => urlsKey(member.peerURLs) === urlsKey(joined.peerURLs));
    if (added === undefined || isAnswering(added)) throw refusal;
    await waitForVoter(deps, added.member.ID, joined.waitMs).catch(() => Promise.reject(refusal));
    await requireSoundData(deps.access, (await viewCluster(deps.access)).states, old.ID);
  });
}

/** @param joined the new member, if it joins while the old member runs */
const removeStep = (old: Member, joined?: NewMember): Step => ({
  title: `remove ${memberName(old)}`,
  command: () => etcdctl`member remove ${formatId(old.ID)}`,
  run: async (deps) => {
    const { access, onProgress } = deps;
    // Check the quorum again, because the plan may be minutes old by now.
    const directory = await listMembers(access);
    const isAsked = ({ ID }: Member): boolean => joined !== undefined || ID !== old.ID;
    const asked = await surveyMembers(access, directory, votersOf(directory).filter(isAsked));
    const states = asked.filter(({ member }) => member.ID !== old.ID);
    await requireQuorum(await findService(deps, states));
    if (joined) await requireSoundCopy(deps, asked, old, joined);
    // Send the request to another voter, because the removed member may stop before it can answer.
    // Prefer the leader, which answers once it has applied the removal. Until then, the leader drops any further
    // membership change without an answer, so the addition that follows would time out.
    const leader = servingVoters(states).find(({ member, status }) => status.leader === member.ID);
    const { cluster } = (leader ?? otherVoter(states, old))?.client ?? (await access.client());
    const response = await settled(deps, cluster.memberRemove({ ID: old.ID }, access.freshBounds()), (list) =>
      list.members.some(({ ID }) => ID === old.ID) ? undefined : list,
    );
    onProgress({ kind: 'removed', id: old.ID, response });
  },
});
