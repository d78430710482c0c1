import { writeFullyAsync } from '../../../base/files/read-write.ts';
import type { FileSystem } from '../../../base/index.ts';
import { TemporarySpace } from '../../../base/files/temporary-space.ts';
import { temporaryCopies } from './temporary-copy.ts';

/** A stream that was written to a temporary file, because reading a database needs random access. */
export interface Spool extends Disposable {
  readonly path: string;
  /** The only file system in which `path` can be opened. */
  readonly files: FileSystem;
  /** Deletes the file. Can be called repeatedly. */
  remove(): void;
}

export interface SpoolOptions {
  /** Default: the space of this process's TMPDIR. */
  readonly temporarySpace?: TemporarySpace | undefined;
}

/** @throws TemporaryFileError, the stream's own error */
export async function spool(
  disk: FileSystem,
  chunks: AsyncIterable<Uint8Array>,
  { temporarySpace = new TemporarySpace() }: SpoolOptions,
): Promise<Spool> {
  const { path, files } = temporaryCopies(disk, temporarySpace);
  using file = files.open(path, 'create');
  try {
    for await (const chunk of chunks) await writeFullyAsync(file, chunk, file.size());
    const remove = (): void => files.removeTree(path);
    return { path, files, remove, [Symbol.dispose]: remove };
  } catch (error) {
    files.removeTree(path);
    throw error;
  }
}
