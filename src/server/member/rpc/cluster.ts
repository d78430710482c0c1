import { messageOf, NO_BYTES, TextError } from '../../../base/index.ts';
import { parsePeerUrls } from '../../../base/etcd/peer-urls.ts';
import type { ConfChangeType } from '../../raft/index.ts';
import { EtcdError, etcdErrors } from '../../../protocol/wire/etcd-error.ts';
import type { Member as MemberInfo } from '../../../protocol/wire/index.ts';
import type { Caller, MemberApi } from '../api.ts';
import { memberId } from '../../../base/etcd/member-ids.ts';
import { toInfo } from '../membership/record.ts';
import { checkMayAdd, checkMayPromote, checkMayRemove, type Situation } from '../membership/strict.ts';
import { tokenForLeader } from './auth.ts';
import type { RpcContext } from './context.ts';
import { askLeader } from './leader-call.ts';
import { encodeMemberRecord, encodePromotion, type MemberRecord } from '../../../storage/schema/index.ts';

/** A learner can be promoted when its match index is at least this percentage of the leader's. */
const READY_PERCENT = 90n;
const RETRY_MS = 50;

/** @param whenRemoved resolves when this member learns of its own removal */
export function clusterApi(context: RpcContext, whenRemoved: Promise<void>): MemberApi['cluster'] {
  const { core } = context;
  const answer = (members: readonly MemberRecord[]): { header: ReturnType<typeof header>; members: MemberInfo[] } => ({
    header: header(context),
    members: members.map(toInfo),
  });
  return {
    async list(request, caller) {
      context.refuseLearner();
      if (request.linearizable) await core.reads.catchUp(caller.signal);
      await context.checkNamed(caller);
      return answer(context.state.roster.members);
    },

    async add(request, caller) {
      context.refuseLearner();
      const peerUrls = peerUrlsOf(request.peerURLs);
      await context.checkAdmin(caller);
      const { isLearner } = request;
      if (core.limits.strictReconfigCheck) checkMayAdd(situation(context), isLearner);
      const id = newMemberId(context, peerUrls);
      const member: MemberRecord = { id, name: '', peerUrls, clientUrls: [], isLearner };
      const type = isLearner ? 'ConfChangeAddLearnerNode' : 'ConfChangeAddNode';
      const members = await configure(context, type, id, encodeMemberRecord(member), caller);
      return { ...answer(members), member: toInfo(member) };
    },

    async remove({ ID }, caller) {
      context.refuseLearner();
      await context.checkAdmin(caller);
      if (core.limits.strictReconfigCheck) {
        const isLearner = context.state.roster.member(ID)?.isLearner ?? false;
        checkMayRemove(situation(context), { id: ID, isLearner });
      }
      const applied = configure(context, 'ConfChangeRemoveNode', ID, NO_BYTES, caller);
      if (ID !== context.state.memberId) return answer(await applied);
      // The leader stops sending to a removed follower, which may then never apply its own removal. A peer tells it instead.
      const told = whenRemoved.then(() => context.state.roster.members.filter(({ id }) => id !== ID));
      return answer(await Promise.race([applied, told]));
    },

    async update({ ID, peerURLs }, caller) {
      context.refuseLearner();
      await context.checkAdmin(caller);
      const member: MemberRecord = { id: ID, name: '', peerUrls: peerURLs, clientUrls: [], isLearner: false };
      return answer(await configure(context, 'ConfChangeUpdateNode', ID, encodeMemberRecord(member), caller));
    },

    async promote({ ID }, caller) {
      context.refuseLearner();
      await context.checkAdmin(caller);
      if (core.leadership.isSelf) return answer(await promoteHere(context, ID, caller));
      const token = await tokenForLeader(context, caller);
      const members = await askLeader(
        core,
        {
          retryMs: RETRY_MS,
          signal: caller.signal,
          isFinal: (error) => error instanceof EtcdError && !isNotLeader(error),
        },
        (leader) => leader.promote(ID, token),
      );
      return { header: header(context), members: [...members] };
    },
  };
}

/** Responses about the membership have no revision, as in etcd. */
const header = ({ state }: RpcContext): ReturnType<RpcContext['state']['header']> => state.header(0n);

const isNotLeader = ({ message }: EtcdError): boolean => message === etcdErrors.notLeader().message;

/**
 * As in etcd, the id depends on the time in seconds, so that it differs from the id of a removed member with the same
 * URLs. If such a member was added within the same second, the following seconds are tried.
 */
function newMemberId({ core, state }: RpcContext, peerUrls: readonly string[]): bigint {
  for (let seconds = Math.trunc(core.clock.wallMs() / 1000); ; seconds++) {
    const id = memberId(peerUrls, '', seconds);
    if (!state.roster.isRemoved(id)) return id;
  }
}

function peerUrlsOf(texts: readonly string[]): string[] {
  try {
    return parsePeerUrls(texts).map(({ text }) => text);
  } catch (error) {
    if (error instanceof TextError) throw etcdErrors.badMemberUrls();
    throw error;
  }
}

function situation({ core, state }: RpcContext): Situation {
  return {
    self: state.memberId,
    voters: state.roster.voters,
    activeSince: (id) => core.link.activeSince(id),
    nowMs: core.clock.nowMs(),
  };
}

/**
 * Promotes a learner. Works only on the leader, because only the leader knows the learner's progress.
 * @throws EtcdError
 */
export async function promoteHere(context: RpcContext, id: bigint, caller: Caller): Promise<readonly MemberRecord[]> {
  const { metrics } = context.core;
  try {
    const members = await promote(context, id, caller);
    metrics.add('etcd_server_learner_promote_successes');
    return members;
  } catch (error) {
    metrics.add('etcd_server_learner_promote_failures', 1, messageOf(error));
    throw error;
  }
}

async function promote(context: RpcContext, id: bigint, caller: Caller): Promise<readonly MemberRecord[]> {
  const { core } = context;
  await core.untilCommittedIsApplied();
  const { progress } = core.driver.node.status();
  if (progress.size === 0) throw etcdErrors.notLeader();
  const learner = progress.get(id);
  if (!learner) throw etcdErrors.memberNotFound();
  const leaderMatch = progress.get(context.state.memberId)?.match ?? 0n;
  if (learner.match * 100n < leaderMatch * READY_PERCENT) throw etcdErrors.learnerNotReady();
  if (core.limits.strictReconfigCheck) checkMayPromote({ voters: context.state.roster.voters });
  return configure(context, 'ConfChangeAddNode', id, encodePromotion(id), caller);
}

/** Proposes a membership change. Resolves with the members after it was applied. */
async function configure(
  { core }: RpcContext,
  type: ConfChangeType,
  nodeId: bigint,
  context: Uint8Array,
  { signal }: Caller,
): Promise<readonly MemberRecord[]> {
  const id = core.ids.next();
  const { response, error } = await core.proposer.submit(id, { id, type, nodeId, context }, signal);
  if (error) throw error;
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- this is how changes of the membership are answered
  return response as readonly MemberRecord[];
}
