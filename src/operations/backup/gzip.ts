import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { assert } from '../../base/index.ts';
import type { KeyFile } from '../../offline/snapshot/index.ts';

/** On a snapshot of Kubernetes, this level takes a third of gzip's time, for a file 5% larger. Level 3 makes it 26% larger. */
const LEVEL = 4;
const CHUNK_BYTES = 512 * 1024;

/** Each write to zlib is a round trip to another thread, and etcd sends only 32 KiB at a time. */
async function* joined(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer, undefined> {
  const held: Uint8Array[] = [];
  let heldBytes = 0;
  for await (const chunk of chunks) {
    held.push(chunk);
    heldBytes += chunk.length;
    if (heldBytes < CHUNK_BYTES) continue;
    yield Buffer.concat(held.splice(0));
    heldBytes = 0;
  }
  yield Buffer.concat(held);
}

export interface Packing {
  readonly compress?: boolean | undefined;
  /** Encrypts the compressed snapshot with the first key of `identity`. */
  readonly encrypt?: boolean | undefined;
  /** The keys that open the new snapshot, and earlier backups. */
  readonly identity?: KeyFile | undefined;
}

/** Returns the key with which a snapshot has to be encrypted. */
export function encryptingKey({ compress, encrypt, identity }: Packing): KeyFile | undefined {
  assert(
    !encrypt || (compress === true && identity !== undefined),
    'an encrypted snapshot is compressed, and has a key',
  );
  return encrypt ? identity : undefined;
}

/** Passes the chunks to `write` as a gzip stream, which the key encrypts if there is one. Returns the SHA-256 of that stream, in hexadecimal. */
export async function compressInto(
  write: (bytes: Uint8Array) => Promise<void> | void,
  chunks: AsyncIterable<Uint8Array>,
  key: KeyFile | undefined,
): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(
    joined(chunks),
    createGzip({ level: LEVEL, chunkSize: CHUNK_BYTES }),
    async (output: AsyncIterable<Buffer>) => {
      for await (const bytes of key?.encrypt(output) ?? output) {
        hash.update(bytes);
        await write(bytes);
      }
    },
  );
  return hash.digest('hex');
}
