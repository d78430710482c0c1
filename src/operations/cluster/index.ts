/**
 * cluster/: the view of a cluster that all operations share. An answer counts for a member only if it has that member's
 * ID and the cluster's. A member that could not be asked stays in the view, with the reason.
 */
export { pickCurrentMember, type SourceMember } from './current-member.ts';
export { isDenied, lacksQuorum, requestFailure } from './failures.ts';
export { listMembers, type MemberDirectory, memberName } from './members.ts';
export { sleep } from './sleep.ts';
export {
  type AnsweringMember,
  askMember,
  type ClusterView,
  isAnswering,
  type MemberState,
  surveyMembers,
  type UnaskedMember,
  viewCluster,
} from './view.ts';
