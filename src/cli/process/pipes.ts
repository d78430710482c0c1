import { createReadStream } from 'node:fs';
import { nodeFiles } from '../../base/files/node-files.ts';
import { fileError } from '../../base/index.ts';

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
    const chunks: AsyncIterable<Uint8Array> = createReadStream(path);
    yield* chunks;
  } catch (error) {
    throw fileError('read', path, error);
  }
}
