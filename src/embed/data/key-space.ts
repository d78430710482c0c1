import { createHash } from 'node:crypto';
import { allKeys, concatBytes, prefixRange, utf8Decode, utf8Encode } from '../../base/index.ts';
import type { List } from '../../base/collections/list.ts';
import { collectGarbage } from '../../base/process/garbage.ts';
import type { Caller, MemberApi } from '../../server/member/index.ts';
import { rangeOf } from '../../server/api/index.ts';

export interface KeyAndValue {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** The maximum number of concurrent puts. */
const PUTS_AT_ONCE = 100;
/** A member copies a value several times on its way into the database, and most of those copies are garbage. */
const PUTS_PER_COLLECTION = 100 * PUTS_AT_ONCE;

/** Writes the keys in the given order. */
export async function putKeys(
  { kv }: MemberApi,
  entries: List<KeyAndValue>,
  caller: Caller,
  signal?: AbortSignal,
): Promise<void> {
  const rest = { lease: 0n, prev_kv: false, ignore_value: false, ignore_lease: false };
  for (let at = 0; at < entries.length; at += PUTS_AT_ONCE) {
    signal?.throwIfAborted();
    const some = entries.slice(at, at + PUTS_AT_ONCE);
    await Promise.all(Array.from(some, ({ key, value }) => kv.put({ key, value, ...rest }, caller)));
    if (at > 0 && at % PUTS_PER_COLLECTION === 0) collectGarbage();
  }
}

export async function deleteAllKeys({ kv }: MemberApi, caller: Caller): Promise<void> {
  await kv.deleteRange({ ...allKeys(), prev_kv: false }, caller);
}

export async function deleteAllButFirstKey({ kv }: MemberApi, caller: Caller): Promise<void> {
  const all = allKeys();
  const [first] = (await kv.range({ ...rangeOf(all.key, all), limit: 1n, keys_only: true }, caller)).kvs;
  if (first) await kv.deleteRange({ ...all, key: concatBytes([first.key, Uint8Array.of(0)]), prev_kv: false }, caller);
}

/** Returns the keys that begin with a prefix, in ascending order, with their values. */
export async function readKeys({ kv }: MemberApi, prefix: string, caller: Caller): Promise<Record<string, string>> {
  const range = prefixRange(utf8Encode(prefix));
  const { kvs } = await kv.range(rangeOf(range.key, range), caller);
  return Object.fromEntries(kvs.map((found) => [utf8Decode(found.key), utf8Decode(found.value)]));
}

/** Returns the database and its SHA-256 digest, as etcd sends them to `etcdctl snapshot save`. */
export async function readSnapshot({ maintenance }: MemberApi, caller: Caller): Promise<Uint8Array> {
  const { chunks } = await maintenance.snapshot(caller);
  const digest = createHash('sha256');
  const parts: Uint8Array[] = [];
  for await (const chunk of chunks) {
    digest.update(chunk);
    // The member may reuse the chunk's memory.
    parts.push(chunk.slice());
  }
  return concatBytes([...parts, digest.digest()]);
}
