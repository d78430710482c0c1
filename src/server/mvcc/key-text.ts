/** Converts a key to a latin1 string, one character per byte, for maps and sets. These strings sort in byte order. */
export function textOf(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
}
