/** usage/: measures which keys take up the space in a running cluster or a database file. */
export type { Usage, UsageRow } from './counter.ts';
export { type FileSpace, readFileSpace } from './file-space.ts';
export { byPrefix, type Grouping } from './grouping.ts';
export type { Rank } from './largest.ts';
export {
  findLargestKeys,
  findSharedLevels,
  type GroupRow,
  measureHistory,
  measureUsage,
  rankKeys,
  sumUsage,
  usageInKeyOrder,
  type UsageOptions,
} from './measure.ts';
export { largestFirst } from './counter.ts';
