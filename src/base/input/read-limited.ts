/** Reads input from users up to a limit, which is checked while reading. */
import { openSync, readSync } from 'node:fs';
import { concatBytes } from '../bytes.ts';
import { closing } from '../files/system-files.ts';
import { checkLimit, type InputLimit } from './limits.ts';

/**
 * Yields the chunks of a stream.
 * @throws InputLimitError as soon as a chunk takes the total size over `limit`. That chunk is not yielded.
 */
export async function* limited(
  input: AsyncIterable<Uint8Array>,
  limit: InputLimit,
): AsyncGenerator<Uint8Array, undefined> {
  let bytes = 0;
  for await (const chunk of input) {
    bytes += chunk.length;
    checkLimit(bytes, limit);
    yield chunk;
  }
}

/** Reads a stream to its end. @throws InputLimitError */
export async function readLimited(input: AsyncIterable<Uint8Array>, limit: InputLimit): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of limited(input, limit)) chunks.push(chunk);
  return concatBytes(chunks);
}

/**
 * Reads a file, pipe or device to its end.
 * @param descriptor of the file, if it is already open; it stays open
 * @throws InputLimitError that names the path, or Node's error
 */
export function readLimitedFile(path: string, limit: InputLimit, descriptor?: number): Buffer {
  const file = descriptor ?? openSync(path, 'r');
  using _ownFile = descriptor === undefined ? closing(file) : undefined;
  const chunks: Buffer[] = [];
  const buffer = Buffer.allocUnsafe(64 * 1024);
  for (let bytes = 0; ;) {
    const length = readSync(file, buffer, 0, buffer.length, null);
    if (length === 0) return Buffer.concat(chunks);
    bytes += length;
    checkLimit(bytes, limit, path);
    chunks.push(Buffer.from(buffer.subarray(0, length)));
  }
}
