import { type Clock, latin1 } from '../../../base/index.ts';
import type { Event } from '../../../protocol/wire/index.ts';
import type { ReadView } from '../read-view.ts';
import { catchUp } from './catch-up.ts';
import { EventSource } from './event-source.ts';
import type { Watcher } from './watcher.ts';
import { WatcherGroup } from './watcher-group.ts';

/**
 * Manages all watchers. A synced watcher has received everything up to the current revision, and gets new changes
 * immediately. A watcher is unsynced if it starts at a past revision or its receiver's queue is full. It then reads
 * from the history until it has caught up, so it misses no events.
 */
export class WatchHub {
  readonly #view: ReadView;
  readonly #clock: Clock;
  readonly #synced = new WatcherGroup();
  readonly #unsynced = new Set<Watcher>();
  #cancelTimer: (() => void) | undefined;

  constructor(view: ReadView, clock: Clock) {
    this.#view = view;
    this.#clock = clock;
  }

  get currentRevision(): bigint {
    return this.#view.revision;
  }

  /** The number of all watchers, and of those that are unsynced. */
  get counts(): { readonly all: number; readonly behind: number } {
    return { all: this.#synced.size + this.#unsynced.size, behind: this.#unsynced.size };
  }

  add(watcher: Watcher): void {
    const { revision } = this.#view;
    if (watcher.startRevision === 0n || watcher.startRevision > revision) {
      watcher.nextRevision = watcher.startRevision > revision ? watcher.startRevision : revision + 1n;
      this.#synced.add(watcher);
    } else {
      this.#unsynced.add(watcher);
      this.wake();
    }
  }

  delete(watcher: Watcher): void {
    this.#synced.delete(watcher);
    this.#unsynced.delete(watcher);
  }

  isSynced(watcher: Watcher): boolean {
    return this.#synced.has(watcher);
  }

  /** Sends the changes of the current revision, which begin with the record `firstId`, to the synced watchers. */
  notify(firstId: number): void {
    if (this.#synced.size === 0) return;
    const { space, compactRevision, revision } = this.#view;
    const batches = new Map<Watcher, Event[]>();
    space.log.walk(firstId, (segment, slot) => {
      const source = new EventSource(space, compactRevision, segment, slot);
      this.#synced.visit(latin1(source.key), (watcher) => {
        if (watcher.nextRevision <= revision) addEvent(batches, watcher, source);
      });
      return true;
    });
    for (const [watcher, events] of batches) this.#deliver(watcher, events, revision);
  }

  /** Continues to serve the unsynced watchers. Call it when a receiver may have room again. */
  wake(): void {
    if (this.#cancelTimer !== undefined || this.#unsynced.size === 0) return;
    // Read the history in a timer instead of at once, so that watchers that are created together share one pass over
    // the history.
    this.#cancelTimer = this.#clock.after(0, () => {
      this.#cancelTimer = undefined;
      if (catchUp(this.#view, this.#unsynced, this.#synced)) this.wake();
    });
  }

  /**
   * Called after a snapshot has replaced the history. Every watcher continues after the last revision that it has
   * received.
   */
  restored(previousRevision: bigint): void {
    for (const watcher of this.#synced) {
      this.#synced.delete(watcher);
      if (watcher.nextRevision <= previousRevision) watcher.nextRevision = previousRevision + 1n;
      this.#unsynced.add(watcher);
    }
    this.wake();
  }

  stop(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  #deliver(watcher: Watcher, events: Event[], revision: bigint): void {
    // Sending to another watcher may have closed this watcher's stream.
    if (!this.#synced.has(watcher)) return;
    if (watcher.receiver.isWritable) {
      watcher.nextRevision = revision + 1n;
      watcher.receiver.events(watcher, events, revision);
      return;
    }
    watcher.nextRevision = revision;
    this.#synced.delete(watcher);
    this.#unsynced.add(watcher);
  }
}

function addEvent(batches: Map<Watcher, Event[]>, watcher: Watcher, source: EventSource): void {
  if (!watcher.wants(source.isDelete)) return;
  const events = batches.get(watcher);
  const event = source.event(watcher.wantsPrevious);
  if (events === undefined) batches.set(watcher, [event]);
  else events.push(event);
}
