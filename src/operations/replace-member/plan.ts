import { assert, printable, shellQuote } from '../../base/index.ts';
import { formatId } from '../../base/member-ids.ts';
import type { Member } from '../../wire/index.ts';
import {
  type AnsweringMember,
  type ClusterView,
  followsLeader,
  type MemberState,
  memberName,
  isAnswering,
  listMembers,
  promoteMember,
  surveyMembers,
  viewCluster,
  votersOf,
} from '../cluster/index.ts';
import { OperationError } from '../errors.ts';
import { requireAddable, requireKnownStates, requireQuorum, requireUnused, urlKey } from './checks.ts';
import type { ReplacementPlan, Step } from './steps.ts';

interface NewMember {
  /** Empty: the name of the old member, if that is down. */
  readonly name: string;
  readonly peerURLs: readonly string[];
  /** How long to wait until it has started and caught up. */
  readonly waitMs: number;
}

/**
 * Plans the replacement of a member. One that is down or cut off is removed first, because it counts for the quorum;
 * one that is in service last, when the new member can take over. A learner that an interrupted run has added is kept.
 * @throws OperationError `refused` or `name-needed`
 */
export function planReplacement({ states }: ClusterView, old: MemberState, wanted: NewMember): ReplacementPlan {
  requireKnownStates(states);
  requireQuorum(states);
  const isRunning = followsLeader(old);
  const staying = states.filter((state) => isRunning || state !== old);
  const added = staying.find(({ member }) => isSameLearner(member, wanted));
  const name = wanted.name || added?.member.name || (isRunning ? '' : old.member.name);
  if (name === '') {
    const why = `${memberName(old.member)} ${isRunning ? 'is running' : 'has none'}`;
    throw new OperationError('name-needed', `the new member needs a name of its own: ${why}, give --name`);
  }
  const others = staying.filter((state) => state !== added);
  requireUnused(
    name,
    wanted.peerURLs,
    others.map(({ member }) => member),
  );
  if (!isRunning && added === undefined) requireAddable(others);
  const joining = joinSteps({ ...wanted, name }, added?.member);
  const endpoints = servingVoters(states).map(({ endpoint }) => endpoint);
  if (added === old) return { endpoints, steps: joining };
  if (!isRunning) return { endpoints, steps: [removeStep(old.member), ...joining] };
  const transferee = otherVoter(states, old.member)?.member.name ?? name;
  const moving = old.status?.leader === old.member.ID ? [moveStep(old.member, transferee)] : [];
  return { endpoints, steps: [...joining, ...moving, removeStep(old.member)] };
}

const urlsKey = (urls: readonly string[]): string => urls.map(urlKey).toSorted().join();

const isSameLearner = ({ isLearner, name, peerURLs }: Member, wanted: NewMember): boolean =>
  isLearner && urlsKey(peerURLs) === urlsKey(wanted.peerURLs) && (name === '' || [name, ''].includes(wanted.name));

const servingVoters = (states: readonly MemberState[]): AnsweringMember[] =>
  states.filter(isAnswering).filter((state) => followsLeader(state) && !state.member.isLearner);

const otherVoter = (states: readonly MemberState[], old: Member): AnsweringMember | undefined =>
  servingVoters(states).find(({ member }) => member.ID !== old.ID);

function joinSteps({ name, peerURLs, waitMs }: NewMember, added: Member | undefined): Step[] {
  let id = added?.ID;
  const urls = peerURLs.join(',');
  const add: Step = {
    title: added
      ? `keep the learner ${printable(name)}, with ${urls}`
      : `add ${printable(name)} as a learner, with ${urls}`,
    command: () =>
      added
        ? 'etcdctl member list'
        : `etcdctl member add ${shellQuote(name)} --learner --peer-urls=${shellQuote(urls)}`,
    run: async ({ access, onProgress }) => {
      const { cluster } = await access.client();
      const response = added
        ? { ...(await cluster.memberList({ linearizable: true }, access.freshBounds())), member: added }
        : await cluster.memberAdd({ peerURLs: [...peerURLs], isLearner: true }, access.freshBounds());
      id = response.member?.ID;
      onProgress({ kind: 'added', response, name, urls });
    },
  };
  const promote: Step = {
    title: `wait until ${printable(name)} has started and caught up, then promote it`,
    command: () => `etcdctl member promote ${id === undefined ? shellQuote(name) : formatId(id)} --wait=10m`,
    run: async (deps) => {
      assert(id !== undefined, 'the response names the new member');
      const onProgress = (text: string): void => deps.onProgress({ kind: 'waiting', text });
      deps.onProgress({ kind: 'promoted', id, response: await promoteMember({ ...deps, onProgress }, id, waitMs) });
    },
  };
  return [add, promote];
}

/** The leader could be removed too, but the cluster would then serve nothing until it has elected another. */
const moveStep = (old: Member, transferee: string): Step => ({
  title: `move leadership from ${memberName(old)} to ${printable(transferee)}`,
  command: () => `etcdctl move-leader ${shellQuote(transferee)}`,
  run: async ({ access, onProgress }) => {
    const voters = servingVoters((await viewCluster(access)).states);
    const leader = voters.find(({ member, status }) => member.ID === old.ID && status.leader === old.ID);
    const to = voters.find(({ member }) => member.name === transferee)?.member.ID;
    if (leader === undefined || to === undefined) return;
    await leader.client.maintenance.moveLeader({ targetID: to }, access.freshBounds());
    onProgress({ kind: 'moved', from: old.ID, to });
  },
});

const removeStep = (old: Member): Step => ({
  title: `remove ${memberName(old)}`,
  command: () => `etcdctl member remove ${formatId(old.ID)}`,
  run: async ({ access, onProgress }) => {
    // The plan may be minutes old by now.
    const directory = await listMembers(access);
    const staying = await surveyMembers(
      access,
      directory,
      votersOf(directory).filter(({ ID }) => ID !== old.ID),
    );
    requireQuorum(staying);
    // The member itself may stop before it can answer.
    const { cluster } = otherVoter(staying, old)?.client ?? (await access.client());
    const response = await cluster.memberRemove({ ID: old.ID }, access.freshBounds());
    onProgress({ kind: 'removed', id: old.ID, response });
  },
});
