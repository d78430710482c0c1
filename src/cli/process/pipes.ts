import { constants, createReadStream, openSync, statSync } from 'node:fs';
import { builtins } from '../../base/builtins.ts';
import { nodeFiles } from '../../base/files/node-files.ts';
import { attempt, fileError } from '../../base/index.ts';

/**
 * Opens a path that is a pipe, such as `<(…)` in a shell, or a device. Such a path can only be read once and
 * sequentially, so code that needs random access would see it as empty. Returns undefined for files, directories and
 * missing paths.
 */
export function pipeAt(path: string): AsyncIterable<Uint8Array> | undefined {
  return nodeFiles.stat(path)?.kind === 'other' ? chunksOf(path) : undefined;
}

export async function* chunksOf(path: string): AsyncGenerator<Uint8Array, undefined> {
  try {
    yield* streamOf(path);
  } catch (error) {
    throw fileError('read', path, error);
  }
}

/**
 * Node.js reads a file in a thread, and waits for that thread when it exits, so a pipe that stalls would keep the
 * process from ending. A socket waits without a thread. That needs Linux, whose poll waits for a named pipe's first
 * writer and reports its end. Bun does not wait for its threads.
 */
function streamOf(path: string): AsyncIterable<Uint8Array> {
  if (process.platform !== 'linux' || process.versions['bun'] !== undefined || !isPipe(path))
    return createReadStream(path);
  const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  return new builtins.net.Socket({ fd, readable: true, writable: false });
}

/** Returns false for a missing path too. */
export const isPipe = (path: string): boolean => attempt(() => statSync(path).isFIFO()) ?? false;
