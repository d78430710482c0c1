/** writes/: counts who writes how much, from the history of a cluster or a snapshot. It writes nothing itself. */
export { WriteCounter, type WriteGroup, type WriteGrouping, writeGroupings, type WriteRanking } from './counter.ts';
export { describeWrite, type Write } from './write.ts';
