/** Detects the cases in which a watch through a proxy can silently miss events. */
import type { WatchUpdate } from '../api.ts';

/** When a watch is catching up, etcd sends at most this many revisions per response. */
const BATCH_REVISIONS = 1000;

/**
 * Whether an update came from a member that has not yet reached the given revision. A member without a quorum will
 * never reach it.
 */
export function isBehind({ header }: WatchUpdate, revision: bigint): boolean {
  // etcd's gRPC proxy makes up some headers, which have no cluster ID.
  if (!header?.cluster_id) return false;
  return header.revision < revision;
}

/**
 * Whether an update is a full batch of past events, with more events still to come. If so, the caller needs a new watch
 * for the remaining events. etcd's gRPC proxy would skip them, because after one batch it merges the watch with
 * up-to-date watches of the same range. A member sends the rest by itself, and a new watch would make it scan twice.
 */
export function isUnfinished(update: Pick<WatchUpdate, 'header' | 'events' | 'isFromMember'>): boolean {
  const { header, events, isFromMember } = update;
  if (isFromMember || events.length < BATCH_REVISIONS) return false;
  if ((events.at(-1)?.kv?.mod_revision ?? 0n) >= (header?.revision ?? 0n)) return false;
  const revisions = new Set<bigint | undefined>();
  for (const { kv } of events) revisions.add(kv?.mod_revision);
  return revisions.size >= BATCH_REVISIONS;
}
