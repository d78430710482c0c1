import { latin1 } from '../../../base/index.ts';
import type { Event } from '../../../protocol/wire/index.ts';
import type { ReadView } from '../read-view.ts';
import { EventSource } from './event-source.ts';
import type { Receiver, Watcher } from './watcher.ts';
import { WatcherGroup } from './watcher-group.ts';

/** Maximum number of watchers that read the history together. */
const MAX_WATCHERS = 512;
/** After this number of records, reading pauses at the end of the current revision, so that other work can run. */
const MAX_RECORDS = 10_000;
/** Maximum number of revisions in one response. */
const MAX_REVISIONS = 1000;

/** The next events for a watcher. */
interface Batch {
  /** The id of the first record that the watcher needs. */
  readonly fromId: number;
  readonly events: Event[];
  bytes: number;
  revisions: number;
  lastRevision: bigint;
  /** The first revision whose events were left out because the response was full. */
  moreRevision: bigint | undefined;
}

/**
 * Sends the next part of the history to some of the unsynced watchers, at most one response each. Watchers that have
 * caught up are moved to `synced`. Returns true if work remains for another call.
 */
export function catchUp(view: ReadView, unsynced: Set<Watcher>, synced: WatcherGroup): boolean {
  const chosen = choose(view, unsynced, synced);
  const batches = new Map<Watcher, Batch>();
  const group = new WatcherGroup();
  let fromId = Number.POSITIVE_INFINITY;
  for (const watcher of chosen) {
    const batch = newBatch(view.space.log.idAfter(watcher.nextRevision - 1n));
    fromId = Math.min(fromId, batch.fromId);
    batches.set(watcher, batch);
    group.add(watcher);
  }
  const nextRevision = read(view, fromId, group, batches);
  const receivers = new Set<Receiver>();
  for (const [watcher, batch] of batches) {
    receivers.add(watcher.receiver);
    // Sending to another watcher may have closed this watcher's stream.
    if (!unsynced.has(watcher)) continue;
    deliver(watcher, batch, nextRevision);
    if (!unsynced.delete(watcher)) continue;
    if (watcher.nextRevision > view.revision) synced.add(watcher);
    // This watcher still lags behind. Add it at the end of the set, so that the other lagging watchers are served
    // first.
    else unsynced.add(watcher);
  }
  for (const receiver of receivers) receiver.caughtUp();
  for (const watcher of unsynced) if (watcher.receiver.isWritable) return true;
  return false;
}

function choose(view: ReadView, unsynced: Set<Watcher>, synced: WatcherGroup): Watcher[] {
  const chosen: Watcher[] = [];
  for (const watcher of unsynced) {
    if (chosen.length === MAX_WATCHERS) break;
    if (!watcher.receiver.isWritable) continue;
    if (watcher.nextRevision < view.compactRevision) {
      unsynced.delete(watcher);
      watcher.receiver.compacted(watcher, view.compactRevision);
    } else if (watcher.nextRevision > view.revision) {
      // The watcher waits for a revision that the store has not reached yet, which can happen after a restore from a
      // snapshot. It has no history to read, so it counts as synced.
      unsynced.delete(watcher);
      synced.add(watcher);
    } else {
      chosen.push(watcher);
    }
  }
  return chosen;
}

/** Returns the first revision that was not read. */
function read(view: ReadView, fromId: number, group: WatcherGroup, batches: Map<Watcher, Batch>): bigint {
  const { space, compactRevision } = view;
  let nextRevision = view.revision + 1n;
  let records = 0;
  let last = 0n;
  space.log.walk(fromId, (segment, slot) => {
    const source = new EventSource(space, compactRevision, segment, slot);
    const { revision } = source;
    if (records >= MAX_RECORDS && revision > last) {
      nextRevision = revision;
      return false;
    }
    records++;
    last = revision;
    group.visit(latin1(source.key), (watcher) => {
      const batch = batches.get(watcher);
      if (batch && watcher.wants(source.isDelete)) addEvent(batch, source, watcher);
    });
    return true;
  });
  return nextRevision;
}

function newBatch(fromId: number): Batch {
  return { fromId, events: [], bytes: 0, revisions: 0, lastRevision: 0n, moreRevision: undefined };
}

function addEvent(batch: Batch, source: EventSource, watcher: Watcher): void {
  if (source.id < batch.fromId || batch.moreRevision !== undefined) return;
  if (source.revision > batch.lastRevision) {
    if (batch.revisions === MAX_REVISIONS || batch.bytes >= watcher.receiver.maxResponseBytes) {
      batch.moreRevision = source.revision;
      return;
    }
    batch.revisions++;
    batch.lastRevision = source.revision;
  }
  batch.bytes += source.size;
  batch.events.push(source.event(watcher.wantsPrevious));
}

function deliver(watcher: Watcher, batch: Batch, unread: bigint): void {
  const next = batch.moreRevision ?? unread;
  if (next > watcher.nextRevision) watcher.nextRevision = next;
  if (batch.events.length > 0) watcher.receiver.events(watcher, batch.events, next - 1n);
}
