import zlib from 'node:zlib';
import { codeOf } from '../../../../base/index.ts';
import { SnapshotError } from '../../errors.ts';
import { inflate } from './archives.ts';

/** A sound file fails with these codes if it was packed with `-D`, or with a large `--long`. */
const UNSUPPORTED = new Set<unknown>(['ZSTD_error_dictionary_wrong', 'ZSTD_error_frameParameter_windowTooLarge']);

/** Unlike `zstd -d`, zlib ignores the bytes after the last frame. The snapshot's digest shows whether anything is missing. */
export async function* decompressZstd(input: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, undefined> {
  try {
    yield* inflate(input, zlib.createZstdDecompress());
  } catch (error) {
    if (!UNSUPPORTED.has(codeOf(error))) throw error;
    throw new SnapshotError('packed', 'zstd with a dictionary, or a window of more than 128 MiB, is not supported', {
      hint: 'unpack it first with zstd -d, and the option --long or -D that it was packed with',
    });
  }
}
