/** Reads a truncated zip archive from its start. yauzl cannot, because it needs the file list at the archive's end. */
import zlib from 'node:zlib';
import { readFully } from '../../../../base/files/read-write.ts';
import type { File } from '../../../../base/index.ts';
import { type ArchivedFile, chunksOf, inflate, ZipMethod } from './archives.ts';

const SIGNATURE = Buffer.from('PK\x03\x04', 'latin1');
const HEADER_BYTES = 30;
/** The checksum and the sizes may be in a descriptor after the data, as in archives written by Go. */
const MAX_DESCRIPTOR_BYTES = 24;
const Flag = { ENCRYPTED: 1, DESCRIPTOR: 8 } as const;
const SIZE_IN_ZIP64 = 0xffffffff;

function bytesAt(file: File, position: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  return bytes.subarray(0, readFully(file, bytes, position));
}

/** Ends at the first file that cannot be read. Checksums are not compared. */
export async function* filesInCutZip(file: File): AsyncGenerator<ArchivedFile, undefined> {
  for (let position = 0; ;) {
    const gap = bytesAt(file, position, MAX_DESCRIPTOR_BYTES + SIGNATURE.length).indexOf(SIGNATURE);
    if (gap < 0) return;
    const header = bytesAt(file, position + gap, HEADER_BYTES);
    if (header.length < HEADER_BYTES) return;
    const [flags, method, storedBytes] = [header.readUInt16LE(6), header.readUInt16LE(8), header.readUInt32LE(18)];
    if (flags & Flag.ENCRYPTED) return;
    const nameStart = position + gap + HEADER_BYTES;
    const name = bytesAt(file, nameStart, header.readUInt16LE(26));
    const start = nameStart + name.length + header.readUInt16LE(28);
    const isSizeKnown = !(flags & Flag.DESCRIPTOR) && storedBytes !== SIZE_IN_ZIP64;
    const size = isSizeKnown ? header.readUInt32LE(22) : undefined;
    const entry = { name: name.toString(), size, modifiedMs: undefined };
    if (method === ZipMethod.DEFLATED) {
      const inflater = zlib.createInflateRaw();
      yield { ...entry, chunks: inflate(chunksOf(file, start), inflater) };
      position = start + inflater.bytesWritten;
    } else if (method === ZipMethod.STORED) {
      position = isSizeKnown ? start + storedBytes : file.size();
      yield { ...entry, chunks: chunksOf(file, start, position) };
    } else return;
  }
}
