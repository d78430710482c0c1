/** What a command needs to work on files until it is interrupted. */
import { workError } from '../../base/index.ts';
import { SilentExit } from '../errors/errors.ts';
import { interruptExitCode } from '../errors/exit-codes.ts';

/** Runs `work`. If it fails after an interrupt, the command ends with the exit code of the signal. */
export async function orInterrupted<T>(signal: AbortSignal, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw signal.aborted ? new SilentExit(interruptExitCode(signal)) : workError(error);
  }
}
