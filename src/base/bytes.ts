/** An empty array cannot be changed, so all code can share this one. */
export const NO_BYTES: Uint8Array<ArrayBuffer> = new Uint8Array(0);

/**
 * Compares two byte arrays like Go's bytes.Compare: returns a negative number, zero or a positive number. A prefix
 * sorts before longer arrays.
 */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shared = Math.min(a.length, b.length);
  for (let i = 0; i < shared; i++) {
    const difference = (a[i] ?? 0) - (b[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && compareBytes(a, b) === 0;
}

/** Joins the arrays into a new one. */
export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const part of parts) length += part.length;
  const whole = new Uint8Array(length);
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/**
 * Returns the range end for a prefix: the first key after all keys with that prefix. No such key exists if the prefix
 * is empty or has only 0xff bytes. The result is then a single zero byte, which etcd reads as "up to the last key".
 */
export function prefixEnd(prefix: Uint8Array): Uint8Array {
  for (let last = prefix.length - 1; last >= 0; last--) {
    const byte = prefix[last] ?? 0;
    if (byte === 0xff) continue;
    // Copy the bytes: `slice` of a Buffer would share the prefix's memory.
    const end = Uint8Array.from(prefix.subarray(0, last + 1));
    end[last] = byte + 1;
    return end;
  }
  return Uint8Array.of(0);
}

const word = new DataView(new ArrayBuffer(8));
const bytesOfWord = new Uint8Array(word.buffer);

/** Encodes a 64-bit integer as eight bytes, big-endian. A negative integer is encoded as its two's complement. */
export function encodeUint64(value: bigint): Uint8Array {
  // Write into a shared buffer and copy the result. Creating a DataView for each result would take several times as
  // long.
  word.setBigUint64(0, value);
  return bytesOfWord.slice();
}

/** Returns a Buffer that shares the memory of the bytes. */
export const asBuffer = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

/** Converts bytes to a string with one character per byte, for maps and sets. These strings sort in byte order. */
export const latin1 = (bytes: Uint8Array): string => asBuffer(bytes).toString('latin1');

// With this table, a dump with --hex takes half the time of a replacement in the result of `toHex`. It is created on
// first use, because most commands do not need it.
let escapes: readonly string[] | undefined;

/** Returns every byte as an escape sequence: `\x66\x6f\x6f`. */
export function hexEscape(bytes: Uint8Array): string {
  escapes ??= Array.from({ length: 256 }, (_, byte) => `\\x${byte.toString(16).padStart(2, '0')}`);
  let text = '';
  for (const byte of bytes) text += escapes[byte];
  return text;
}
