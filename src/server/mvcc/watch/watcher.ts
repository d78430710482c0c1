import { latin1 } from '../../../base/index.ts';
import { type Event, type WatchCreateRequest, WatchCreateRequest_FilterType } from '../../../protocol/wire/index.ts';

/** Receives the events of its watchers. */
export interface Receiver {
  /** Whether another response can be queued. If not, the watchers pause until the receiver calls the hub's `wake`. */
  readonly isWritable: boolean;
  /** Larger responses should be split into fragments. */
  readonly maxResponseBytes: number;
  /** Receives the events of complete revisions, up to `revision`. */
  events(watcher: Watcher, events: Event[], revision: bigint): void;
  /** Called when a watcher is canceled, because the next revision that it needs was compacted. */
  compacted(watcher: Watcher, compactRevision: bigint): void;
  /** Called when some watchers may have become synced. */
  caughtUp(): void;
}

/** A watch on a key or on a range of keys. */
export class Watcher {
  readonly id: bigint;
  readonly receiver: Receiver;
  /** The watched key, or the first key of the range, as a latin1 string with one character per byte. */
  readonly key: string;
  readonly isRange: boolean;
  /** The exclusive end of the watched range; undefined if the range has no upper limit. */
  readonly end: string | undefined;
  readonly startRevision: bigint;
  readonly wantsPrevious: boolean;
  readonly wantsFragments: boolean;
  readonly wantsProgress: boolean;
  readonly #wantsPuts: boolean;
  readonly #wantsDeletes: boolean;
  /** The first revision whose events were not sent yet. */
  nextRevision: bigint;
  /** Whether no response was sent since the last progress notification. */
  isProgressDue: boolean;

  constructor(id: bigint, receiver: Receiver, request: WatchCreateRequest) {
    const { range_end: end } = request;
    this.id = id;
    this.receiver = receiver;
    this.key = latin1(request.key);
    this.isRange = end.length > 0;
    this.end = end.length === 1 && end[0] === 0 ? undefined : latin1(end);
    this.startRevision = request.start_revision;
    this.nextRevision = request.start_revision;
    this.wantsPrevious = request.prev_kv;
    this.wantsFragments = request.fragment;
    this.wantsProgress = request.progress_notify;
    this.isProgressDue = request.progress_notify;
    this.#wantsPuts = !request.filters.includes(WatchCreateRequest_FilterType.NOPUT);
    this.#wantsDeletes = !request.filters.includes(WatchCreateRequest_FilterType.NODELETE);
  }

  wants(isDelete: boolean): boolean {
    return isDelete ? this.#wantsDeletes : this.#wantsPuts;
  }

  /** Whether the range cannot contain any key. */
  get isEmpty(): boolean {
    return this.isRange && this.end !== undefined && this.key >= this.end;
  }
}
