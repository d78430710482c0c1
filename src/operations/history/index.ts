/**
 * history/: the versions and deletions of a range of keys, from a cluster or a snapshot. It writes nothing to the
 * cluster. `PastReader` chooses how the past of a cluster is read.
 */
export type { HistoryOptions, KeyHistory } from './collector.ts';
export { type Containment, measureContainment } from './containment.ts';
export { decideSettingAside, decideStart, type RiskEvidence, whyNotCompared } from './decide-risk.ts';
export { awaitsRestore, hasFormed, hasStarted, standingOf } from './standing.ts';
export { extendHistory, readHistory } from './from-cluster.ts';
export { readSnapshotHistory } from './from-snapshot.ts';
export { watchRoute } from './watch-route.ts';
export { type CostlyWatch, type PastDependencies, PastReader, type PastResources } from './past-reader.ts';
export type { Question, Route } from './route.ts';
export { connectCurrent, type Store, storeOn } from './store.ts';
export { TemporarySnapshots } from './temporary-snapshots.ts';
export { clusterVersions, type ReadVersions, snapshotVersions, type Versions } from './versions.ts';
