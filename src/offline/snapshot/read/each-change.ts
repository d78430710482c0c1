import { crc32c } from '../../../base/crc32c.ts';
import type { KeyValue } from '../../../protocol/wire/index.ts';
import type { Database } from '../../../storage/bbolt/index.ts';
import { decodeMainRevision, encodeRevisionKey, KEY_BUCKET, KeyValueReader } from '../../../storage/schema/index.ts';
import { eachRecord, type EachRecordOptions } from './each-record.ts';
import type { KeyRecord } from './key-records.ts';
import { peekRecord } from './live-keys.ts';

/** The number of hash values by which rewritten keys are marked. The marks take 4 MiB. */
const MARKS = 1 << 22;

/** A deletion has the version 0, as in a watch event. Both pairs are only valid during the call. */
type Visit = (kv: KeyValue, previous: KeyValue | undefined) => void;

interface Options extends EachRecordOptions {
  readonly firstRevision: bigint;
  /** Default: the last revision of the database. */
  readonly lastRevision?: bigint;
  /** The changes that come with the version that they have replaced. */
  readonly withPrevious: 'puts' | 'all' | undefined;
}

/**
 * Calls `visit` for every put and deletion of some revisions, in revision order. Memory grows only with the number of
 * keys that exist at the same time, and whose previous versions are needed.
 * @throws SnapshotError `invalid`, BboltError, the signal's reason
 */
export async function eachChange(database: Database, options: Options, visit: Visit): Promise<void> {
  const { firstRevision, lastRevision, withPrevious } = options;
  const isWanted = (main: bigint): boolean => main >= firstRevision && main <= (lastRevision ?? main);
  const needsPrevious = ({ revision, keyValue }: KeyRecord): boolean =>
    revision.isTombstone ? withPrevious === 'all' : !keyValue.isFirstVersion;
  const cursor = database.bucket(KEY_BUCKET)?.cursor();
  if (cursor === undefined) return;
  const ofWanted = { ...options, skipsBefore: firstRevision };
  // Most keys of a large database are written once. A first pass finds the others, whose places must be remembered.
  const isRewritten = withPrevious && new Uint8Array(MARKS);
  if (isRewritten) {
    await eachRecord(database, ofWanted, (key, _size, record) => {
      if (needsPrevious(record) && isWanted(record.revision.main)) isRewritten[crc32c(key) % MARKS] = 1;
    });
  }
  const places = new Map<string, { readonly main: bigint; readonly sub: bigint }>();
  await eachRecord(database, withPrevious ? options : ofWanted, (key, _size, record) => {
    const { main, sub, isTombstone } = record.revision;
    const id = isRewritten?.[crc32c(key) % MARKS] === 1 ? key.toString('latin1') : undefined;
    if (isWanted(main)) {
      const place = id !== undefined && needsPrevious(record) ? places.get(id) : undefined;
      visit({ ...record.keyValue.keyValue(), mod_revision: main }, place && peekRecord(cursor, key, place));
    }
    if (id === undefined) return;
    if (isTombstone) places.delete(id);
    else places.set(id, { main, sub });
  });
}

/**
 * Returns the last change of a revision, without a scan. A deletion has the version 0. Returns undefined if the database
 * has no change of that revision, as after a compaction or a restore.
 * @throws BboltError, DecodeError
 */
export function changeAt(database: Database, revision: bigint): KeyValue | undefined {
  const cursor = database.bucket(KEY_BUCKET)?.cursor();
  if (cursor === undefined) return undefined;
  let last: Buffer | undefined;
  let isFound = cursor.seek(encodeRevisionKey(revision, 0, false));
  for (; isFound && decodeMainRevision(cursor.key) === revision; isFound = cursor.next())
    last = Buffer.from(cursor.value);
  if (last === undefined) return undefined;
  const record = new KeyValueReader();
  record.read(last, 0, last.length);
  // A restore with --bump-revision writes a record with an empty key.
  return record.key.length > 0 ? record.keyValue() : undefined;
}
