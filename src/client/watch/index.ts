/**
 * watch/: watches that continue on a new stream after a lost connection. No event is skipped, repeated or reordered,
 * and the events of one revision stay together. Loaded when the first watch starts.
 */
export type { WatchOptions } from '../api.ts';
export { Watcher, type WatchSource, type WatchStream } from './watcher.ts';
