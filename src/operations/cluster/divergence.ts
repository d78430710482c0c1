/**
 * Decides whose data is right if the members' data differ. A CORRUPT alarm does not tell: the leader raises it for a
 * member whose hash differs from its own, so a damaged leader names a sound follower. Only a majority of hashes counts.
 */
import { etcdctl, hint, type Message } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { OperationError } from '../../base/operation-error.ts';
import { ClientError } from '../../client/index.ts';
import { AlarmType, type Member } from '../../protocol/wire/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { requestFailure } from './failures.ts';
import { memberName, votersOf } from './members.ts';
import { majorityOf, servingVoters } from './quorum.ts';
import { isAnswering, type MemberState } from './view.ts';

export const CORRUPT_TEXT = 'the cluster has a CORRUPT alarm: the data of its members differ';

export const corruptHint = (): Message =>
  hint`the alarm may name a sound member; to compare the members and get the next steps: ${etcdctl`doctor --hash`}`;

/** Whether the members that have the same data are enough to be trusted. Voters without a hash count against them. */
export const isSoundMajority = (all: readonly Member[], agreeing: readonly Member[]): boolean =>
  votersOf({ members: agreeing }).length >= majorityOf(votersOf({ members: all }).length);

/** A CORRUPT alarm stops writes and compactions, so the latest revisions of sound members are equal too. */
async function hashOf(access: ClusterAccess, state: MemberState): Promise<string | ClientError> {
  if (!isAnswering(state)) return state.error;
  const answer = await state.client.maintenance.hashKV({ revision: 0n }, access.freshBounds()).catch(requestFailure);
  return answer instanceof ClientError
    ? answer
    : [answer.header?.revision, answer.compact_revision, answer.hash].join();
}

/**
 * During a CORRUPT alarm, refuses to let a new member copy a leader whose data is in doubt, and to remove a sound
 * member while another member may be damaged. Each voter then reads all its data. @throws OperationError `corrupt`
 */
export async function requireSoundData(access: ClusterAccess, states: readonly MemberState[], removed?: bigint) {
  const [first] = servingVoters(states);
  const listed = await first?.client.maintenance.alarm({}, access.freshBounds());
  if (!listed?.alarms.some(({ alarm }) => alarm === AlarmType.CORRUPT)) return;
  const asked = states.filter(({ member }) => !member.isLearner);
  const voters = asked.map(({ member }) => member);
  const hashes = await Promise.all(asked.map((state) => hashOf(access, state)));
  const groups = hashes.map((hash) => voters.filter((_, at) => typeof hash === 'string' && hashes[at] === hash));
  const sound = groups.find((group) => isSoundMajority(voters, group));
  const missing = voters.flatMap((member, at) =>
    hashes[at] instanceof ClientError ? `${memberName(member)} gave no hash: ${hashes[at].summary()}` : [],
  );
  const refusal = (why: string, hint = corruptHint()) =>
    new OperationError('corrupt', CORRUPT_TEXT, { details: [why, ...missing, hint] });
  if (!sound)
    throw refusal('no majority of the voting members has the same hash, so it is unknown whose data is right');
  const doubtful = voters.flatMap((member) => (sound.includes(member) ? [] : memberName(member))).join(', ');
  const old = sound.find(({ ID }) => ID === removed);
  if (old && doubtful)
    throw refusal(`${memberName(old)} has the data of the majority, and is needed; in doubt: ${doubtful}`);
  if (sound.some(({ ID }) => ID === first?.status.leader)) return;
  throw refusal(
    `a new member would copy the leader, which is not known to have the data of the majority; in doubt: ${doubtful}`,
    hint`first move the leadership to a sound member: ${etcdctl`move-leader ${formatId(sound[0]?.ID ?? 0n)}`}`,
  );
}
