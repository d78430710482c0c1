import type { ConfChangeType } from '../../raft/index.ts';
import { etcdErrors } from '../../../protocol/wire/etcd-error.ts';
import type { ChangeContext } from '../../../storage/schema/index.ts';
import type { Roster } from './roster.ts';

/** A membership change from the log. */
export interface MembershipChange {
  readonly type: ConfChangeType;
  readonly id: bigint;
  /** Undefined for a removal. */
  readonly context: ChangeContext | undefined;
}

/**
 * Checks whether a committed change may be applied. Every member must come to the same result, so it depends only on
 * the applied state, and `maxLearners` must be the same on all members.
 * @throws EtcdError
 */
export function checkChange(roster: Roster, { type, id, context }: MembershipChange, maxLearners: number): void {
  if (roster.isRemoved(id)) throw etcdErrors.memberNotFound();
  switch (type) {
    case 'ConfChangeAddNode':
    case 'ConfChangeAddLearnerNode':
      if (context?.isPromote) return checkPromotion(roster, id);
      return checkAddition(roster, id, context, type === 'ConfChangeAddLearnerNode' ? maxLearners : undefined);
    case 'ConfChangeRemoveNode':
      if (!roster.member(id)) throw etcdErrors.memberNotFound();
      return undefined;
    case 'ConfChangeUpdateNode':
      if (!roster.member(id)) throw etcdErrors.memberNotFound();
      return checkUrls(roster, id, context?.peerUrls ?? []);
  }
}

function checkPromotion(roster: Roster, id: bigint): void {
  const member = roster.member(id);
  if (!member) throw etcdErrors.memberNotFound();
  if (!member.isLearner) throw etcdErrors.memberNotLearner();
}

function checkAddition(
  roster: Roster,
  id: bigint,
  context: ChangeContext | undefined,
  maxLearners: number | undefined,
): void {
  if (roster.member(id)) throw etcdErrors.memberExists();
  checkUrls(roster, id, context?.peerUrls ?? []);
  if (maxLearners === undefined || !context?.isLearner) return;
  const learners = roster.members.filter(({ isLearner }) => isLearner).length;
  if (learners + 1 > maxLearners) throw etcdErrors.tooManyLearners();
}

/** Checks that no other member has one of these URLs. */
function checkUrls(roster: Roster, id: bigint, peerUrls: readonly string[]): void {
  for (const member of roster.members) {
    if (member.id !== id && member.peerUrls.some((url) => peerUrls.includes(url))) throw etcdErrors.peerUrlExists();
  }
}
