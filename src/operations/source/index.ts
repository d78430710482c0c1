/** source/: reads the keys of a cluster or a snapshot through one interface. It writes nothing. */
export { clusterKeys } from './cluster.ts';
export { type KeySource, keyOf, type ListRequest, type ScannedKey } from './key-source.ts';
export { snapshotKeys } from './snapshot.ts';
export { narrow, type Narrowing, type ScanSource } from './narrow.ts';
