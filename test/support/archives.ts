/** Packs files for tests. CI has tar, but neither zip nor zstd. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { crc32, deflateRawSync, gzipSync } from 'node:zlib';
import { temporaryFolder } from './temporary-folder.ts';

export type Members = Readonly<Record<string, Buffer | string>>;

export function tarOf(members: Members, ...flags: string[]): Buffer {
  const directory = temporaryFolder('tar-');
  for (const [name, content] of Object.entries(members)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    if (name.endsWith('/')) mkdirSync(join(directory, name));
    else writeFileSync(join(directory, name), content);
  }
  // BSD's tar pads its compressed output, and on macOS it adds files with metadata unless this variable is set.
  const others = flags.filter((flag) => flag !== '-z');
  const archive = execFileSync('tar', [...others, '-cf', '-', '--', ...Object.keys(members)], {
    cwd: directory,
    env: { ...process.env, COPYFILE_DISABLE: '1' },
    maxBuffer: 1e8,
  });
  return flags.includes('-z') ? gzipSync(archive) : archive;
}

type Field = readonly [bytes: number, value: number];

/** Encodes numbers in little-endian byte order. */
const numbers = (...fields: Field[]): Buffer =>
  Buffer.from(fields.flatMap(([bytes, value]) => Array.from({ length: bytes }, (_, i) => (value / 256 ** i) % 256)));

const IN_ZIP64 = 0xffffffff;

interface ZipOptions {
  readonly zip64?: boolean;
  /** Write the sizes after the data, as Go's zip writer does. */
  readonly descriptors?: boolean;
  readonly flags?: number;
  readonly crc?: number;
}

export function zipOf(members: Members, { zip64, descriptors, flags = 0, crc }: ZipOptions = {}): Buffer {
  let body = Buffer.alloc(0);
  let directory = Buffer.alloc(0);
  const small = (value: number): Field => [4, zip64 ? IN_ZIP64 : value];
  for (const [text, content] of Object.entries(members)) {
    const [name, data, size] = [Buffer.from(text), deflateRawSync(content), content.length];
    const start = numbers([2, 45], [2, flags | (descriptors ? 8 : 0)], [2, 8], [4, 0]);
    const sums = numbers([4, crc ?? crc32(content)], small(data.length), small(size));
    const extra = zip64 ? numbers([2, 1], [2, 24], [8, size], [8, data.length], [8, body.length]) : numbers();
    const lengths = numbers([2, name.length], [2, extra.length]);
    const position = numbers([10, 0], small(body.length));
    directory = Buffer.concat([
      directory,
      numbers([4, 0x02014b50], [2, 45]),
      start,
      sums,
      lengths,
      position,
      name,
      extra,
    ]);
    const [before, after] = descriptors ? [Buffer.alloc(12), sums] : [sums, numbers()];
    body = Buffer.concat([body, numbers([4, 0x04034b50]), start, before, lengths, name, extra, data, after]);
  }
  const count = Object.keys(members).length;
  const end64 = [
    numbers([4, 0x06064b50], [8, 44], [12, 0], [8, count], [8, count], [8, directory.length], [8, body.length]),
    numbers([4, 0x07064b50], [4, 0], [8, body.length + directory.length], [4, 1]),
  ];
  const end = numbers(
    [4, 0x06054b50],
    [4, 0],
    [2, count],
    [2, count],
    small(directory.length),
    small(body.length),
    [2, 0],
  );
  return Buffer.concat([body, directory, ...(zip64 ? end64 : []), end]);
}

/** A skippable zstd frame, which has no content. */
export const SKIPPABLE = numbers([4, 0x184d2a50], [4, 4], [4, 0]);

/** Encodes bytes as a zstd frame with 1 KiB blocks. Each block is stored uncompressed, or as a run of zeros. */
export function zstdOf(bytes: Buffer): Buffer {
  const parts: Buffer[] = [numbers([4, 0xfd2fb528], [1, 0], [1, 0x38])];
  for (let at = 0; at < bytes.length; at += 1024) {
    const block = bytes.subarray(at, at + 1024);
    const isRun = block.every((byte) => byte === 0);
    const header = block.length * 8 + (isRun ? 2 : 0) + Number(at + 1024 >= bytes.length);
    parts.push(numbers([3, header]), isRun ? block.subarray(0, 1) : block);
  }
  return Buffer.concat(parts);
}
