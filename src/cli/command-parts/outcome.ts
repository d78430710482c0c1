/** Errors of the commands that change many keys in several transactions. */
import { messageOf, printable } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { ClientError } from '../../client/index.ts';
import type { Outcome, Tally } from '../../operations/edit/index.ts';
import { CliError } from '../errors/errors.ts';
import { ExitCode, interruptExitCode } from '../errors/exit-codes.ts';

export const keyCount = (count: number | bigint): string => (Number(count) === 1 ? '1 key' : `${count} keys`);

/** Returns a heading with the number of keys, followed by the first keys. Returns nothing if there are no keys. */
export function tallyLines(heading: string, { count, first }: Tally): string[] {
  if (count === 0) return [];
  const more = count > first.length ? [`  and ${count - first.length} more`] : [];
  return [`${heading}: ${count}`, ...first.map((key) => `  ${printable(key)}`), ...more];
}

interface Stopped {
  /** How far the command got, such as `mv stopped after 64 of 100 keys`. */
  readonly progress: string;
  readonly hint: string;
  readonly signal: AbortSignal;
}

export function stopError({ error, isUncertain }: NonNullable<Outcome['stop']>, stopped: Stopped): CliError {
  const { progress, hint, signal } = stopped;
  const isInterrupt = signal.aborted && error === signal.reason;
  const causes = error instanceof ClientError ? error.lines() : error instanceof OperationError ? error.details : [];
  const doubt = isUncertain ? ['it is unknown whether one more transaction was applied'] : [];
  return new CliError(
    isInterrupt ? interruptExitCode(signal) : ExitCode.Error,
    `${progress}: ${isInterrupt ? 'interrupted' : messageOf(error)}`,
    { details: [...doubt, ...causes, `hint: ${hint}`], cause: error },
  );
}
