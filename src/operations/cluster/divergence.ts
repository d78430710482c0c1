/**
 * Decides whose data is right if the members' data differ. A CORRUPT alarm does not tell: the leader raises it for a
 * member whose hash differs from its own, so a damaged leader names a sound follower. Only a majority of hashes counts.
 */
import { etcdctl, groupBy } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import type { Member } from '../../protocol/wire/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { requestFailure } from './failures.ts';
import { memberName, votersOf } from './members.ts';
import { majorityOf } from './quorum.ts';
import { isAnswering, type MemberState } from './view.ts';

export const CORRUPT_TEXT = 'the cluster has a CORRUPT alarm: the data of its members differ';

export const corruptHint = (): string =>
  `hint: the alarm may name a sound member; to compare the members and get the next steps: ${etcdctl`doctor --hash`}`;

/** Whether the members that have the same data are enough to be trusted. Voters without a hash count against them. */
export const isSoundMajority = (all: readonly Member[], agreeing: readonly Member[]): boolean =>
  votersOf({ members: agreeing }).length >= majorityOf(votersOf({ members: all }).length);

/**
 * Compares the voters during a CORRUPT alarm. The alarm stops writes and compactions, so their latest revisions must be
 * equal too. Each voter reads all its data.
 * @returns the majority that has the same data, or no members; and a line for each voter that gave no hash
 */
export async function findSoundVoters(
  access: ClusterAccess,
  states: readonly MemberState[],
): Promise<{ readonly sound: readonly Member[]; readonly missing: readonly string[] }> {
  const missing: string[] = [];
  const hashOf = async (state: MemberState) => {
    const { member } = state;
    const answer = isAnswering(state)
      ? await state.client.maintenance.hashKV({ revision: 0n }, access.freshBounds()).catch(requestFailure)
      : state.error;
    if (!(answer instanceof ClientError))
      return [{ member, data: [answer.header?.revision, answer.compact_revision, answer.hash].join() }];
    missing.push(`${memberName(member)} gave no hash: ${answer.summary()}`);
    return [];
  };
  const hashes = (await Promise.all(states.filter(({ member }) => !member.isLearner).map(hashOf))).flat();
  const groups = [...groupBy(hashes, ({ data }) => data).values()].map((group) => group.map(({ member }) => member));
  const all = states.map(({ member }) => member);
  return { sound: groups.find((group) => isSoundMajority(all, group)) ?? [], missing };
}
