import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';

/** On a snapshot of Kubernetes, this level takes a third of gzip's time, for a file 5% larger. Level 3 makes it 26% larger. */
const LEVEL = 4;
const CHUNK_BYTES = 256 * 1024;

/** Passes the chunks to `write` as a gzip stream. Returns the SHA-256 of that stream, in hexadecimal. */
export async function compressInto(
  write: (bytes: Uint8Array) => Promise<void> | void,
  chunks: AsyncIterable<Uint8Array>,
): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(
    chunks,
    createGzip({ level: LEVEL, chunkSize: CHUNK_BYTES }),
    async (output: AsyncIterable<Buffer>) => {
      for await (const bytes of output) {
        hash.update(bytes);
        await write(bytes);
      }
    },
  );
  return hash.digest('hex');
}
