/**
 * cluster/: the view of a cluster that all operations share. An answer is attributed to a member only if it carries
 * that member's ID and the cluster's ID. A member that could not be queried stays in the view, with the reason.
 */
export { areFromSeveral, sampleStatus } from './balanced.ts';
export { callCount, showsDefragmentation } from './call-counts.ts';
export { compactLatest, compactTo, latestRevision } from './compact.ts';
export { connectTo, connectToAny } from './connections.ts';
export { pickCurrentMember, type SourceMember } from './current-member.ts';
export { proveCurrent, reachesGrpcProxy, reachesSeveralMembers } from './current-connection.ts';
export { readDebugVars } from './debug-vars.ts';
export { CORRUPT_TEXT, corruptHint, isSoundMajority, requireSoundData } from './divergence.ts';
export { hasNoLeader, isDenied, isFromLearner, isTransient, lacksQuorum, requestFailure } from './failures.ts';
export { ignoreDenial } from './failures.ts';
export { createInspector, type FileCertificate, type Inspector, metricValue } from './inspector.ts';
export { versionWithoutLearners } from './learners.ts';
export { isLockAlarm, LOCK_ALARM_NAME, newLockAlarmId } from './lock-alarms.ts';
export { findMetrics, type FoundMetrics, type MetricsDependencies, type MissingMetrics } from './member-metrics.ts';
export { isBehindProxy, isProxy, listMembers, type MemberDirectory, memberName, votersOf } from './members.ts';
export { moveLeaderAwayFrom, moveLeaderTo } from './move-leader.ts';
export { probeNamespace, requireSnapshotNames } from './namespace.ts';
export { observePeers, peersIn, type Witness } from './peers.ts';
export { readStatuses, surveyingOnce, takesReadingTxns } from './quotas.ts';
export { readLinearizable } from './probe.ts';
export { limitToWait, promoteMember } from './promote.ts';
export { findRemoteMembers, majorityOf, provesQuorum, servingVoters, successorsOf } from './quorum.ts';
export { withResends } from './resend.ts';
export {
  type ClusterIdentity,
  identifyCluster,
  mayBeOneCluster,
  shareAddress,
  compareKeyNames,
} from './same-cluster.ts';
export {
  addToGroups,
  type ClusterGroup,
  clusterIdOf,
  describeGroup,
  type EndpointView,
  groupByCluster,
  viewEndpoint,
} from './separate-clusters.ts';
export {
  type MemberStatus,
  memberStatus,
  quotaOf,
  readAlarms,
  readStatus,
  withAlarms,
  withMetrics,
  withSizes,
} from './status.ts';
export { corruptIds, formerMemberFix } from './status-alarms.ts';
export {
  type AnsweringMember,
  type ClusterView,
  followsLeader,
  isAnswering,
  type MemberState,
  problemText,
  sharedUrls,
  surveyMembers,
  type UnaskedMember,
  unlistedEndpoints,
  viewCluster,
} from './view.ts';
