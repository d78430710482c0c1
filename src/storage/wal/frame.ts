/**
 * A frame on disk: an 8-byte little-endian length field, the record, and zeros
 * up to the next multiple of 8 (so that no length field spans two sectors). The
 * low 56 bits of the field are the record's length in bytes. The top byte is
 * 0x80 + the number of padding bytes, or 0 without padding. A length field of
 * zero marks the end of the log.
 */
export const FRAME_HEADER_BYTES = 8;

export interface FrameHeader {
  readonly recordBytes: number;
  readonly paddingBytes: number;
}

const paddingFor = (recordBytes: number): number => -recordBytes & 7;

/** Returns a record with its length field and padding. */
export function frame(record: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(FRAME_HEADER_BYTES + record.length + paddingFor(record.length));
  bytes.set(record, FRAME_HEADER_BYTES);
  frameInPlace(bytes, FRAME_HEADER_BYTES, record.length);
  return bytes;
}

/** Writes the length field before a record, and the padding behind it. Returns the end of the frame. */
export function frameInPlace(bytes: Uint8Array, start: number, length: number): number {
  const padding = paddingFor(length);
  const at = start - FRAME_HEADER_BYTES;
  bytes[at] = length;
  bytes[at + 1] = length >>> 8;
  bytes[at + 2] = length >>> 16;
  bytes[at + 3] = length >>> 24;
  bytes[at + 4] = bytes[at + 5] = bytes[at + 6] = 0;
  bytes[at + 7] = padding === 0 ? 0 : 0x80 | padding;
  const end = start + length + padding;
  for (let zero = start + length; zero < end; zero += 1) bytes[zero] = 0;
  return end;
}

/**
 * Reads the length field at the start of `bytes`; returns undefined if it is zero. Like etcd, this does not check that
 * length and padding match: the checksum detects damage.
 */
export function readFrameHeader(bytes: Uint8Array): FrameHeader | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, FRAME_HEADER_BYTES);
  const low = view.getUint32(0, true);
  const high = view.getUint32(4, true);
  if (low === 0 && high === 0) return undefined;
  // Lengths above 2^53 lose precision here, but no file is that large.
  const recordBytes = (high & 0xffffff) * 2 ** 32 + low;
  const marker = high >>> 24;
  return { recordBytes, paddingBytes: marker & 0x80 ? marker & 7 : 0 };
}
