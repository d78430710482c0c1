/**
 * Bun signs a darwin-arm64 executable anew, but leaves its own signature in a darwin-x64 executable, where that signature no
 * longer matches. macOS on x64 needs no signature, and `codesign` can add a signature to a file that has none.
 */
const MAGIC_64 = 0xfeed_facf;
const HEADER = { commandCount: 16, commandBytes: 20, size: 32 };
const LC_SEGMENT_64 = 0x19;
const LC_CODE_SIGNATURE = 0x1d;
const LINK_EDIT = '__LINKEDIT\0';
const SEGMENT = { name: 8, fileOffset: 40, fileSize: 48 };
const SIGNATURE = { offset: 8, size: 12, commandSize: 16 };

function commandsOf(file: Buffer): number[] {
  const offsets: number[] = [];
  for (let at = HEADER.size; offsets.length < file.readUInt32LE(HEADER.commandCount); at += file.readUInt32LE(at + 4))
    offsets.push(at);
  return offsets;
}

/**
 * Returns a Mach-O executable without its signature, which is the last load command and the end of `__LINKEDIT`.
 * @throws Error if the file has another layout
 */
export function withoutSignature(signed: Buffer): Buffer {
  if (signed.readUInt32LE(0) !== MAGIC_64) throw new Error('the executable is not a 64-bit Mach-O file');
  const commands = commandsOf(signed);
  const signature = commands.find((at) => signed.readUInt32LE(at) === LC_CODE_SIGNATURE);
  if (signature === undefined) return signed;
  const linkEdit = commands.find(
    (at) =>
      signed.readUInt32LE(at) === LC_SEGMENT_64 &&
      signed.toString('latin1', at + SEGMENT.name, at + SEGMENT.name + LINK_EDIT.length) === LINK_EDIT,
  );
  const start = signed.readUInt32LE(signature + SIGNATURE.offset);
  const end = start + signed.readUInt32LE(signature + SIGNATURE.size);
  if (linkEdit === undefined || signature !== commands.at(-1) || end !== signed.length)
    throw new Error("the executable's signature is not at its end");

  const file = Buffer.from(signed.subarray(0, start));
  file.fill(0, signature, signature + SIGNATURE.commandSize);
  file.writeUInt32LE(commands.length - 1, HEADER.commandCount);
  file.writeUInt32LE(signature - HEADER.size, HEADER.commandBytes);
  file.writeBigUInt64LE(
    BigInt(start) - file.readBigUInt64LE(linkEdit + SEGMENT.fileOffset),
    linkEdit + SEGMENT.fileSize,
  );
  return file;
}
