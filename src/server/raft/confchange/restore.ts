import { EMPTY_CONFIG } from '../tracker/index.ts';
import type { ConfChangeSingle, ConfChangeType, ConfState } from '../types.ts';
import { type ChangeContext, enterJoint, type Membership, simpleChange } from './changer.ts';

/**
 * Restores the membership of a snapshot. It applies changes that result in that
 * membership, so that the same checks run. For a joint configuration, it first
 * adds the outgoing voters and then enters the joint configuration.
 * @throws {RaftError} `invalidConfChange` if the recorded membership is inconsistent
 */
export function restoreMembership(context: ChangeContext, state: ConfState): Membership {
  const incoming = [
    ...changes('ConfChangeRemoveNode', state.votersOutgoing),
    ...changes('ConfChangeAddNode', state.voters),
    ...changes('ConfChangeAddLearnerNode', state.learners),
    ...changes('ConfChangeAddLearnerNode', state.learnersNext),
  ];
  const isJoint = state.votersOutgoing.length > 0;
  const oneByOne = isJoint ? changes('ConfChangeAddNode', state.votersOutgoing) : incoming;
  let membership: Membership = { config: EMPTY_CONFIG, progress: new Map() };
  for (const change of oneByOne) {
    membership = simpleChange(membership, context, [change]);
  }
  return isJoint ? enterJoint(membership, context, incoming, state.autoLeave) : membership;
}

function changes(type: ConfChangeType, ids: readonly bigint[]): ConfChangeSingle[] {
  return ids.map((nodeId) => ({ type, nodeId }));
}
