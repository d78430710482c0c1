/** usage/: what takes the space, in a running cluster or a database file. */
export { UsageCounter } from './counter.ts';
export { countDatabase } from './database.ts';
export { grouperOf, type Grouping } from './grouping.ts';
export type { Rank } from './largest.ts';
export { findLargestKeys, measureHistory, measureUsage, type UsageOptions } from './measure.ts';
export type { Usage, UsageRow } from './usage.ts';
