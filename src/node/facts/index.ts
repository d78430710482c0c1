/** node/facts/: the data that the readers of a node give to `doctor`. Importing this folder loads no reader. */
export { type Difference, differenceText } from './differences.ts';
export type * from './local-node.ts';
export type * from './records.ts';
export { dialingPair, fileOf, initialCluster, isOn, listOf, pairOf, tlsHosts, valueOf } from './settings.ts';
