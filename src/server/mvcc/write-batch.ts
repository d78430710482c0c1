import type { Journal } from '../backend/index.ts';
import { type KeySpace, LATEST } from './key-space.ts';
import { encodeRevisionKey } from '../../storage/schema/index.ts';
import type { ReadView } from './read-view.ts';
import type { LeaseBook } from './types.ts';

const NO_LEASE = 0n;

/**
 * Makes the changes of one revision. Reads within the batch already see the new revision number. The store's own
 * revision advances only after the batch is complete.
 */
export class WriteBatch implements ReadView {
  readonly space: KeySpace;
  readonly compactRevision: bigint;
  readonly #journal: Journal;
  readonly #leases: LeaseBook;
  /** The revision before the batch. */
  readonly #before: bigint;
  /** The revision that the batch's changes get. */
  readonly #main: bigint;
  /** The number of requested operations, for the metrics. */
  readonly asked = { ranges: 0, puts: 0, deletes: 0, putBytes: 0 };
  #changes = 0;
  #firstId = 0;

  constructor(view: ReadView, journal: Journal, leases: LeaseBook) {
    this.space = view.space;
    this.compactRevision = view.compactRevision;
    this.#before = view.revision;
    this.#main = view.revision + 1n;
    this.#journal = journal;
    this.#leases = leases;
  }

  /** The revision after the batch: a new one if anything has changed. */
  get revision(): bigint {
    return this.#changes === 0 ? this.#before : this.#main;
  }

  get isEmpty(): boolean {
    return this.#changes === 0;
  }

  /** The id of the batch's first record. */
  get firstId(): number {
    return this.#firstId;
  }

  put(key: Uint8Array, value: Uint8Array, lease: bigint): void {
    this.asked.puts += 1;
    this.asked.putBytes += key.length + value.length;
    const { id, previousLease: oldLease } = this.space.put(key, value, lease, this.#main, this.#changes);
    this.#record(id, false);
    if (oldLease === lease) return;
    this.#detach(oldLease, key);
    if (lease !== NO_LEASE) this.#leases.attach(lease, key);
  }

  /** Deletes all existing keys in a range; returns their number. */
  deleteRange(key: Uint8Array, rangeEnd: Uint8Array): number {
    this.asked.deletes += 1;
    const toDelete: { readonly key: Uint8Array; readonly lease: bigint }[] = [];
    const { reader } = this.space;
    this.space.visit(key, rangeEnd, LATEST, (segment, slot) => {
      this.space.readRecord(segment, slot);
      toDelete.push({ key: reader.key, lease: reader.lease });
      return true;
    });
    for (const { key: deleted, lease } of toDelete) {
      this.#record(this.space.tombstone(deleted, this.#main, this.#changes), true);
      this.#detach(lease, deleted);
    }
    return toDelete.length;
  }

  #record(id: number, isTombstone: boolean): void {
    if (this.#changes === 0) this.#firstId = id;
    const segment = this.space.log.segmentOf(id);
    const slot = segment?.slotOf(id) ?? 0;
    if (segment) {
      this.#journal.put('key', encodeRevisionKey(this.#main, this.#changes, isTombstone), segment.message(slot));
    }
    this.#changes++;
  }

  /** When a lease is revoked, it is removed before its keys are deleted, so it may no longer exist here. */
  #detach(lease: bigint, key: Uint8Array): void {
    if (lease !== NO_LEASE && this.#leases.exists(lease)) this.#leases.detach(lease, key);
  }
}
