/** The keys that the revisions to undo have written. Only these keys have to be read, however large their range is. */
import { compareBytes, latin1 } from '../../base/index.ts';
import { keyAfter } from '../../client/pages/pages.ts';
import type { PastReader } from '../history/index.ts';
import { type Pages } from './changes.ts';

/** More keys are read in pages, together with the other keys between them. */
const MAX_SINGLE_KEYS = 1000;

export class UndoneKeys {
  /** Undefined if there are too many keys. */
  #single: Map<string, Uint8Array> | undefined = new Map();
  #lowest: Uint8Array | undefined;
  #highest: Uint8Array | undefined;

  add(key: Uint8Array): void {
    if (this.#lowest === undefined || compareBytes(key, this.#lowest) < 0) this.#lowest = Buffer.from(key);
    if (this.#highest === undefined || compareBytes(key, this.#highest) > 0) this.#highest = Buffer.from(key);
    if ((this.#single?.set(latin1(key), Buffer.from(key)).size ?? 0) > MAX_SINGLE_KEYS) this.#single = undefined;
  }

  /** False only if the key was not added. */
  mayHave(key: Uint8Array): boolean {
    if (this.#lowest === undefined || this.#highest === undefined) return false;
    if (compareBytes(key, this.#lowest) < 0 || compareBytes(key, this.#highest) > 0) return false;
    return this.#single?.has(latin1(key)) ?? true;
  }

  /**
   * Yields these keys at a revision, perhaps with other keys between them.
   * @param otherKey is read if there is no key, because that read fails if the revision is compacted
   */
  pagesAt(reader: PastReader, revision: bigint, otherKey: Uint8Array): Pages {
    if (this.#lowest === undefined || this.#highest === undefined) return reader.keysAt([otherKey], revision);
    if (this.#single !== undefined) return reader.keysAt([...this.#single.values()].sort(compareBytes), revision);
    return reader.pagesAt({ key: this.#lowest, range_end: keyAfter(this.#highest) }, revision);
  }
}
