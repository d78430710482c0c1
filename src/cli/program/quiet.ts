/** `--quiet`: holds a run's output back until the run warns or fails. */
import { ExitCode } from '../errors/exit-codes.ts';
import type { Io, Output } from '../io/io.ts';
import type { Run } from './target/target.ts';

/** @param hasData whether the user has asked for data on stdout, which is never held back */
export async function runQuietly(run: Run, hasData: boolean, start: (run: Run) => Promise<number>): Promise<number> {
  const { stdin, stdout, stderr } = run.io;
  let heldWrites: (() => void)[] | undefined = [];
  const endQuiet = (): void => {
    for (const write of heldWrites ?? []) write();
    heldWrites = undefined;
  };
  const holding = (output: Output): Output => ({
    isTty: output.isTty,
    columns: output.columns,
    lacksSize: output.lacksSize,
    write(chunk) {
      if (heldWrites === undefined) output.write(chunk);
      else heldWrites.push(() => output.write(chunk));
    },
  });
  const quiet = {
    ...run.io,
    stdin: { ...stdin, readSecret: (prompt, output) => stdin.readSecret(prompt, stdin.isTty ? stderr : output) },
    stdout: hasData ? stdout : holding(stdout),
    stderr: holding(stderr),
    endQuiet,
  } satisfies Io;
  const reporter = run.io.reporter.forAudience(quiet);
  let exitCode: number = ExitCode.Error;
  try {
    exitCode = await start({ ...run, io: { ...quiet, reporter } });
    return exitCode;
  } finally {
    if (exitCode !== ExitCode.Success) {
      endQuiet();
      reporter.release();
    }
  }
}
