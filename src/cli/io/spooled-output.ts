import { tmpdir } from 'node:os';
import { nodeFiles } from '../../base/index.ts';
import { Spool, type SpoolOptions } from '../../base/spool.ts';
import type { Io, Output } from './io.ts';

const MEMORY_BYTES = 8 * 1024 * 1024;
/** Small chunks are combined into writes of about this size, because each write has to wait for the event loop. */
const WRITE_BYTES = 2 * 1024 * 1024;

export const spoolOptions = ({ env }: Pick<Io, 'env'>, memoryBytes = MEMORY_BYTES): SpoolOptions => ({
  files: nodeFiles,
  directory: env['TMPDIR'] || tmpdir(),
  memoryBytes,
});

/**
 * Gives `work` a stdout that buffers instead of blocking. If a slow reader, such as a pager, could block `work`, the
 * revision that `work` is reading might be compacted before it has fetched all keys. Returns or throws only after the
 * reader has consumed all output.
 */
export async function withSpooledOutput<T>(
  io: Pick<Io, 'env' | 'stdout'>,
  work: (out: Output) => Promise<T>,
  memoryBytes?: number,
): Promise<T> {
  const { writeAsync, isTty, columns, lacksSize } = io.stdout;
  if (writeAsync === undefined) return work(io.stdout);
  const spool = new Spool(spoolOptions(io, memoryBytes));
  const failures: unknown[] = [];
  let draining: Promise<void> | undefined;
  const drain = async (): Promise<void> => {
    try {
      for (let bytes = takeJoined(spool); bytes.length > 0; bytes = takeJoined(spool)) await writeAsync(bytes);
    } catch (error) {
      failures.push(error);
    }
    draining = undefined;
  };
  const write = (chunk: string | Uint8Array): void => {
    if (failures.length > 0) throw failures[0];
    spool.push(typeof chunk === 'string' ? Buffer.from(chunk) : chunk);
    draining ??= Promise.resolve().then(drain);
  };
  let result: T;
  try {
    result = await work({ write, isTty, columns, lacksSize });
  } finally {
    await draining;
    spool.close();
  }
  if (failures.length > 0) throw failures[0];
  return result;
}

/** Removes the oldest chunks of a queue until they have the wanted size, and joins them. */
export function takeJoined(queue: Pick<Spool, 'shift'>, wantedBytes = WRITE_BYTES): Uint8Array {
  const chunks: Uint8Array[] = [];
  for (let bytes = 0; bytes < wantedBytes; ) {
    const chunk = queue.shift();
    if (chunk === undefined) break;
    chunks.push(chunk);
    bytes += chunk.length;
  }
  return chunks.length === 1 && chunks[0] ? chunks[0] : Buffer.concat(chunks);
}
