/**
 * network/: the in-process network between members, with simulated faults: partitions, lost messages and delays. Faults
 * follow the cluster's clock and are reproducible with the same seed.
 */
export type { FaultRoute } from './faults.ts';
export { MemberNetwork } from './member-network.ts';
