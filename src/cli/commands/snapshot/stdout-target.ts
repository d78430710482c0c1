import { equalBytes } from '../../../base/index.ts';
import type { SnapshotTarget } from '../../../operations/backup/index.ts';
import { TrailingDigest } from '../../../snapshot/source/digest.ts';
import { badArgs } from '../../errors.ts';
import type { Io } from '../../io.ts';

/**
 * Writes a snapshot to stdout. The output cannot be read again, so the digest is computed while
 * writing. If it does not match, the data has already been written, and the command fails.
 * @throws {CliError} exit code 128 if stdout is a terminal
 */
export function stdoutTarget({ stdout }: Pick<Io, 'stdout'>): SnapshotTarget {
  if (stdout.isTty) throw badArgs('- writes a snapshot to stdout, which is a terminal: send it to a file or a pipe');
  const digest = new TrailingDigest();
  return {
    write: (bytes) => {
      digest.update(bytes);
      stdout.write(bytes);
    },
    commit: () => {
      const { expected, actual } = digest.finish();
      if (equalBytes(expected, actual)) return;
      throw new Error(`expected sha256 [${expected.join(' ')}], got [${actual.join(' ')}]`);
    },
    discard: () => undefined,
  };
}
