import { crc32c } from '../../../base/index.ts';
import type { KeyValue } from '../../../protocol/wire/index.ts';
import type { Database } from '../../../storage/bbolt/index.ts';
import { KEY_BUCKET } from '../../../storage/schema/index.ts';
import { eachRecord, type EachRecordOptions } from './each-record.ts';
import { peekRecord } from './live-keys.ts';

/** The number of hash values by which rewritten keys are marked. The marks take 4 MiB. */
const MARKS = 1 << 22;

/** A deletion has the version 0, as in a watch event. Both pairs are only valid during the call. */
type Visit = (kv: KeyValue, previous: KeyValue | undefined) => void;

/**
 * Calls `visit` for every put and deletion from `firstRevision` on, in revision order. A put comes with the version
 * that it has replaced. Memory grows only with the number of rewritten keys that exist at the same time.
 * @throws SnapshotError `invalid`, BboltError, the signal's reason
 */
export async function eachChange(
  database: Database,
  options: EachRecordOptions & { readonly firstRevision: bigint },
  visit: Visit,
): Promise<void> {
  const cursor = database.bucket(KEY_BUCKET)?.cursor();
  if (cursor === undefined) return;
  // Most keys of a large database are written once. A first pass finds the others, whose places must be remembered.
  const isRewritten = new Uint8Array(MARKS);
  await eachRecord(database, options, (key, _size, { revision, keyValue }) => {
    if (revision.isTombstone || keyValue.isFirstVersion || revision.main < options.firstRevision) return;
    isRewritten[crc32c(key) % MARKS] = 1;
  });
  const places = new Map<string, { readonly main: bigint; readonly sub: bigint }>();
  await eachRecord(database, options, (key, _size, { revision, keyValue }) => {
    const { main, sub, isTombstone } = revision;
    const id = isRewritten[crc32c(key) % MARKS] === 1 ? key.toString('latin1') : undefined;
    if (main >= options.firstRevision) {
      const place = id === undefined || isTombstone ? undefined : places.get(id);
      visit({ ...keyValue.keyValue(), mod_revision: main }, place && peekRecord(cursor, key, place));
    }
    if (id === undefined) return;
    if (isTombstone) places.delete(id);
    else places.set(id, { main, sub });
  });
}
