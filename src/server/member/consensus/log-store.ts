import {
  type ConfState,
  EMPTY_CONF_STATE,
  type Entry,
  type EntryId,
  type HardState,
  MemoryStorage,
  type Message,
  NO_BYTES,
  type Snapshot,
} from '../../raft/index.ts';

/** The data that a `MsgStorageAppend` asks to store. */
export interface Append {
  readonly snapshot: Snapshot | undefined;
  readonly entries: readonly Entry[];
  readonly hardState: HardState | undefined;
}

export function appendOf({ snapshot, entries, term, vote, commit }: Message): Append {
  const isEmpty = term === 0n && vote === 0n && commit === 0n;
  return { snapshot, entries, hardState: isEmpty ? undefined : { term, vote, commit } };
}

/** Stores the log. Appended data can be read from `storage` once `append` has resolved. */
export interface LogStore {
  readonly storage: LogStorage;
  /** Stores entries and hard state durably. Must not be called again before it has resolved. */
  append(append: Append): Promise<void> | undefined;
  /**
   * Records that the database contains all changes up to a snapshot. The record is durable when the promise resolves.
   * @param first flushes the data that the snapshot depends on. Appends do not wait for it.
   * @returns false if nothing was recorded, because the leader has sent a newer snapshot meanwhile
   */
  saveSnapshot(snapshot: Snapshot, first: () => Promise<void> | undefined): Promise<boolean>;
  close(): Promise<void> | undefined;
}

/**
 * The log as raft reads it: the entries in memory, and a snapshot. No snapshot is stored. When raft needs to send a
 * snapshot, it is built from the current database, so its position is always the last applied entry.
 */
export class LogStorage extends MemoryStorage {
  #applied: EntryId = { term: 0n, index: 0n };
  #confState: ConfState = EMPTY_CONF_STATE;

  /** Sets the last applied entry, and the membership at that entry. */
  setApplied(applied: EntryId, confState: ConfState): void {
    this.#applied = applied;
    this.#confState = confState;
  }

  /** Makes the log start after the given entry, whose changes and all earlier changes are already in the database. */
  beginAfter({ index, term }: EntryId): void {
    this.applySnapshot({ index, term, confState: EMPTY_CONF_STATE, data: NO_BYTES });
  }

  override initialState(): ReturnType<MemoryStorage['initialState']> {
    return { ...super.initialState(), confState: this.#confState };
  }

  override snapshot(): Snapshot {
    return { ...this.#applied, confState: this.#confState, data: NO_BYTES };
  }

  /** Drops all entries up to `index`. Does nothing if they were dropped before. */
  dropUntil(index: bigint): void {
    if (index >= this.firstIndex()) this.compact(index);
  }
}
