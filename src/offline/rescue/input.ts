import { readFully } from '../../base/files/read-write.ts';
import { type File, FileError } from '../../base/index.ts';
import { PageSource } from '../../storage/bbolt/index.ts';

const BLOCK_BYTES = 4096;

/**
 * A file on a disk that may be failing. Reading an unreadable block, or reading past the end of the file, gives zeros.
 */
export class Input {
  readonly file: File;
  readonly size: number;
  readonly cache: PageSource;
  /** The numbers of the 4 KiB blocks that the disk could not read. */
  readonly badBlocks = new Set<number>();

  constructor(file: File) {
    this.size = file.size();
    const readOnly = (): never => {
      throw new FileError('write', file.path, 'EBADF', 'the file is open for reading');
    };
    this.file = {
      path: file.path,
      size: () => this.size,
      readAt: (into, position) => this.#read(file, into, position),
      readAtAsync: async (into, position) => this.#read(file, into, position),
      writeAt: readOnly,
      writeAtAsync: readOnly,
      truncate: readOnly,
      fsync: readOnly,
      fdatasync: readOnly,
      fdatasyncAsync: readOnly,
      close: () => file.close(),
      [Symbol.dispose]: () => file.close(),
    };
    this.cache = new PageSource(this.file, Number.POSITIVE_INFINITY);
  }

  /** Whether these bytes are in the file and were readable. */
  has(start: number, end: number): boolean {
    for (let block = Math.floor(start / BLOCK_BYTES); block * BLOCK_BYTES < end; block++) {
      if (this.badBlocks.has(block)) return false;
    }
    return end <= this.size;
  }

  #read(file: File, into: Uint8Array, position: number): number {
    try {
      into.fill(0, readFully(file, into, position));
      return into.length;
    } catch (error) {
      if (!(error instanceof FileError) || error.code !== 'EIO') throw error;
      const restOfBlock = BLOCK_BYTES - (position % BLOCK_BYTES);
      if (into.length > restOfBlock) return this.#read(file, into.subarray(0, restOfBlock), position);
      this.badBlocks.add(Math.floor(position / BLOCK_BYTES));
      return into.fill(0).length;
    }
  }
}
