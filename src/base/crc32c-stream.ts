import { crc32c } from './crc32c.ts';
import { FOLD_DISTANCES, FOLD_HISTORY, FOLD_WORD, type FoldKernel, foldKernel } from './crc32c-kernel.ts';

/**
 * The number of bytes to collect before they are folded: a multiple of the kernel's step that fits in the processor's
 * L1 cache.
 */
const GATHERED = 16 * 1024;

/** The seed that sets the CRC register to zero, so that leading zero bytes do not change the checksum. */
const FROM_ZERO = 0xffff_ffff;

/**
 * Computes the CRC-32C of a long byte sequence that arrives in pieces. The result is that of `crc32c` called for each
 * piece in turn, but it is about four times as fast once there are more than a few pieces.
 */
export class Crc32cStream {
  /**
   * Space for the kernel's history, followed by the collected bytes. At the first fold, the kernel's own memory
   * replaces it.
   */
  #memory = new Uint8Array(FOLD_HISTORY + GATHERED);
  #end = FOLD_HISTORY;
  /**
   * The checksum of all bytes before the collected ones. Once a kernel is in use, the history represents those bytes
   * instead.
   */
  #seed: number;
  #kernel: FoldKernel | undefined;

  /** @param seed the checksum of all previous bytes, as for `crc32c` */
  constructor(seed = 0) {
    this.#seed = seed;
  }

  /** Adds `bytes[start, end)` to the checksum. */
  update(bytes: Uint8Array, start = 0, end: number = bytes.length): void {
    if (start < 0 || end > bytes.length || start > end) throw new RangeError(`crc32c: no range ${start}..${end}`);
    for (let at = start; at < end; ) {
      const length = Math.min(end - at, FOLD_HISTORY + GATHERED - this.#end);
      this.#memory.set(new Uint8Array(bytes.buffer, bytes.byteOffset + at, length), this.#end);
      this.#end += length;
      at += length;
      if (this.#end === FOLD_HISTORY + GATHERED) this.#fold();
    }
  }

  /** The checksum so far. Reading it takes as long as processing a few KiB. */
  get value(): number {
    const gathered = this.#memory.subarray(FOLD_HISTORY, this.#end);
    return crc32c(gathered, this.#kernel ? crc32c(this.#unfolded(), FROM_ZERO) : this.#seed);
  }

  #fold(): void {
    this.#end = FOLD_HISTORY;
    const kernel = (this.#kernel ??= this.#begin());
    if (!kernel) {
      this.#seed = crc32c(this.#memory.subarray(FOLD_HISTORY), this.#seed);
      return;
    }
    kernel.fold(GATHERED);
    this.#memory.copyWithin(0, GATHERED, GATHERED + FOLD_HISTORY);
  }

  /** Switches to a kernel, if WebAssembly is available. */
  #begin(): FoldKernel | undefined {
    const kernel = foldKernel();
    if (!kernel) return undefined;
    kernel.memory.set(this.#memory);
    this.#memory = kernel.memory;
    // Continue from the previous checksum: XOR its CRC register into the first four bytes.
    const first = new DataView(kernel.memory.buffer, FOLD_HISTORY);
    first.setUint32(0, first.getUint32(0, true) ^ ~this.#seed, true);
    return kernel;
  }

  /**
   * Returns the history for the final checksum. Folding XORs each word into later ones so that it can be dropped. The
   * words of the history are not dropped, so this removes what they have added to each other.
   */
  #unfolded(): Uint8Array {
    const bytes = this.#memory.slice(0, FOLD_HISTORY);
    // Four bytes at a time, because this runs once, before it is compiled.
    const halves = new Int32Array(bytes.buffer);
    const folded = halves.slice();
    for (const distance of FOLD_DISTANCES) {
      const back = (distance * FOLD_WORD) / halves.BYTES_PER_ELEMENT;
      for (let at = back; at < halves.length; at++) halves[at] = (halves[at] ?? 0) ^ (folded[at - back] ?? 0);
    }
    return bytes;
  }
}
