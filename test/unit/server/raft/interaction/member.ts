import { asV2 } from '../../../../../src/server/raft/confchange/index.ts';
import {
  type Config,
  type ConfState,
  decodeConfChange,
  type Entry,
  type HardState,
  type Logger,
  MemoryStorage,
  type Message,
  RaftError,
  RaftNode,
  type Snapshot,
} from '../../../../../src/server/raft/index.ts';
import { EMPTY_HARD_STATE, sameHardState } from '../../../../../src/server/raft/types.ts';

export type MemberConfig = Omit<Config, 'id' | 'storage' | 'randomInt' | 'logger'>;

/**
 * A storage whose snapshot is always the last applied state, as if the application took a snapshot after every entry.
 */
class StorageWithFreshSnapshot extends MemoryStorage {
  readonly #latest: () => Snapshot;

  constructor(latest: () => Snapshot) {
    super();
    this.#latest = latest;
  }

  override snapshot(): Snapshot {
    return this.#latest();
  }
}

/** One node with its log in memory. The application's state is the concatenation of all applied data. */
export class Member {
  readonly id: bigint;
  readonly config: MemberConfig;
  readonly storage: MemoryStorage;
  readonly node: RaftNode;
  readonly appendWork: Message[] = [];
  readonly applyWork: Message[] = [];
  /** The state after each entry, oldest first. */
  readonly #history: Snapshot[];

  constructor(id: bigint, config: MemberConfig, initial: Snapshot, logger: Logger) {
    this.id = id;
    this.config = config;
    this.#history = [initial];
    this.storage = new StorageWithFreshSnapshot(() => this.latest);
    if (initial.index > 0n) {
      this.storage.applySnapshot(initial);
    }
    // Always draw the longest timeout, so that ticks start an election only after `set-randomized-election-timeout`.
    this.node = new RaftNode({ ...config, id, storage: this.storage, logger, randomInt: (bound) => bound - 1 });
  }

  get latest(): Snapshot {
    const latest = this.#history.at(-1);
    if (latest === undefined) {
      throw new Error('a member has at least its initial state');
    }
    return latest;
  }

  persist(hardState: HardState | undefined, entries: readonly Entry[], snapshot: Snapshot | undefined): void {
    if (hardState !== undefined && !sameHardState(hardState, EMPTY_HARD_STATE)) {
      this.storage.setHardState(hardState);
    }
    if (snapshot === undefined) {
      this.storage.append(entries);
    } else if (entries.length > 0) {
      throw new RaftError('malformedMessage', "can't apply snapshot and entries at the same time");
    } else {
      this.storage.applySnapshot(snapshot);
    }
  }

  apply(entries: readonly Entry[]): void {
    for (const entry of entries) {
      const change = decodeConfChange(entry);
      const update = change === undefined ? entry.data : asV2(change).context;
      const confState: ConfState = change === undefined ? this.latest.confState : this.node.applyConfChange(change);
      const data = Uint8Array.from([...this.latest.data, ...update]);
      this.#history.push({ index: entry.index, term: entry.term, confState, data });
    }
  }
}
