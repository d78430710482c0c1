/** growth/: finds out why a database grows, for `doctor` and `alarm resolve`. It changes nothing. */
export { compactionFix, writerFix, writerText } from './advice.ts';
export { explainGrowth, type Growth } from './cause.ts';
export { isCompactedRegularly, uptimeHours } from './compaction.ts';
export { countKeys, MAX_LISTED_KEYS } from './key-count.ts';
