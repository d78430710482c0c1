/**
 * defrag/: defragments running members so that at most one member is out of service, even if several hosts run the
 * command at once. `clusterQueue` and `endpointQueue` select the members and their order.
 */
export { requireLock } from './acquire.ts';
export { type DefragDependencies, type DefragEvent, requestBounds } from './dependencies.ts';
export { waitForHealthyCluster } from './gate.ts';
export { clusterQueue, endpointQueue } from './queue.ts';
export { type CheckRelease, type DefragOptions, type DefragRun, defragment, releaseChecker } from './run.ts';
export { findScope, localMembers, type Scope } from './scope.ts';
export { MemberFailure } from './target.ts';
export { type MinFree, noThresholds } from './thresholds.ts';
