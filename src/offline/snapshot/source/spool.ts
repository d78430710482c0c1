import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { checkedSnapshotStream } from './stream.ts';
import { discardTree, type FileSystem, writeFullyAsync } from '../../../base/index.ts';
import { SPOOL_PREFIX } from './spool-prefix.ts';
import { untilAborted } from '../until-aborted.ts';

/** A stream that was written to a temporary file, because reading a database needs random access. */
export interface Spool {
  readonly path: string;
  /** Deletes the file. Can be called repeatedly. */
  remove(): void;
}

/**
 * Writes a stream to a file (mode 0600) in its own directory (mode 0700), because it may contain secrets. Leaves no
 * files behind if it fails or is aborted.
 * @param parent the directory in which the new one is created
 * @throws SnapshotError `packed`, FileError, the stream's own error, the signal's reason
 */
export async function spool(
  files: FileSystem,
  chunks: AsyncIterable<Uint8Array>,
  parent: string,
  signal?: AbortSignal,
): Promise<Spool> {
  const directory = join(parent, SPOOL_PREFIX + randomBytes(8).toString('hex'));
  files.makeDirectories(directory);
  try {
    const path = join(directory, 'db');
    const file = files.open(path, 'create');
    try {
      let position = 0;
      for await (const chunk of checkedSnapshotStream(untilAborted(chunks, signal))) {
        await writeFullyAsync(file, chunk, position);
        position += chunk.length;
      }
    } finally {
      file.close();
    }
    return { path, remove: () => files.removeTree(directory) };
  } catch (error) {
    discardTree(files, directory);
    throw error;
  }
}
