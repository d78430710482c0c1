import { compareBytes, equalBytes } from '../../../base/index.ts';
import type { CallBounds, Client } from '../../../client/index.ts';
import { eachKey, readPages } from '../../../client/pages.ts';
import type { KeyValue } from '../../../wire/index.ts';
import { forEachParallel } from '../../../operations/keys/index.ts';
import type { KeyRange } from '../ranges.ts';
import type { Rename } from './rename.ts';
import { at } from './sides.ts';
import type { Tally } from './tally.ts';

interface Sides {
  readonly source: Client;
  readonly target: Client;
  readonly range: KeyRange;
  /** Where the keys are at the destination. */
  readonly targetRange: KeyRange;
  readonly rename: Rename;
  readonly bounds: () => CallBounds;
  readonly tally: Tally;
}

interface Change {
  readonly key: Uint8Array;
  /** Undefined for a key to delete. */
  readonly value: Uint8Array | undefined;
}

/**
 * Makes the destination equal to the source: writes the keys that differ, and deletes those that the source does not
 * have. Returns the revision of the source that was read.
 * @param changesAtOnce maximum number of concurrent writes
 */
export async function align(sides: Sides, changesAtOnce: number): Promise<bigint> {
  const { source, target, range, targetRange, rename, bounds, tally } = sides;
  const wanted = await readPages((request) => at('source', source.kv.range(request, bounds())), range);
  const there = await readPages((request) => at('destination', target.kv.range(request, bounds())), targetRange);
  const changes = differences(eachKey(wanted.pages), eachKey(there.pages), rename);
  await forEachParallel(changes, changesAtOnce, async ({ key, value }) => {
    await at<unknown>(
      'destination',
      value === undefined ? target.kv.deleteRange({ key }, bounds()) : target.kv.put({ key, value }, bounds()),
    );
    tally.repeated(1);
  });
  tally.reached(wanted.revision, wanted.revision);
  return wanted.revision;
}

/** Compares two lists in key order. A new prefix leaves the order as it is. */
async function* differences(
  wanted: AsyncIterable<KeyValue>,
  there: AsyncGenerator<KeyValue, undefined>,
  rename: Rename,
): AsyncGenerator<Change, undefined> {
  let old = await there.next();
  for await (const { key: name, value } of wanted) {
    const key = rename(name);
    for (; old.value !== undefined && compareBytes(old.value.key, key) < 0; old = await there.next()) {
      yield { key: old.value.key, value: undefined };
    }
    const isThere = old.value !== undefined && equalBytes(old.value.key, key);
    if (!isThere || !equalBytes(old.value?.value ?? key, value)) yield { key, value };
    if (isThere) old = await there.next();
  }
  for (; old.value !== undefined; old = await there.next()) yield { key: old.value.key, value: undefined };
}
