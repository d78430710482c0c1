import { escapeControls, inputLimits } from '../../base/index.ts';
import { commandError } from '../errors/errors.ts';
import type { Io } from './io.ts';

/** A confirmation prompt before an irreversible change. */
export interface Question {
  /** One or more lines that end with the question, e.g. `Delete 348 keys under /registry/?` */
  readonly text: string;
  /** The text that the user must type to continue, such as the name of a context. By default `y` or `yes`. */
  readonly expected?: string;
}

/** Whether a user can answer a prompt, which requires that stdin and stderr are both terminals. */
export const canAsk = ({ stdin, stderr }: Pick<Io, 'stdin' | 'stderr'>): boolean => stdin.isTty && stderr.isTty;

/**
 * Prompts on stderr, and returns if the answer is yes. There is no prompt with `--yes` or without a terminal, so that
 * scripts keep working. Call it before `io.interrupts()`, so that Ctrl-C ends the process at once.
 * @param yes the value of `--yes` (`context.settings.yes`)
 * @throws {CliError} exit code 1 for any other answer, Enter, or the end of the input
 */
export async function confirm(
  io: Pick<Io, 'stdin' | 'stderr'>,
  yes: boolean,
  { text, expected }: Question,
): Promise<void> {
  if (yes || !canAsk(io)) return;
  io.stderr.write(escapeControls(expected === undefined ? `${text} [y/N] ` : `${text}\nType ${expected} to go on: `));
  const line = await io.stdin.readLine(inputLimits.answer);
  if (!line.endsWith('\n')) io.stderr.write('\n');
  const answer = line.endsWith('\n') ? line.trim() : '';
  const isYes = expected === undefined ? /^y(es)?$/i.test(answer) : answer === expected;
  if (!isYes) throw commandError('not confirmed: nothing was done');
}
