/** write-counts/: counts who writes how much, from the history of a cluster or a snapshot. It writes nothing itself. */
export { WriteCounter, type WriteGroup, type WriteGrouping, type WriteRanking } from './counter.ts';
export { describeWrite, type Write } from './write.ts';
export type { CountedWrites, CountOptions } from './count.ts';
export { countNewWrites, countPastWrites } from './from-cluster.ts';
export { countSnapshotWrites } from './from-snapshot.ts';
