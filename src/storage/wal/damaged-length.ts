/**
 * Examines records whose length may be damaged. The checksum covers only the data, not the lengths.
 *
 * A record is shortened if one of its fields runs past the length in its frame. A crash cannot cause that, because a
 * length is never written in part: one of the lengths is damaged. The protobuf decoder of etcd up to 3.6 reports such a
 * record as an unexpected end of the file, so those releases cut the log there as if the write had been torn.
 */
import { crc32c } from '../../base/crc32c.ts';
import { readFully } from '../../base/files/read-write.ts';
import type { FileSystem } from '../../base/index.ts';
import type { WalPosition } from './errors.ts';
import { FRAME_HEADER_BYTES } from './frame.ts';
import { RecordType } from './records.ts';

const Wire = { VARINT: 0, FIXED_64: 1, BYTES: 2, GROUP_START: 3, GROUP_END: 4, FIXED_32: 5 } as const;
/** The wire types of a record's fields by their number: type, checksum and data. */
const WIRE_OF_FIELD: Readonly<Record<number, number>> = { 1: Wire.VARINT, 2: Wire.VARINT, 3: Wire.BYTES };
const MAX_VARINT_BYTES = 10;
/** Three varints with their tags. */
const MAX_HARD_STATE_BYTES = 3 * (1 + MAX_VARINT_BYTES);

/** Reads protobuf fields until it meets the first problem. */
class FieldReader {
  readonly #bytes: Uint8Array;
  at = 0;
  problem: 'end' | 'invalid' | undefined;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  /** Returns a signed 64-bit number, which is exact up to 2^53. */
  varint(): number {
    let value = 0;
    for (let i = 0; i < MAX_VARINT_BYTES; i++) {
      const byte = this.#bytes[this.at++];
      if (byte === undefined) this.problem ??= 'end';
      const bits = (byte ?? 0) & 0x7f;
      value += i < MAX_VARINT_BYTES - 1 ? bits * 128 ** i : -(bits & 1) * 2 ** 64;
      if ((byte ?? 0) < 0x80) return value;
    }
    this.problem ??= 'invalid';
    return 0;
  }

  skip(wire: number): void {
    if (wire === Wire.VARINT) this.varint();
    else if (wire === Wire.FIXED_64) this.#advance(8);
    else if (wire === Wire.FIXED_32) this.#advance(4);
    else if (wire === Wire.BYTES) this.#advance(this.varint());
    else if (wire === Wire.GROUP_START) this.#skipGroup();
    else this.problem ??= 'invalid';
  }

  #skipGroup(): void {
    for (let depth = 1; depth > 0 && !this.problem;) {
      const wire = this.varint() & 7;
      if (wire === Wire.GROUP_START) depth++;
      else if (wire === Wire.GROUP_END) depth--;
      else this.skip(wire);
    }
  }

  #advance(length: number): void {
    if (length < 0) this.problem ??= 'invalid';
    this.at += length;
    if (this.at > this.#bytes.length) this.problem ??= 'end';
  }
}

/** Whether the first problem of a record is that it ends inside a field. */
export const isShortened = (record: Uint8Array): boolean => firstProblem(record) === 'end';

/** Whether all bytes of a record belong to valid fields. */
export const isWellFormed = (record: Uint8Array): boolean => firstProblem(record) === undefined;

function firstProblem(record: Uint8Array): FieldReader['problem'] {
  const reader = new FieldReader(record);
  while (!reader.problem && reader.at < record.length) {
    const tag = reader.varint();
    const number = Math.floor(tag / 8) | 0;
    const wire = tag & 7;
    if (number <= 0 || wire !== (WIRE_OF_FIELD[number] ?? wire)) reader.problem ??= 'invalid';
    else reader.skip(wire);
  }
  return reader.problem;
}

/**
 * Whether a shortened record is a hard state after which the log ends, so that cutting the log there loses no entry.
 * The record's lengths cannot be trusted, so its checksum shows where it ends.
 * @param crc the running checksum before the record
 */
export function isFinalHardState(files: FileSystem, { path, offset }: WalPosition, crc: number): boolean {
  const bytes = new Uint8Array(4 * MAX_HARD_STATE_BYTES);
  using file = files.open(path, 'read');
  readFully(file, bytes, offset + FRAME_HEADER_BYTES);
  const reader = new FieldReader(bytes);
  const [, type, , expected] = Array.from({ length: 5 }, () => reader.varint());
  // The data's length is next, and has one byte.
  const start = reader.at + 1;
  if (type !== RecordType.STATE) return false;
  for (let end = start + 1; end <= start + MAX_HARD_STATE_BYTES; end++) {
    if (crc32c(bytes.subarray(start, end), crc) === expected) return bytes.subarray(end).every((byte) => byte === 0);
  }
  return false;
}
