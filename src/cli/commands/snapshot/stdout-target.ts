import { dirname } from 'node:path';
import { hint } from '../../../base/index.ts';
import { within } from '../../../client/index.ts';
import { badArgs } from '../../errors/errors.ts';
import type { Io } from '../../io/io.ts';

/** Beyond this amount, the download waits for the reader. A compaction cannot harm a snapshot that is being sent. */
const MAX_PENDING_BYTES = 2 * 1024 * 1024;

/** @throws {CliError} exit code 128 if stdout is a terminal */
export function stdoutTarget({ stdout }: Pick<Io, 'stdout'>, signal: AbortSignal) {
  if (stdout.isTty)
    throw badArgs('"-" writes a snapshot to stdout, which is a terminal: redirect stdout to a file or a pipe', [
      hint`kubectl exec -t creates a terminal: use -i without -t`,
    ]);
  const file = stdout.redirectedTo?.();
  return {
    directory: file && dirname(file),
    write: async (bytes: Uint8Array): Promise<void> => {
      stdout.write(bytes);
      const pending = stdout.pending?.();
      if (pending !== undefined) while (pending.bytes > MAX_PENDING_BYTES) await within(pending.progress(), { signal });
    },
  };
}
