/**
 * confchange/: pure functions that apply membership changes. They validate the
 * old and the new membership and reject a change that could create two disjoint
 * majorities. Also encodes and decodes the changes in log entries (ConfChange and
 * ConfChangeV2 of raft.proto).
 */
export type { ChangeContext, Membership } from './changer.ts';
export { decodeConfChange, encodeConfChange } from './codec.ts';
export { applyChange, asksToLeaveJoint, asV2 } from './plan.ts';
export { restoreMembership } from './restore.ts';
