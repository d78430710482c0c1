import { nodeFiles } from '../../../base/files/node-files.ts';
import { equalBytes, type FileSystem, hint } from '../../../base/index.ts';
import { within } from '../../../client/index.ts';
import { type CurrentSnapshot, PartFile, type SnapshotTarget } from '../../../operations/backup/index.ts';
import { TrailingDigest } from '../../../offline/snapshot/source/digest.ts';
import { badArgs } from '../../errors/errors.ts';
import type { Io } from '../../io/io.ts';
import { temporarySpace } from '../../io/spooled-output.ts';

/** Beyond this amount, the download waits for the reader. A compaction cannot harm a snapshot that is being sent. */
const MAX_PENDING_BYTES = 2 * 1024 * 1024;

/**
 * Writes a snapshot to stdout. The output cannot be read again, so the digest is computed while
 * writing. If it does not match, the data has already been written, and the command fails.
 * @throws {CliError} exit code 128 if stdout is a terminal
 */
export function stdoutTarget({ stdout }: Pick<Io, 'stdout'>, signal: AbortSignal): SnapshotTarget {
  if (stdout.isTty)
    throw badArgs('"-" writes a snapshot to stdout, which is a terminal: redirect stdout to a file or a pipe', [
      hint`kubectl exec -t creates a terminal: use -i without -t`,
    ]);
  const digest = new TrailingDigest();
  return {
    write: (bytes) => {
      digest.update(bytes);
      stdout.write(bytes);
    },
    ready: async () => {
      const pending = stdout.pending?.();
      if (pending !== undefined) while (pending.bytes > MAX_PENDING_BYTES) await within(pending.progress(), { signal });
    },
    commit: () => {
      const { expected, actual } = digest.finish();
      if (equalBytes(expected, actual)) return;
      throw new Error(`expected sha256 [${expected.join(' ')}], got [${actual.join(' ')}]`);
    },
    discard: () => undefined,
  };
}

/** Lets `fetch` download a snapshot into an unlinked temporary file, and copies it to `target`. */
export async function throughTemporaryFile(
  io: Pick<Io, 'env'>,
  target: SnapshotTarget,
  fetch: (files: FileSystem, createPart: () => PartFile) => Promise<Pick<CurrentSnapshot, 'part' | 'partPath'>>,
): Promise<void> {
  const { chunksOf, temporaryCopies } = await import('../../../offline/snapshot/index.ts');
  const { path, files } = temporaryCopies(nodeFiles, temporarySpace(io));
  const { part, partPath } = await fetch(files, () => PartFile.create(files, path));
  const file = files.open(partPath, 'read');
  try {
    for await (const chunk of chunksOf(file)) {
      target.write(chunk);
      await target.ready?.();
    }
  } finally {
    file.close();
    await part.discard();
  }
}
