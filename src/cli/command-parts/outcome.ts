/** Errors of the commands that change many keys in several transactions. */
import { type Detail, detailsOf, messageOf } from '../../base/index.ts';
import { counted } from '../../base/text/plural.ts';
import type { Outcome } from '../../operations/guarded-writer/index.ts';
import { CliError } from '../errors/errors.ts';
import { ExitCode, interruptExitCode } from '../errors/exit-codes.ts';

export const keyCount = (count: number | bigint): string => counted(count, 'key');

interface Stopped {
  /** How far the command got, such as `mv stopped after 64 of 100 keys`. */
  readonly progress: string;
  readonly hints?: readonly Detail[];
  /** Replaces the lines that say whether the outcome is certain, and what has caused the error. */
  readonly explanation?: readonly string[];
  readonly signal: AbortSignal;
}

export function stopError({ error, uncertain }: NonNullable<Outcome['stop']>, stopped: Stopped): CliError {
  const { progress, hints = [], explanation, signal } = stopped;
  const isInterrupt = signal.aborted && error === signal.reason;
  const doubt = uncertain.length > 0 ? ['it is unknown whether one more transaction was applied'] : [];
  return new CliError(
    isInterrupt ? interruptExitCode(signal) : ExitCode.Error,
    `${progress}: ${isInterrupt ? 'interrupted' : messageOf(error)}`,
    { details: [...(explanation ?? [...doubt, ...detailsOf(error)]), ...hints], cause: error },
  );
}
