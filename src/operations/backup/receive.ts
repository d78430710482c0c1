/** The call that fetches a snapshot. Other modules reach it only through download.ts, which has the remaining guards, or stream.ts. */
import { childController, type Clock, equalBytes, formatMs, systemClock } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { CallBounds, Client } from '../../client/index.ts';
import { hasDigest, TrailingDigest } from '../../offline/snapshot/source/digest.ts';
import { damagedSnapshot } from './errors.ts';
import { compressInto, encryptingKey, type Packing } from './gzip.ts';

export type OnProgress = (progress: { readonly doneBytes: number; readonly totalBytes: number }) => void;

export interface ReceiveOptions {
  readonly bounds: CallBounds;
  /** If set, the download fails when no data arrives for this long. */
  readonly stallMs?: number | undefined;
  readonly clock?: Pick<Clock, 'after'> | undefined;
  /** Is called before each part is yielded. */
  readonly onProgress?: OnProgress | undefined;
}

export interface Received {
  /** The server's version, or an empty string before etcd 3.6. */
  readonly version: string;
  /** The hash of all bytes, in hexadecimal. */
  readonly sha256: string;
}

/**
 * Yields the bytes of a snapshot, and then checks its digest. Cancels the call when the iteration ends, so that the
 * member stops sending.
 * @throws ClientError, OperationError `stalled`, BackupError `corrupt`, the signal's reason
 */
export async function* receive(
  client: Client,
  { bounds, stallMs, clock = systemClock, onProgress }: ReceiveOptions,
): AsyncGenerator<Uint8Array, Received> {
  const digest = new TrailingDigest();
  const stop = childController(bounds.signal);
  const startTimer = () => (stallMs === undefined ? undefined : clock.after(stallMs, () => stop.abort()));
  let stopTimer = startTimer();
  let version = '';
  try {
    for await (const response of client.maintenance.snapshot({ ...bounds, signal: stop.signal })) {
      // A slow reader is no sign of a stalled member.
      stopTimer?.();
      version = response.version;
      digest.update(response.blob);
      onProgress?.({ doneBytes: digest.size, totalBytes: digest.size + Number(response.remaining_bytes) });
      yield response.blob;
      stopTimer = startTimer();
    }
  } catch (error) {
    bounds.signal?.throwIfAborted();
    if (stallMs === undefined || !stop.signal.aborted) throw error;
    throw new OperationError('stalled', `the member sent no data for ${formatMs(stallMs)}`);
  } finally {
    stopTimer?.();
    stop.abort();
  }
  if (!hasDigest(digest.size)) throw new Error(`sha256 checksum not found [bytes: ${digest.size}]`);
  const { expected, actual } = digest.finish();
  if (!equalBytes(expected, actual)) throw damagedSnapshot('its digest differs');
  return { version, sha256: Buffer.from(digest.finishWhole()).toString('hex') };
}

/** Passes a snapshot to `write`, and waits for each call. */
export async function receiveInto(
  write: (bytes: Uint8Array) => Promise<void> | void,
  client: Client,
  options: ReceiveOptions & Packing,
): Promise<Received> {
  let received = { version: '', sha256: '' };
  async function* chunks(): AsyncGenerator<Uint8Array, undefined> {
    received = yield* receive(client, options);
  }
  const key = encryptingKey(options);
  if (options.compress) {
    const sha256 = await compressInto(write, chunks(), key);
    return { ...received, sha256 };
  }
  for await (const bytes of chunks()) await write(bytes);
  return received;
}
