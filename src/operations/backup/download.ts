import type { CallBounds, Client } from '../../client/index.ts';
import { hasDigest } from '../../snapshot/source/digest.ts';

/** The destination of a snapshot download. After `commit`, `discard` does nothing. */
export interface SnapshotTarget {
  write(bytes: Uint8Array): void;
  /** @throws if the snapshot is incomplete or cannot be stored */
  commit(): Promise<void> | void;
  discard(): Promise<void> | void;
}

export type OnProgress = (progress: { readonly doneBytes: number; readonly totalBytes: number }) => void;

/** Downloads a snapshot. Returns the server's version, or an empty string if the server does not send it. */
export async function download(
  client: Client,
  target: Pick<SnapshotTarget, 'write'>,
  bounds: CallBounds,
  onProgress?: OnProgress,
): Promise<string> {
  let version = '';
  let doneBytes = 0;
  for await (const response of client.maintenance.snapshot(bounds)) {
    version = response.version;
    target.write(response.blob);
    doneBytes += response.blob.length;
    onProgress?.({ doneBytes, totalBytes: doneBytes + Number(response.remaining_bytes) });
  }
  if (!hasDigest(doneBytes)) throw new Error(`sha256 checksum not found [bytes: ${doneBytes}]`);
  return version;
}
