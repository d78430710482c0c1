/** The keys that the revisions to undo have written. Only these keys have to be read, however large their range is. */
import { compareBytes, type KeyRange, singleKey } from '../../base/index.ts';
import { keyAfter } from '../../client/pages.ts';
import { nameOf, type Pages, type Version } from './changes.ts';

/** More keys are read in pages, together with the other keys between them. */
const MAX_SINGLE_KEYS = 1000;
const PARALLEL_READS = 32;

export class UndoneKeys {
  /** Undefined if there are too many keys. */
  #single: Map<string, Uint8Array> | undefined = new Map();
  #lowest: Uint8Array | undefined;
  #highest: Uint8Array | undefined;

  add(key: Uint8Array): void {
    if (this.#lowest === undefined || compareBytes(key, this.#lowest) < 0) this.#lowest = Buffer.from(key);
    if (this.#highest === undefined || compareBytes(key, this.#highest) > 0) this.#highest = Buffer.from(key);
    if ((this.#single?.set(nameOf(key), Buffer.from(key)).size ?? 0) > MAX_SINGLE_KEYS) this.#single = undefined;
  }

  /** False only if the key was not added. */
  mayHave(key: Uint8Array): boolean {
    if (this.#lowest === undefined || this.#highest === undefined) return false;
    if (compareBytes(key, this.#lowest) < 0 || compareBytes(key, this.#highest) > 0) return false;
    return this.#single?.has(nameOf(key)) ?? true;
  }

  /** Returns ascending ranges that contain the keys, or undefined if there is no key. */
  ranges(): KeyRange[] | undefined {
    if (this.#lowest === undefined || this.#highest === undefined) return undefined;
    if (this.#single === undefined) return [{ key: this.#lowest, range_end: keyAfter(this.#highest) }];
    return [...this.#single.values()].sort(compareBytes).map(singleKey);
  }
}

/** Yields the keys of one range of any size, or of several ranges of a single key each. */
export async function* pagesOfRanges(
  source: { pagesAt(range: KeyRange, revision: bigint): Pages },
  ranges: readonly KeyRange[],
  revision: bigint,
): Pages {
  const [only] = ranges;
  if (only !== undefined && ranges.length === 1) {
    yield* source.pagesAt(only, revision);
    return;
  }
  const read = async (range: KeyRange): Promise<Version[]> => {
    const versions: Version[] = [];
    for await (const page of source.pagesAt(range, revision)) versions.push(...page);
    return versions;
  };
  for (let at = 0; at < ranges.length; at += PARALLEL_READS)
    yield (await Promise.all(ranges.slice(at, at + PARALLEL_READS).map(read))).flat();
}
