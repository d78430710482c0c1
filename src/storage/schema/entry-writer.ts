import { lengthSize, varintSize, writeLength, writeVarint } from './varint.ts';

/** `raftpb.Entry`, as the write-ahead log and the stream of appends have it. */
export interface EntryFields {
  readonly type: number;
  readonly term: bigint;
  readonly index: bigint;
  readonly data: Uint8Array;
}

export function entrySize({ term, index, data: { length } }: EntryFields): number {
  return 4 + varintSize(term) + varintSize(index) + (length === 0 ? 0 : 1 + lengthSize(length) + length);
}

/**
 * Writes an entry in its final place, which the generated codec cannot do. Numbers that are zero are written, too, as in
 * all etcd releases. Returns the end offset.
 */
export function writeEntry(bytes: Uint8Array, start: number, { type, term, index, data }: EntryFields): number {
  bytes[start] = 0x08;
  bytes[start + 1] = type;
  bytes[start + 2] = 0x10;
  let at = writeVarint(bytes, start + 3, term);
  bytes[at] = 0x18;
  at = writeVarint(bytes, at + 1, index);
  if (data.length === 0) return at;
  bytes[at] = 0x22;
  at = writeLength(bytes, at + 1, data.length);
  bytes.set(data, at);
  return at + data.length;
}
