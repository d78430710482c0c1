import { parseRegistryKey } from '../../ecosystem/kubernetes/index.ts';
import {
  type Write,
  WriteCounter,
  type WriteGrouping,
  type WriteRanking,
} from '../../operations/write-counts/index.ts';
import { idOf } from './source.ts';

/** About 100,000 writes of keys with a usual length. */
const MAX_BYTES = 16_000_000;
/** The memory that a write takes besides its key and its manager. */
const WRITE_BYTES = 100;
/** More groups than any terminal has rows for. */
const MAX_ROWS = 200;

export interface Grouping {
  readonly groupBy: readonly WriteGrouping[];
  /** As `--depth` of `top`: the number of levels in a prefix, or 0 for all levels. */
  readonly depth: number;
}

const bytesOf = ({ key, manager = '' }: Write): number => WRITE_BYTES + key.length + manager.length;

/**
 * The latest writes below a prefix, without their values. They are kept so that the user can group them in another way.
 * When the log is full, it drops its older half, so the counts are always exact for the time since `sinceMs`.
 */
export class WriteLog {
  sinceMs: number;
  /** Whether any write was a Kubernetes object, which can name its manager. */
  hasObjects = false;
  /** Whether any key has a kind, as the keys of Kubernetes do. */
  hasKinds = false;
  readonly #prefix: Uint8Array;
  readonly #delimiter: Uint8Array;
  readonly #maxBytes: number;
  #writes: (Write & { readonly atMs: number })[] = [];
  #bytes = 0;
  /** The levels below the prefix that all written keys share. Keys directly below the prefix are ignored. */
  #sharedLevels: readonly string[] | undefined;
  #counted: { readonly id: string; readonly counter: WriteCounter } | undefined;

  constructor(prefix: Uint8Array, delimiter: Uint8Array, sinceMs: number, maxBytes = MAX_BYTES) {
    this.#prefix = prefix;
    this.#delimiter = delimiter;
    this.sinceMs = sinceMs;
    this.#maxBytes = maxBytes;
  }

  /** The depth of the first level at which the written keys differ. */
  get firstDepth(): number {
    return (this.#sharedLevels?.length ?? 0) + 1;
  }

  add(write: Write, atMs: number): void {
    // The name is copied, because a part of a string can keep the text of the whole object in memory.
    const manager = write.manager && Buffer.from(write.manager).toString();
    this.#writes.push({ ...write, manager, atMs });
    this.#counted?.counter.add(write);
    this.hasObjects ||= write.content === 'object';
    this.hasKinds ||= parseRegistryKey(write.key) !== undefined;
    this.#narrowSharedLevels(write.key);
    this.#bytes += bytesOf(write);
    if (this.#bytes > this.#maxBytes) this.#dropOlderHalf();
  }

  ranking({ groupBy, depth }: Grouping): WriteRanking {
    const id = `${groupBy.join()} ${depth}`;
    if (this.#counted?.id !== id) {
      const counter = new WriteCounter({ groupBy, depth, prefix: this.#prefix, delimiter: this.#delimiter });
      for (const write of this.#writes) counter.add(write);
      this.#counted = { id, counter };
    }
    return this.#counted.counter.ranking('writes', MAX_ROWS);
  }

  #narrowSharedLevels(key: string): void {
    if (this.#delimiter.length === 0) return;
    const levels = key.slice(this.#prefix.length).split(idOf(this.#delimiter)).slice(0, -1);
    // For `top`, a delimiter at the start of a key is no level.
    if (this.#prefix.length === 0 && levels[0] === '') levels.shift();
    if (levels.length === 0) return;
    const shared = this.#sharedLevels ?? levels;
    const differsAt = shared.findIndex((level, at) => level !== levels[at]);
    this.#sharedLevels = differsAt < 0 ? shared : shared.slice(0, differsAt);
  }

  #dropOlderHalf(): void {
    let dropped = 0;
    for (const write of this.#writes) {
      if (this.#bytes <= this.#maxBytes / 2) break;
      this.#bytes -= bytesOf(write);
      this.sinceMs = write.atMs;
      dropped++;
    }
    this.#writes = this.#writes.slice(dropped);
    this.#counted = undefined;
  }
}
