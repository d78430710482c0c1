import { isPageHeader, type Page } from '../../../storage/bbolt/index.ts';
import { DecodeError, KeyValueReader, RevisionKey } from '../../../storage/schema/index.ts';
import type { Input } from '../input.ts';
import { type ByteSource, Flag, type Records, type Row } from '../records.ts';

const SECTOR_BYTES = 512;
const ZERO_SECTOR = Buffer.alloc(SECTOR_BYTES);

/** Checks that the elements of leaf pages are valid records of the bucket `key`. */
export class LeafReader {
  readonly #records: Records;
  readonly #input: Input;
  readonly #pageSize: number;
  readonly #isLater: boolean;
  readonly #revision = new RevisionKey();
  readonly #record = new KeyValueReader();

  /** @param isLater a release that we do not know wrote the pages, so a tombstone may have more than its key */
  constructor(records: Records, input: Input, pageSize: number, isLater: boolean) {
    this.#isLater = isLater;
    this.#records = records;
    this.#input = input;
    this.#pageSize = pageSize;
  }

  /** Appends the valid records to `rows`. Returns whether all were valid. */
  read(leaf: Page, rows: Row[], flags = 0): boolean {
    const position = leaf.id * this.#pageSize;
    const source = leaf.id === 0 ? inlineSource(leaf) : this.#input.cache;
    const limit = this.#ownBytes(leaf);
    const expected = rows.length + leaf.count;
    for (let i = 0, previous = -2; i < leaf.count; i++) {
      const start = leaf.keyEnd(i);
      const end = leaf.valueEnd(i);
      const isPresent = leaf.id === 0 || (end <= limit && this.#input.has(position + start, position + end));
      if (!isPresent || !this.#decode(leaf, i)) continue;
      const row = this.#records.add(this.#revision, this.#record, source, position + start, end - start);
      const zeroed = hasZeroSector(leaf.bytes, start, end) ? Flag.ZEROED : 0;
      const miscounted = start < end && this.#isMiscounted() ? Flag.MISCOUNTED : 0;
      this.#records.mark(row, flags | zeroed | miscounted | (previous === i - 1 ? Flag.ADJACENT : 0));
      rows.push(row);
      previous = i;
    }
    return rows.length === expected;
  }

  /**
   * Returns how many bytes still belong to this leaf. If the leaf was freed, its overflow pages may have been reused.
   */
  #ownBytes(leaf: Page): number {
    let pages = 1;
    const count = Math.min(leaf.overflow, leaf.claimedEnd / this.#pageSize);
    while (pages <= count && !isPageHeader(leaf.bytes, pages * this.#pageSize, leaf.id + pages)) pages++;
    return pages * this.#pageSize;
  }

  /** Whether the decoded record is a put of a key that was never created, or an update at the key's creation. */
  #isMiscounted(): boolean {
    const { isTombstone, mainHigh, mainLow } = this.#revision;
    const record = this.#record;
    if (isTombstone) return false;
    return record.isCreatedAt(0, 0) || (!record.isFirstVersion && record.isCreatedAt(mainHigh, mainLow));
  }

  #decode(leaf: Page, i: number): boolean {
    const revision = this.#revision;
    const record = this.#record;
    const start = leaf.keyEnd(i);
    const end = leaf.valueEnd(i);
    if (revision.read(leaf.bytes, leaf.keyStart(i), start) !== undefined || revision.subHigh > 0) return false;
    try {
      record.read(leaf.bytes, start, end);
    } catch (error) {
      if (error instanceof DecodeError) return false;
      throw error;
    }
    // `snapshot restore --bump-revision` writes an empty record.
    if (record.keyStart === record.keyEnd) return start === end && !revision.isTombstone;
    if (revision.isTombstone) return record.keyEnd === end || this.#isLater;
    return record.hasVersion && record.fitsRevision(revision.mainHigh, revision.mainLow);
  }
}

function inlineSource({ bytes }: Page): ByteSource {
  return { read: (position, into, offset, length) => void bytes.copy(into, offset, position, position + length) };
}

function hasZeroSector(bytes: Buffer, start: number, end: number): boolean {
  for (let at = Math.ceil(start / SECTOR_BYTES) * SECTOR_BYTES; at < end; at += SECTOR_BYTES) {
    const length = Math.min(SECTOR_BYTES, end - at);
    // Ignore short runs of zeros, because binary values often end with a few.
    if (bytes[at] === 0 && length > 16 && bytes.compare(ZERO_SECTOR, 0, length, at, at + length) === 0) return true;
  }
  return false;
}
