import type { ClientSocket } from '../transport.ts';

/** Large batches are joined in memory that is used again: to allocate it each time costs more than to copy the data. */
const LARGE_BYTES = 64 * 1024;
/** A full batch, with the frame that exceeds its limit. */
const SPARE_BYTES = 320 * 1024;
const MOST_SPARES = 4;
const spares: Buffer[] = [];

/** Writes the pieces at once, in a few calls: there is a batch for almost every response. Returns what `write` does. */
export function writeJoined(transport: ClientSocket, pieces: readonly Uint8Array[], bytes: number): boolean {
  if (bytes < LARGE_BYTES || bytes > SPARE_BYTES) return transport.write(joined(Buffer.allocUnsafe(bytes), pieces));
  const memory = spares.pop() ?? Buffer.allocUnsafeSlow(SPARE_BYTES);
  return transport.write(joined(memory, pieces).subarray(0, bytes), (error) => {
    if (!error && spares.length < MOST_SPARES) spares.push(memory);
  });
}

function joined(batch: Buffer, pieces: readonly Uint8Array[]): Buffer {
  let at = 0;
  for (const piece of pieces) {
    batch.set(piece, at);
    at += piece.length;
  }
  return batch;
}
