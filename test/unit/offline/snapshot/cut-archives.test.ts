/** `salvage` reads a packed file that is cut short. It has to get every byte before the cut, however slowly it reads. */
import { createCipheriv } from 'node:crypto';
import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { constants, gunzipSync, gzipSync, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import { contentsOf } from '../../../../src/offline/snapshot/index.ts';
import { tarOf } from '../../../support/archives.ts';

const TAR_HEADER_BYTES = 512;
const CUT_AT = 700_000;
const CHUNK_BYTES = 64 * 1024;

/** The stream of a cipher cannot be compressed, and is the same in each run. */
const content = createCipheriv('aes-128-ctr', Buffer.alloc(16), Buffer.alloc(16)).update(Buffer.alloc(800_000));

/** Returns the first file in `packed`, and the number of times that damage was reported. */
async function readSlowly(packed: Buffer) {
  const input = Array.from({ length: Math.ceil(packed.length / CHUNK_BYTES) }, (_, at) =>
    packed.subarray(at * CHUNK_BYTES, (at + 1) * CHUNK_BYTES),
  );
  const files: Buffer[] = [];
  let damages = 0;
  for await (const { chunks } of contentsOf(Readable.from(input), { files: nodeFiles, onDamage: () => damages++ })) {
    const read: Uint8Array[] = [];
    for await (const chunk of chunks) read.push(await sleep(2, chunk));
    files.push(Buffer.concat(read));
  }
  return { first: files[0] ?? Buffer.alloc(0), damages };
}

const gunzipCut = (cut: Buffer): Buffer => gunzipSync(cut, { finishFlush: constants.Z_SYNC_FLUSH });

it.each([
  ['gzip', gzipSync(content), (cut: Buffer) => gunzipCut(cut).length],
  [
    'zstd',
    zstdCompressSync(content),
    (cut: Buffer) => zstdDecompressSync(cut, { finishFlush: constants.ZSTD_e_flush }).length,
  ],
  ['tar', tarOf({ 's.db': content }), () => CUT_AT - TAR_HEADER_BYTES],
  ['tar and gzip', gzipSync(tarOf({ 's.db': content })), (cut: Buffer) => gunzipCut(cut).length - TAR_HEADER_BYTES],
])('a slow reader gets every byte before the cut of a file that is packed with %s', async (_, packed, readable) => {
  const cut = packed.subarray(0, CUT_AT);
  const { first, damages } = await readSlowly(cut);
  expect(first.length).toBe(readable(cut));
  expect(first.equals(content.subarray(0, first.length))).toBe(true);
  expect(damages).toBeGreaterThan(0);
});

it('a slow reader gets a whole file of a tar archive that is cut in the next file', async () => {
  const archive = tarOf({ 's.db': content, 'other.db': content });
  const { first, damages } = await readSlowly(archive.subarray(0, content.length + 5000));
  expect([first.equals(content), damages > 0]).toEqual([true, true]);
});
