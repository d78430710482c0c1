import { prefixRange } from '../../base/index.ts';
import type { KeySource } from '../../operations/source/index.ts';
import { entryOf, idOf } from './source.ts';

/** Of a larger tree, only the level that was asked for is kept. */
const MAX_ENTRIES = 200_000;

/** The bytes of each entry of a level. All names are results of `idOf`. */
export type LevelSizes = ReadonlyMap<string, number>;

/** The sizes of the levels that were measured. Reading a prefix once gives those of all levels below it. */
export class Sizes {
  readonly #delimiter: string;
  readonly #maxEntries: number;
  readonly #levels = new Map<string, LevelSizes>();

  constructor(delimiter: string, maxEntries = MAX_ENTRIES) {
    this.#delimiter = delimiter;
    this.#maxEntries = maxEntries;
  }

  of(prefix: string): LevelSizes | undefined {
    return this.#levels.get(prefix);
  }

  /** Forgets the levels that count any key below a prefix. */
  forget(prefix: string): void {
    for (const level of this.#levels.keys())
      if (level.startsWith(prefix) || prefix.startsWith(level)) this.#levels.delete(level);
  }

  /** @param keys all keys below the prefix, each with its bytes */
  async measure(prefix: string, keys: AsyncIterable<readonly [string, number]>): Promise<LevelSizes> {
    const top = new Map<string, number>();
    const below = new Map<string, Map<string, number>>();
    let entries = 0;
    for await (const [key, bytes] of keys) {
      let [level, sizes] = [prefix, top];
      for (;;) {
        const entry = entryOf(key, level, this.#delimiter);
        if (!sizes.has(entry)) entries++;
        sizes.set(entry, (sizes.get(entry) ?? 0) + bytes);
        const isPrefix = this.#delimiter !== '' && entry.slice(level.length).endsWith(this.#delimiter);
        if (!isPrefix || entries > this.#maxEntries) break;
        [level, sizes] = [entry, below.get(entry) ?? new Map<string, number>()];
        below.set(level, sizes);
      }
    }
    for (const level of this.#levels.keys()) if (level.startsWith(prefix)) this.#levels.delete(level);
    this.#levels.set(prefix, top);
    if (entries <= this.#maxEntries) for (const [level, sizes] of below) this.#levels.set(level, sizes);
    return top;
  }
}

/** Yields `idOf` each key below a prefix, with the bytes of the key and its value. */
export async function* keySizes(source: KeySource, prefix: Uint8Array): AsyncGenerator<readonly [string, number]> {
  for await (const page of source.scan(prefixRange(prefix))) {
    for (const { key, valueSize } of page) yield [idOf(key), key.length + valueSize];
  }
}
