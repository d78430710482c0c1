/**
 * tracker/: the membership, the replication progress of each member, the limits
 * for unacknowledged messages, and the votes of the current election. Does not
 * depend on messages or logs.
 */
export { EMPTY_CONFIG, formatConfig, toConfState, type TrackerConfig } from './config.ts';
export { Inflights } from './inflights.ts';
export { formatProgress, Progress, type ProgressMap, type ProgressState } from './progress.ts';
export { ProgressTracker } from './tracker.ts';
