import { createHash } from 'node:crypto';

/** A snapshot from a member ends with the SHA-256 of all bytes before it. */
export const DIGEST_BYTES = 32;

/**
 * The size of a database is a multiple of this sector size. So a file that is exactly 32 bytes longer than such a
 * multiple ends with a SHA-256 digest.
 */
export const SECTOR_BYTES = 512;

export const hasDigest = (size: number): boolean => size % SECTOR_BYTES === DIGEST_BYTES;

/**
 * Hashes a snapshot while it is read, and separates the digest at its end. The end is only known after the last chunk,
 * so the latest 32 bytes are always held back.
 */
export class TrailingDigest {
  readonly #hash = createHash('sha256');
  #held: Uint8Array = new Uint8Array(0);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  update(chunk: Uint8Array): void {
    this.#size += chunk.length;
    if (chunk.length < DIGEST_BYTES) {
      const all = Buffer.concat([this.#held, chunk]);
      const settled = Math.max(0, all.length - DIGEST_BYTES);
      this.#hash.update(all.subarray(0, settled));
      this.#held = all.subarray(settled);
    } else {
      this.#hash.update(this.#held);
      this.#hash.update(chunk.subarray(0, -DIGEST_BYTES));
      this.#held = Uint8Array.from(chunk.subarray(-DIGEST_BYTES));
    }
  }

  /** Returns the SHA-256 of all bytes, including a digest. Call this only once, and last. */
  finishWhole(): Uint8Array {
    return this.#hash.update(this.#held).digest();
  }

  /** Returns the digest in the snapshot and the computed one. */
  finish(): { expected: Uint8Array; actual: Uint8Array } {
    return { expected: this.#held, actual: this.#hash.copy().digest() };
  }
}
