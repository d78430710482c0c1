import { GrpcError, type Method } from '../../protocol/grpc/index.ts';
import type { Init, WatchRequest, WatchResponse } from '../../protocol/wire/index.ts';
import { watch } from '../../protocol/wire/services/watch.ts';

/** A response with `error` was above the client's limit, and has only its header and its watch ID. */
export type LimitedResponse = WatchResponse & { readonly error?: GrpcError };

/** The watch ID is within this many bytes, and every longer response has events. */
const HEAD_BYTES = 256;
const WATCH_ID_TAG = 0x10;
const VARINT_CONTINUES = 0x80;

/** Returns the Watch method for one shared stream, on which a response above the client's limit fails only its watch. */
export function skippingLargeResponses(): Method<Init<WatchRequest>, LimitedResponse> {
  const skipped: { readonly head: number[]; readonly error: GrpcError }[] = [];
  return {
    ...watch.watch,
    divert(bytes, error) {
      if (error === undefined || bytes <= HEAD_BYTES) return undefined;
      const head: number[] = [];
      skipped.push({ head, error: GrpcError.from(error) });
      return (chunk) => void head.push(...chunk.subarray(0, HEAD_BYTES - head.length));
    },
    decode(bytes) {
      const large = bytes.length === 0 ? skipped.shift() : undefined;
      return large ? { ...watch.watch.decode(upToWatchId(large.head)), error: large.error } : watch.watch.decode(bytes);
    },
  };
}

/** The header comes first, after one byte each for its tag and its length. An ID of 0 is left out. */
function upToWatchId(head: readonly number[]): Uint8Array {
  const tagAt = 2 + (head[1] ?? 0);
  const lastOfId = head.findIndex((byte, at) => at > tagAt && byte < VARINT_CONTINUES);
  return Uint8Array.from(head.slice(0, head[tagAt] === WATCH_ID_TAG ? lastOfId + 1 : tagAt));
}
