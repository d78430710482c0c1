import { fail } from '../errors.ts';
import type { Inflights } from './inflights.ts';

/**
 * - `probe`: the follower's last matching index is unknown. The leader sends one append per heartbeat interval.
 * - `replicate`: the leader sends appends without waiting for acknowledgements and advances `next` optimistically.
 * - `snapshot`: the log no longer contains the entries that the follower needs. No appends until it has the snapshot.
 */
export type ProgressState = 'probe' | 'replicate' | 'snapshot';

const STATE_TEXT: Readonly<Record<ProgressState, string>> = {
  probe: 'StateProbe',
  replicate: 'StateReplicate',
  snapshot: 'StateSnapshot',
};

export interface ProgressFields {
  readonly match: bigint;
  readonly next: bigint;
  readonly inflights: Inflights;
  readonly isLearner: boolean;
  readonly recentActive: boolean;
}

/** The replication progress of one follower, with its flow control. Always `match < next`. */
export class Progress {
  /** The last index up to which the follower's log is known to match the leader's. */
  match: bigint;
  /**
   * The index of the next entry to send. The entries between `match` and `next` have been sent but not acknowledged.
   */
  next: bigint;
  /** The highest commit index sent to the follower. It is lowered when a message was probably lost. */
  sentCommit = 0n;
  state: ProgressState = 'probe';
  /** In state `snapshot`: the index of the snapshot that was sent. */
  pendingSnapshot = 0n;
  /** Whether the follower has responded since the last quorum check. Always true for the leader itself. */
  recentActive: boolean;
  /** If set, no appends are sent until an acknowledgement or a heartbeat response arrives. */
  appendPaused = false;
  readonly inflights: Inflights;
  isLearner: boolean;

  constructor(fields: ProgressFields) {
    this.match = fields.match;
    this.next = fields.next;
    this.inflights = fields.inflights;
    this.isLearner = fields.isLearner;
    this.recentActive = fields.recentActive;
  }

  /** Returns a copy. It shares the `inflights` object unless another one is passed. */
  copy(inflights: Inflights = this.inflights): Progress {
    const { match, next, isLearner, recentActive } = this;
    const copy = new Progress({ match, next, inflights, isLearner, recentActive });
    copy.sentCommit = this.sentCommit;
    copy.state = this.state;
    copy.pendingSnapshot = this.pendingSnapshot;
    copy.appendPaused = this.appendPaused;
    return copy;
  }

  isPaused(): boolean {
    return this.state === 'snapshot' || this.appendPaused;
  }

  becomeProbe(): void {
    // If a snapshot was just sent, continue with the entry after the snapshot, even if the follower has not
    // acknowledged the snapshot yet.
    const afterSnapshot = this.state === 'snapshot' ? this.pendingSnapshot + 1n : 0n;
    this.#enter('probe');
    this.next = max(this.match + 1n, afterSnapshot);
    this.#capSentCommit();
  }

  becomeReplicate(): void {
    this.#enter('replicate');
    this.next = this.match + 1n;
  }

  becomeSnapshot(snapshotIndex: bigint): void {
    this.#enter('snapshot');
    this.pendingSnapshot = snapshotIndex;
    this.next = snapshotIndex + 1n;
    this.sentCommit = snapshotIndex;
  }

  /** Records that an append with `count` entries and `bytes` payload bytes was sent. */
  sentEntries(count: number, bytes: number): void {
    if (this.state === 'snapshot') {
      fail('sent an append to a follower that waits for a snapshot');
    }
    if (this.state === 'probe') {
      // Sending entries to a follower that is being probed pauses further appends until it responds. An empty append
      // only updates the commit index, so it causes no pause.
      this.appendPaused ||= count > 0;
      return;
    }
    if (count > 0) {
      this.next += BigInt(count);
      this.inflights.add(this.next - 1n, bytes);
    }
    // If the limit of unacknowledged appends is reached, send nothing until the follower responds to an append or a
    // heartbeat.
    this.appendPaused = this.inflights.isFull();
  }

  /** Whether sending the commit index `commit` now would tell the follower more than the messages already in flight. */
  canBumpCommit(commit: bigint): boolean {
    return commit > this.sentCommit && this.sentCommit < this.next - 1n;
  }

  /** Records an acknowledgement up to `index`. Returns false if that index was already acknowledged. */
  maybeUpdate(index: bigint): boolean {
    if (index <= this.match) {
      return false;
    }
    this.match = index;
    this.next = max(this.next, index + 1n);
    this.appendPaused = false;
    return true;
  }

  /**
   * Lowers `next` after the follower has rejected an append whose first entry was `rejected + 1`. `matchHint` is the
   * last index at which the logs may match. Returns false if the rejection is outdated.
   */
  maybeDecrease(rejected: bigint, matchHint: bigint): boolean {
    if (this.state === 'replicate') {
      if (rejected <= this.match) {
        return false;
      }
      this.next = this.match + 1n;
      this.#capSentCommit();
      return true;
    }
    // Only one probe is in flight at a time, so a rejection of another index is outdated.
    if (this.next - 1n !== rejected) {
      return false;
    }
    this.next = max(min(rejected, matchHint + 1n), this.match + 1n);
    this.#capSentCommit();
    this.appendPaused = false;
    return true;
  }

  #enter(state: ProgressState): void {
    this.appendPaused = false;
    this.pendingSnapshot = 0n;
    this.state = state;
    this.inflights.reset();
  }

  /** Lowers `sentCommit` below `next`: messages with higher commit indexes may have been lost. */
  #capSentCommit(): void {
    this.sentCommit = min(this.sentCommit, this.next - 1n);
  }
}

export type ProgressMap = ReadonlyMap<bigint, Progress>;

/** For example `StateReplicate match=5 next=9 paused inflight=3[full]`. */
export function formatProgress(pr: Progress): string {
  const words = [STATE_TEXT[pr.state], `match=${pr.match}`, `next=${pr.next}`];
  if (pr.isLearner) {
    words.push('learner');
  }
  if (pr.isPaused()) {
    words.push('paused');
  }
  if (pr.pendingSnapshot > 0n) {
    words.push(`pendingSnap=${pr.pendingSnapshot}`);
  }
  if (!pr.recentActive) {
    words.push('inactive');
  }
  if (pr.inflights.count > 0) {
    words.push(`inflight=${pr.inflights.count}${pr.inflights.isFull() ? '[full]' : ''}`);
  }
  return words.join(' ');
}

function min(a: bigint, b: bigint): bigint {
  return a < b ? a : b;
}

function max(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}
