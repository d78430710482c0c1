import { createHash } from 'node:crypto';
import { concatBytes } from '../../../base/index.ts';
import type { Responses } from '../../../protocol/grpc/server/index.ts';
import type { SnapshotImage } from '../../member/index.ts';
import type { SnapshotResponse } from '../../../protocol/wire/index.ts';

/** The chunk size of etcd's servers. */
const BLOB_BYTES = 32 * 1024;

/** Sends a snapshot in blobs as fast as the client reads, followed by its SHA-256 digest. */
export async function sendSnapshot(image: SnapshotImage, responses: Responses<SnapshotResponse>): Promise<void> {
  const digest = createHash('sha256');
  let remaining = image.sizeBytes;
  for await (const blob of inBlobs(image.chunks)) {
    if (responses.isOver) return;
    remaining -= BigInt(blob.byteLength);
    digest.update(blob);
    responses.send(response(image, remaining, blob));
    await responses.ready();
  }
  // Fail with a clear error if fewer bytes were sent than announced. Otherwise the client would only see a checksum
  // mismatch.
  if (remaining !== 0n) throw new Error(`the snapshot is ${remaining} bytes shorter than its announced size`);
  responses.send(response(image, 0n, new Uint8Array(digest.digest())));
}

function response({ version }: SnapshotImage, remaining_bytes: bigint, blob: Uint8Array): SnapshotResponse {
  return { header: undefined, remaining_bytes, blob, version };
}

/** Regroups the bytes into blobs of equal size; the last one may be shorter. */
async function* inBlobs(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.byteLength;) {
      const part = chunk.subarray(at, at + BLOB_BYTES - bytes);
      parts.push(part);
      at += part.byteLength;
      bytes += part.byteLength;
      if (bytes < BLOB_BYTES) continue;
      yield concatBytes(parts);
      parts = [];
      bytes = 0;
    }
  }
  if (bytes > 0) yield concatBytes(parts);
}
