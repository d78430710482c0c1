/** Keeps a very large range response in a temporary file, cut into parts that can be decoded separately. */
import { messageOf } from '../../base/index.ts';
import { Spool } from '../../base/files/spool.ts';
import { StatusCode } from '../../protocol/grpc/index.ts';
import type { KeyValueReader } from '../../protocol/wire/key-value-reader.ts';
import {
  completeFieldsLength,
  PackedKeyValues,
  type PackedRange,
  packedRange,
} from '../../protocol/wire/packed-range.ts';
import { ClientError } from '../errors.ts';

const PART_BYTES = 1024 * 1024;

/** Closes the files of responses that nobody reads, such as a page that was requested ahead. */
const abandoned = new FinalizationRegistry<Spool>((spool) => spool.close());

/** Takes the bytes of an encoded RangeResponse. Any sequence of its complete fields is a valid message too. */
export class RangeCollector {
  readonly #spool: Spool;
  readonly #kvs: SpooledKeyValues;
  #fields: Omit<PackedRange, 'kvs'> = { header: undefined, more: false, count: 0n };
  #buffer: Buffer;
  #filled = 0;

  constructor(spool = new Spool({ memoryBytes: 0, producerWaits: true }), partBytes = PART_BYTES) {
    this.#spool = spool;
    this.#kvs = new SpooledKeyValues(spool);
    this.#buffer = Buffer.allocUnsafe(partBytes);
  }

  /** Copies the chunk. */
  push(chunk: Uint8Array): void {
    for (let at = 0; at < chunk.length;) {
      if (this.#filled === this.#buffer.length) this.#makeRoom();
      const piece = chunk.subarray(at, at + this.#buffer.length - this.#filled);
      this.#buffer.set(piece, this.#filled);
      this.#filled += piece.length;
      at += piece.length;
    }
  }

  /** @throws ClientError if the message is invalid */
  finish(): PackedRange {
    this.#store(this.#filled);
    abandoned.register(this.#kvs, this.#spool);
    return { ...this.#fields, kvs: this.#kvs };
  }

  discard(): void {
    this.#spool.close();
  }

  #makeRoom(): void {
    const length = completeFieldsLength(this.#buffer);
    if (length > 0) this.#store(length);
    else this.#buffer = Buffer.concat([this.#buffer], 2 * this.#buffer.length);
  }

  #store(length: number): void {
    const buffer = this.#buffer;
    const part = buffer.subarray(0, length);
    const { header, kvs, more, count } = decodePart(part);
    const known = this.#fields;
    this.#fields = { header: header ?? known.header, more: more || known.more, count: count || known.count };
    if (kvs.length > 0) {
      this.#kvs.countPart(kvs);
      const isKeptInMemory = this.#spool.push(part);
      if (isKeptInMemory) this.#buffer = Buffer.allocUnsafe(buffer.length);
    }
    this.#filled = buffer.copy(this.#buffer, 0, length, this.#filled);
  }
}

function decodePart(part: Uint8Array): PackedRange {
  try {
    return packedRange.decode(part);
  } catch (cause) {
    const why = messageOf(cause);
    throw new ClientError('rpc', `cannot decode the response: ${why}`, { code: StatusCode.Internal, cause });
  }
}

/** Key-value pairs of which only one part is in memory. Reading them may throw FileError. */
class SpooledKeyValues extends PackedKeyValues {
  readonly #spool: Spool;
  /** For each chunk of the spool, the index of its first pair. */
  readonly #firstIndexes: number[] = [];
  #length = 0;
  #byteLength = 0;
  #loaded = { first: 0, kvs: new PackedKeyValues(new Uint8Array(0)) };

  constructor(spool: Spool) {
    super(new Uint8Array(0));
    this.#spool = spool;
  }

  override get length(): number {
    return this.#length;
  }

  override get byteLength(): number {
    return this.#byteLength;
  }

  /** Records the pairs of the spool's next chunk. */
  countPart({ length, byteLength }: PackedKeyValues): void {
    this.#firstIndexes.push(this.#length);
    this.#length += length;
    this.#byteLength += byteLength;
  }

  override read(index: number, reader: KeyValueReader): void {
    if (index < this.#loaded.first || index >= this.#loaded.first + this.#loaded.kvs.length) {
      const part = this.#firstIndexes.findLastIndex((first) => first <= index);
      this.#loaded = { first: this.#firstIndexes[part] ?? 0, kvs: this.#part(part) };
    }
    this.#loaded.kvs.read(index - this.#loaded.first, reader);
  }

  override encoded(): readonly Uint8Array[] {
    return this.#firstIndexes.flatMap((_, part) => this.#part(part).encoded());
  }

  override *parts(): Generator<PackedKeyValues, undefined> {
    using _spool = this.#spool;
    for (const part of this.#firstIndexes.keys()) yield this.#part(part);
  }

  #part(part: number): PackedKeyValues {
    return decodePart(this.#spool.read(part)).kvs;
  }
}
