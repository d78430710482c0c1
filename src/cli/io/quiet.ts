/** `--quiet`: holds a run's output back, until its reporter ends the silence at a warning or a failure. */
import type { Io, Output } from './io.ts';

/** @param hasData whether the user has asked for data on stdout, which is never held back */
export function holdOutput(io: Io, hasData: boolean): { readonly io: Io; readonly endQuiet: () => void } {
  const { stdin, stdout, stderr } = io;
  let heldWrites: (() => void)[] | undefined = [];
  const holding = (output: Output): Output => ({
    isTty: output.isTty,
    columns: output.columns,
    lacksSize: output.lacksSize,
    write(chunk) {
      if (heldWrites === undefined) output.write(chunk);
      else heldWrites.push(() => output.write(chunk));
    },
    hintWidth: () => output.hintWidth?.(),
  });
  return {
    io: {
      ...io,
      stdin: { ...stdin, readSecret: (prompt, output) => stdin.readSecret(prompt, stdin.isTty ? stderr : output) },
      stdout: hasData ? stdout : holding(stdout),
      stderr: holding(stderr),
    },
    endQuiet() {
      const writes = heldWrites ?? [];
      heldWrites = undefined;
      for (const write of writes) write();
    },
  };
}
