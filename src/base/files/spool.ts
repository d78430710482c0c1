import { assert } from '../assert.ts';
import { checkLimit } from '../input/limits.ts';
import { type TemporaryFile, TemporarySpace } from './temporary-space.ts';

/** The free memory is measured whenever this many further bytes have found no room in the file. */
const MEASURED_STEP_BYTES = 1024 * 1024;

export interface SpoolOptions {
  /** Default: the space of this process's TMPDIR. */
  readonly space?: TemporarySpace;
  /** The number of bytes that are held in memory. Further data goes to a temporary file. */
  readonly memoryBytes: number;
  /** The number of bytes that may be held in memory if the file has no room. Default: only the free memory limits it. */
  readonly maxMemoryBytes?: number;
  /** The producer waits while the spool `isFull`, so `push` refuses nothing. */
  readonly producerWaits?: boolean;
}

interface Extent {
  readonly file: TemporaryFile;
  readonly position: number;
  readonly length: number;
}

/** A queue of chunks that overflows into a temporary file. If the file has no room, the chunks stay in memory. */
export class Spool {
  readonly #options: SpoolOptions;
  readonly #space: TemporarySpace;
  #chunks: (Uint8Array | Extent)[] = [];
  #heldBytes = 0;
  /** The final size is unknown, so a full file is continued in another directory. */
  readonly #files: TemporaryFile[] = [];
  #canSpill = true;
  #unmeasuredBytes = 0;
  /** The number of held bytes at which the memory was found to be short. */
  #shortAtBytes = Infinity;

  constructor(options: SpoolOptions) {
    this.#options = options;
    this.#space = options.space ?? new TemporarySpace();
  }

  /** The number of chunks. */
  get length(): number {
    return this.#chunks.length;
  }

  /** Whether neither the file nor the memory should take more. An empty spool is never full. */
  get isFull(): boolean {
    return this.#heldBytes >= this.#shortAtBytes || this.#heldBytes > (this.#options.maxMemoryBytes ?? Infinity);
  }

  /**
   * @returns whether the spool keeps the chunk in memory. In that case, the caller must not modify it afterwards.
   * @throws InputLimitError, TemporaryFileError
   */
  push(chunk: Uint8Array): boolean {
    const overflows = this.#heldBytes + chunk.length > this.#options.memoryBytes;
    const extent = overflows && this.#canSpill ? this.#spill(chunk) : undefined;
    if (extent === undefined) this.#heldBytes += chunk.length;
    if (extent === undefined && overflows) this.#checkMemory(chunk.length);
    this.#chunks.push(extent ?? chunk);
    return extent === undefined;
  }

  /** Removes the oldest chunk and returns it. @throws TemporaryFileError */
  shift(): Uint8Array | undefined {
    const chunk = this.#chunks.shift();
    if (chunk instanceof Uint8Array) this.#heldBytes -= chunk.length;
    return chunk && load(chunk);
  }

  /** Returns a chunk, or a part of it, without removing it. @throws TemporaryFileError */
  read(index: number, start = 0, end?: number): Uint8Array {
    const chunk = this.#chunks[index];
    assert(chunk !== undefined, 'the spool is open and has the chunk');
    if (chunk instanceof Uint8Array) return chunk.subarray(start, end);
    return load({ file: chunk.file, position: chunk.position + start, length: (end ?? chunk.length) - start });
  }

  close(): void {
    this.#chunks = [];
    this.#heldBytes = 0;
    this.#canSpill = false;
    for (const file of this.#files.splice(0)) file.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #spill(chunk: Uint8Array): Extent | undefined {
    for (let file = this.#files.at(-1) ?? this.#addFile(); file !== undefined; file = this.#addFile())
      if (file.append(chunk)) return { file, position: file.size - chunk.length, length: chunk.length };
    this.#canSpill = false;
    return undefined;
  }

  #addFile(): TemporaryFile | undefined {
    const file = this.#space.create(undefined, this.#files);
    if (file !== undefined) this.#files.push(file);
    return file;
  }

  #checkMemory(newBytes: number): void {
    this.#unmeasuredBytes += newBytes;
    if (this.#unmeasuredBytes >= MEASURED_STEP_BYTES) {
      this.#unmeasuredBytes = 0;
      const isShort = this.#space.isMemoryShort(this.#heldBytes);
      this.#shortAtBytes = isShort ? Math.min(this.#shortAtBytes, this.#heldBytes) : Infinity;
    }
    const { maxMemoryBytes: maxBytes = Infinity, producerWaits } = this.#options;
    if (producerWaits || !this.isFull) return;
    const error = this.#space.noRoomError(this.#files[0]);
    checkLimit(this.#heldBytes, { name: `the input that cannot be written to ${error.directory} (TMPDIR)`, maxBytes });
    throw error;
  }
}

/** A spool that never uses a file, for callers with little data. It need not be closed. */
export const memorySpool = (): Spool => new Spool({ memoryBytes: Infinity });

function load(chunk: Uint8Array | Extent): Uint8Array {
  if (chunk instanceof Uint8Array) return chunk;
  const bytes = new Uint8Array(chunk.length);
  chunk.file.read(bytes, chunk.position);
  return bytes;
}
