import { createReadStream } from 'node:fs';
import { fileError, nodeFiles } from '../../base/index.ts';

/**
 * Opens a path that is a pipe, such as that of `<(…)` in a shell, or a device. It can be read only once, from the start to
 * the end, so what reads files at any place would find it empty. Returns undefined for files, directories and a path
 * that does not exist.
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
