/**
 * log/: a node's raft log. Combines the persisted entries of the storage with
 * the entries that are still in memory, and tracks which entries are committed,
 * being written and being applied. Does not depend on elections or messages.
 */
export { acceptCommitted, appliedTo, hasNextCommitted, nextCommitted } from './committed.ts';
export { encodedBytes, payloadBytes } from './entry-size.ts';
export { MemoryStorage } from './memory-storage.ts';
export { RaftLog } from './raft-log.ts';
export type { Storage } from './storage.ts';
