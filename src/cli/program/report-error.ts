import { isBug } from '../../base/bugs.ts';
import { type Detail, detailsOf, ExplainedError, FileError, isError, messageOf, workError } from '../../base/index.ts';
import { CliError, SilentExit } from '../errors/errors.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import { FlagError, UnknownCommandError } from '../flags/index.ts';
import type { Io } from '../io/io.ts';
import { styles, wantsColor } from '../io/colors.ts';
import type { FailureStyle } from '../io/reporter.ts';
import type { Run } from '../io/run.ts';
import { bugLines, stackLines, wantsStack } from './bug-report.ts';
import { secretMask } from './mask-secrets.ts';

/** What the caller needs after an error has been reported: the exit code, and whether to print the usage. */
export interface Reported {
  readonly exitCode: number;
  readonly showUsage: boolean;
}

/**
 * Reports an error on stderr: `Error: <Go's text>`, followed by indented lines with the cause and a fix.
 * @param argv the command line, whose passwords are masked
 * @param remarks lines about the command line, which come first unless the error has them already
 */
export async function reportError(
  { io, reporter }: Run,
  thrown: unknown,
  argv: readonly string[] = [],
  remarks: readonly string[] = [],
): Promise<Reported> {
  const error = workError(thrown);
  if (error instanceof SilentExit) return { exitCode: error.exitCode, showUsage: false };
  const details = detailsOf(error);
  const exitCode = await exitCodeOf(error);
  const showUsage = error instanceof FlagError || (error instanceof CliError && error.showUsage);
  const isUsageError = showUsage || [error, isError(error) && error.cause].some(isUnknownCommand);
  const newRemarks = remarks.filter((remark) => !details.some(({ text }) => text === remark));
  reporter.reportFailure(`Error: ${messageOf(error)}`, [...newRemarks, ...details, ...traceOf(error, argv, io)], {
    mask: secretMask(argv, isUsageError || exitCode === ExitCode.BadArgs),
    // Colour the whole line at once, so that no escape code interrupts `Error: …` when a script searches terminal output.
    paint: wantsColor(io.stderr, io.env) ? (await styles(io.stderr, io.env)).error : undefined,
    wrap: isUsageError ? await usageWrapper(io.stderr.columns) : undefined,
  });
  return { exitCode, showUsage };
}

/** Reports an error that no code has caught, such as an error in a timer's callback. */
export function reportCrash({ io, reporter }: Run, error: unknown, argv: readonly string[]): void {
  const details = bugLines(error, wantsStack(argv, io.env));
  reporter.reportFailure(`Error: ${messageOf(error)}`, details, { mask: secretMask(argv) });
}

const isUnknownCommand = (error: unknown): boolean => error instanceof UnknownCommandError;

function traceOf(error: unknown, argv: readonly string[], { env }: Io): readonly Detail[] {
  const hasStack = wantsStack(argv, env);
  if (isBug(error)) return bugLines(error, hasStack);
  // An error of no known class may be a bug too, although it is not called one.
  // Only the stack of a file's error shows which step has used the file.
  const isForeseen = (error instanceof ExplainedError && !(error instanceof FileError)) || error instanceof FlagError;
  return hasStack && !isForeseen ? stackLines(error) : [];
}

/** The hints of a usage error are wrapped on every terminal. */
async function usageWrapper(columns: number | undefined): Promise<FailureStyle['wrap']> {
  if (columns === undefined) return undefined;
  const { wrapAdvice } = await import('../printers/wrap-advice.ts');
  return (spans) => wrapAdvice(spans, columns - 2);
}

/** Errors of the command line carry their exit code. */
async function exitCodeOf(error: unknown): Promise<number> {
  if (error instanceof CliError) return error.exitCode;
  const { ClientError } = await import('../../client/index.ts');
  if (!(error instanceof ClientError)) return ExitCode.Error;
  if (error.kind === 'config') return ExitCode.BadArgs;
  return error.kind === 'construction' ? ExitCode.BadConnection : ExitCode.Error;
}
