import { collectGarbage } from '../../base/process/garbage.ts';
import { asBuffer, assert, formatSize, warning, type Warning } from '../../base/index.ts';
import { Spool } from '../../base/files/spool.ts';
import { TemporarySpace } from '../../base/files/temporary-space.ts';

const MIB = 1024 * 1024;
const LENGTH_BYTES = 4;
/** The backlogs take at most this share of the room that the disk would have without them. */
const DISK_SHARE = 0.25;
const GARBAGE_BYTES = 4 * MIB;

const LIMITS = {
  /** Records are packed into blocks of this size, so that a million small records do not need a million objects. */
  blockBytes: MIB / 4,
  /** A spool frees its file only when it is closed, so a new spool begins after this many bytes. */
  spoolBytes: 16 * MIB,
  /** Beyond this amount, blocks go to the disk. */
  memoryBytes: 16 * MIB,
  diskBytes: 2048 * MIB,
  /** The memory that may be used if the disk takes no more, as in a container without a temporary folder. */
  maxMemoryBytes: 64 * MIB,
};

/** The memory and the disk space that several backlogs share. */
export class BacklogSpace {
  memoryBytes = 0;
  diskBytes = 0;
  readonly limits: typeof LIMITS;
  readonly #space: TemporarySpace;
  /** The use of memory at which the machine or our cgroup was found to have no more to spare. */
  #shortAtBytes = Infinity;

  constructor(space = new TemporarySpace(), limits = LIMITS) {
    this.limits = limits;
    this.#space = space;
  }

  get isFull(): boolean {
    return this.memoryBytes >= Math.min(this.limits.maxMemoryBytes, this.#shortAtBytes);
  }

  /** Is called when a new block has got its place. */
  measureMemory(): void {
    const isShort = this.memoryBytes > this.limits.memoryBytes && this.#space.isMemoryShort(this.memoryBytes);
    this.#shortAtBytes = isShort ? this.memoryBytes : Infinity;
  }

  /** Whether a new block belongs on the disk. */
  spills(blockBytes: number): boolean {
    const needed = this.diskBytes + blockBytes;
    if (this.memoryBytes <= this.limits.memoryBytes || needed > this.limits.diskBytes) return false;
    return needed <= DISK_SHARE * (this.diskBytes + this.#space.roomBytes());
  }

  openSpool(): Spool {
    return new Spool({ space: this.#space, memoryBytes: 0, producerWaits: true });
  }

  /** The warning of a watch that has to wait for its consumer. */
  get warning(): Warning {
    const size = formatSize(this.memoryBytes + this.diskBytes);
    return warning`the backlog has reached its limit at ${size} (TMPDIR is ${this.#space.directoryFor()}). The watch now waits, and a compaction may end it`;
  }
}

/** A spool keeps a block in memory if its file cannot be written. */
type Block = Uint8Array | { readonly spool: Spool; readonly isInMemory: boolean; readonly length: number };

/** A queue of records that may run for ever. It overflows into temporary files, and frees each file once it is read. */
export class Backlog {
  readonly space: BacklogSpace;
  /** The oldest records, each with its length in front. */
  #head: Buffer = Buffer.alloc(0);
  readonly #blocks: Block[] = [];
  /** The newest records, which do not fill a block yet. */
  #tail: Uint8Array[] = [];
  #tailBytes = 0;
  #writing: { readonly spool: Spool; bytes: number } | undefined;
  #bytes = 0;
  #garbageBytes = 0;

  constructor(space: BacklogSpace) {
    this.space = space;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Whether the producer should wait. A full backlog still takes every record, and an empty backlog is never full. */
  get isFull(): boolean {
    return this.#bytes > 0 && this.space.isFull;
  }

  /** The caller must not modify the record afterwards. */
  push(record: Uint8Array): void {
    const bytes = LENGTH_BYTES + record.length;
    this.#tail.push(record);
    this.#tailBytes += bytes;
    this.#bytes += bytes;
    this.space.memoryBytes += bytes;
    if (this.#tailBytes < this.space.limits.blockBytes) return;
    const block = this.#packTail();
    this.#blocks.push(this.space.spills(block.length) ? this.#spill(block) : block);
    this.space.measureMemory();
  }

  /** Removes the oldest record and returns it. @throws TemporaryFileError */
  shift(): Uint8Array | undefined {
    if (this.#bytes === 0) return undefined;
    const end = LENGTH_BYTES + this.#nextLength();
    const record = this.#head.subarray(LENGTH_BYTES, end);
    this.#head = this.#head.subarray(end);
    this.#bytes -= end;
    return record;
  }

  /** Removes the oldest record, and joins it with as many further records as fit `maxBytes`. @throws TemporaryFileError */
  shiftJoined(maxBytes: number): Uint8Array {
    const records: Uint8Array[] = [];
    for (let bytes = 0; this.#bytes > 0;) {
      bytes += this.#nextLength();
      const record = records.length === 0 || bytes <= maxBytes ? this.shift() : undefined;
      if (record === undefined) break;
      records.push(record);
    }
    return records.length === 1 && records[0] ? records[0] : Buffer.concat(records);
  }

  /** Discards all records. */
  clear(): void {
    for (const block of [...this.#blocks.splice(0), this.#packTail()]) {
      this.#release(block);
      if ('spool' in block) block.spool.close();
    }
    this.#writing = undefined;
    this.#head = Buffer.alloc(0);
    this.#bytes = 0;
  }

  #nextLength(): number {
    if (this.#head.length === 0) this.#head = this.#load(this.#blocks.shift() ?? this.#packTail());
    return this.#head.readUInt32BE(0);
  }

  #packTail(): Uint8Array {
    const block = Buffer.allocUnsafe(this.#tailBytes);
    let offset = 0;
    for (const record of this.#tail) {
      offset = block.writeUInt32BE(record.length, offset);
      block.set(record, offset);
      offset += record.length;
    }
    this.#tail = [];
    this.#tailBytes = 0;
    return block;
  }

  #spill(block: Uint8Array): Block {
    const { space } = this;
    if (this.#writing === undefined || this.#writing.bytes >= space.limits.spoolBytes)
      this.#writing = { spool: space.openSpool(), bytes: 0 };
    this.#writing.bytes += block.length;
    const { spool } = this.#writing;
    const isInMemory = spool.push(block);
    if (!isInMemory) {
      space.memoryBytes -= block.length;
      space.diskBytes += block.length;
    }
    this.#noteGarbage(block.length);
    return { spool, isInMemory, length: block.length };
  }

  #load(block: Block): Buffer {
    this.#release(block);
    return asBuffer('spool' in block ? this.#takeFrom(block.spool) : block);
  }

  #takeFrom(spool: Spool): Uint8Array {
    const bytes = spool.shift();
    assert(bytes !== undefined, 'the spool has each of its blocks');
    this.#noteGarbage(bytes.length);
    if (spool.length > 0) return bytes;
    spool.close();
    if (spool === this.#writing?.spool) this.#writing = undefined;
    return bytes;
  }

  #release(block: Block): void {
    if ('spool' in block && !block.isInMemory) this.space.diskBytes -= block.length;
    else this.space.memoryBytes -= block.length;
  }

  #noteGarbage(bytes: number): void {
    this.#garbageBytes += bytes;
    if (this.#garbageBytes < GARBAGE_BYTES) return;
    this.#garbageBytes = 0;
    collectGarbage();
  }
}
