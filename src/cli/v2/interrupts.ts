import { SilentExit } from '../errors/errors.ts';
import { interruptExitCode } from '../errors/exit-codes.ts';
import type { Run } from '../io/run.ts';

/** Runs work that ends when its signal fires. As in Go, the command then succeeds after Ctrl-C, but not after SIGTERM. */
export async function untilInterrupted(
  { io, reporter }: Run,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  // A blocked write would keep the signal from being handled.
  await io.useOutput?.({ isReport: false, runsLong: true, reporter });
  const signal = io.interrupts();
  try {
    await work(signal);
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  if (signal.reason === 'SIGTERM') throw new SilentExit(interruptExitCode(signal));
}
