/**
 * quorum/: pure functions that calculate the committed index and the result of
 * an election from a set of voters and their acknowledgements or votes. In a
 * joint quorum, two majorities must both agree.
 */
export { formatIds, sortedIds } from './ids.ts';
export type { AckedIndex, MajorityConfig, VoteResult } from './majority.ts';
export { allVoters, formatJoint, isJoint, type JointConfig, jointCommitted, jointVote } from './joint.ts';
