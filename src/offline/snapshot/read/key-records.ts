import { quoteStart } from '../quote-start.ts';
import { BboltError, type Bucket, type Page } from '../../../storage/bbolt/index.ts';
import { SnapshotError } from '../errors.ts';
import { DecodeError, KeyValueReader, RevisionKey } from '../../../storage/schema/index.ts';

/** Reads the records of the key bucket, one after the other, without copying them. A record is one change of a key. */
export class KeyRecord {
  readonly revision = new RevisionKey();
  readonly keyValue = new KeyValueReader();
  #page: Page | undefined;
  #index = 0;

  /**
   * Selects the record at `index` of a leaf page. Does not decode its value.
   * @throws SnapshotError `invalid` with the message of etcdutl, if the key is not a revision
   */
  take(page: Page, index: number): void {
    this.#page = page;
    this.#index = index;
    const problem = this.revision.read(page.bytes, page.keyStart(index), page.keyEnd(index));
    if (problem) throw unreadableKey(page.key(index), problem);
  }

  /**
   * Decodes the record's value into `keyValue`.
   * @throws SnapshotError `invalid`
   */
  decode(): void {
    const page = this.#page;
    if (!page) return;
    try {
      this.keyValue.read(page.bytes, page.keyEnd(this.#index), page.valueEnd(this.#index));
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      const { main, sub } = this.revision;
      throw damagedRecord(`cannot unmarshal value of revision ${main}_${sub}: ${error.message}`);
    }
  }
}

/**
 * Returns the main revision of the last record, or 0 if there is none.
 * @throws SnapshotError `invalid`, BboltError
 */
export function lastRevision(bucket: Bucket | undefined): bigint {
  const cursor = bucket?.cursor();
  if (!cursor?.last()) return 0n;
  const revision = new RevisionKey();
  const problem = revision.read(cursor.key, 0, cursor.key.length);
  if (problem) throw unreadableKey(cursor.key, problem);
  return revision.main;
}

const unreadableKey = (key: Uint8Array, problem: string): SnapshotError =>
  damagedRecord(`cannot parse revision key: ${quoteStart(key)} err: ${problem}`);

/** The cause marks the file as damaged, so that the error gets the advice for a damaged file. */
export const damagedRecord = (message: string): SnapshotError =>
  new SnapshotError('invalid', message, { cause: new BboltError('corrupt', message) });
