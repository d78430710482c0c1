import { Spool, type SpoolOptions } from '../../base/files/spool.ts';
import { TemporarySpace } from '../../base/files/temporary-space.ts';
import type { Io, Output } from './io.ts';

const MEMORY_BYTES = 8 * 1024 * 1024;
/** If the temporary file has no room, this much output stays in memory before the command waits for its reader. */
const MAX_MEMORY_BYTES = 64 * 1024 * 1024;
/** Small chunks are combined into writes of about this size, because each write has to wait for the event loop. */
const WRITE_BYTES = 2 * 1024 * 1024;

export const temporarySpace = ({ env }: Pick<Io, 'env'>): TemporarySpace => new TemporarySpace(env['TMPDIR']);

export const spoolOptions = (io: Pick<Io, 'env'>, memoryBytes = MEMORY_BYTES): SpoolOptions => ({
  space: temporarySpace(io),
  memoryBytes,
});

export interface SpooledOutput extends Output {
  readonly write: Output['write'];
  /** Resolves when there is room for more output. The command has to wait for it after each page. */
  readonly ready: () => Promise<void>;
}

/**
 * Gives `work` a stdout that buffers instead of blocking. If a slow reader, such as a pager, could block `work`, the
 * revision that `work` is reading might be compacted before it has fetched all keys. Returns or throws only after the
 * reader has consumed all output.
 */
export async function withSpooledOutput<T>(
  io: Pick<Io, 'env' | 'stdout'>,
  work: (out: SpooledOutput) => Promise<T>,
  memoryBytes?: number,
): Promise<T> {
  const { writeAsync, isTty, columns, lacksSize } = io.stdout;
  const screen = { isTty, columns, lacksSize };
  if (writeAsync === undefined) return work({ ...screen, write: (chunk) => io.stdout.write(chunk), async ready() {} });
  const spool = new Spool({ ...spoolOptions(io, memoryBytes), maxMemoryBytes: MAX_MEMORY_BYTES, producerWaits: true });
  const failures: unknown[] = [];
  let draining: Promise<void> | undefined;
  let writing: Promise<void> | undefined;
  const drain = async (): Promise<void> => {
    try {
      for (let bytes = takeJoined(spool); bytes.length > 0; bytes = takeJoined(spool))
        await (writing = writeAsync(bytes));
    } catch (error) {
      failures.push(error);
      spool.close();
    }
    draining = undefined;
  };
  const write = (chunk: string | Uint8Array): void => {
    if (failures.length > 0) throw failures[0];
    spool.push(typeof chunk === 'string' ? Buffer.from(chunk) : chunk);
    draining ??= Promise.resolve().then(drain);
  };
  const ready = async (): Promise<void> => {
    while (spool.isFull) await writing;
  };
  let result: T;
  try {
    result = await work({ ...screen, write, ready });
  } finally {
    await draining;
    spool.close();
  }
  if (failures.length > 0) throw failures[0];
  return result;
}

/** Removes the oldest chunks of a queue until they have the size of a write, and joins them. */
function takeJoined(queue: Spool): Uint8Array {
  const chunks: Uint8Array[] = [];
  for (let bytes = 0; bytes < WRITE_BYTES;) {
    const chunk = queue.shift();
    if (chunk === undefined) break;
    chunks.push(chunk);
    bytes += chunk.length;
  }
  return chunks.length === 1 && chunks[0] ? chunks[0] : Buffer.concat(chunks);
}
