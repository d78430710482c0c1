import { OperationError } from '../../base/operation-error.ts';
import { isBug } from '../../base/bugs.ts';
import { type Advice, advice, messageOf } from '../../base/index.ts';
import { CliError, SilentExit, withDetails } from '../errors/errors.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import { FlagError, UnknownCommandError } from '../flags/index.ts';
import type { Io } from '../io/io.ts';
import { styles, wantsColor } from '../io/colors.ts';
import { safeFor } from '../io/terminal-text.ts';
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
  io: Io,
  error: unknown,
  argv: readonly string[] = [],
  remarks: readonly string[] = [],
): Promise<Reported> {
  if (error instanceof SilentExit) return { exitCode: error.exitCode, showUsage: false };
  const known = await asCliError(error);
  const failure = known ?? (await otherFailure(error));
  const mask = secretMask(argv, isUsageError(failure) || failure.exitCode === ExitCode.BadArgs);
  const shown = (text: string): string => safeFor(io.stderr, mask(text));
  // Colour the whole line at once, so that no escape code interrupts `Error: …` when a script searches terminal output.
  const paint = await errorPaint(io);
  io.stderr.write(`${paint(`Error: ${shown(failure.message)}`)}\n`);
  const details = [...remarks.filter((remark) => !failure.details.includes(remark)), ...failure.details];
  const { adviser, stderr } = io;
  if (stderr.columns !== undefined && isUsageError(failure)) await writeWrapped(io, details, shown, stderr.columns);
  else for (const detail of details) adviser.write(stderr, advice`  ${detail}`, mask);
  const hasStack = wantsStack(argv, io.env);
  // An error of no known class may be a bug too, although it is not called one.
  const lines = isBug(error) ? bugLines(error, hasStack) : hasStack && !known ? stackLines(error) : [];
  for (const line of lines) stderr.write(`  ${shown(adviser.text(line))}\n`);
  return { exitCode: failure.exitCode, showUsage: failure.showUsage };
}

/** Returns the report of an error that no code has caught, such as an error in a timer's callback. */
export function crashReport(io: Io, error: unknown, argv: readonly string[]): string {
  const lines = [`Error: ${messageOf(error)}`, ...bugLines(error, wantsStack(argv, io.env))];
  return safeFor(io.stderr, secretMask(argv)(`${lines.map(io.adviser.text).join('\n  ')}\n`));
}

const isUsageError = ({ showUsage, cause }: CliError): boolean => showUsage || cause instanceof UnknownCommandError;

/** Wraps the hints of a usage error on a terminal. */
async function writeWrapped(io: Io, details: readonly Advice[], shown: (text: string) => string, columns: number) {
  const { wrapAdvice } = await import('../printers/wrap-advice.ts');
  for (const detail of details) {
    const spans = io.adviser.spans(detail).map((span) => ({ ...span, text: shown(span.text) }));
    for (const line of wrapAdvice(spans, columns - 2)) io.stderr.write(`  ${line}\n`);
  }
}

/** The only place that maps errors to exit codes. */
async function asCliError(error: unknown): Promise<CliError | undefined> {
  if (error instanceof CliError) return error;
  if (error instanceof FlagError) return new CliError(ExitCode.Error, error.message, { showUsage: true, cause: error });
  const { ClientError } = await import('../../client/index.ts');
  if (error instanceof ClientError) {
    return new CliError(exitCodeOf(error.kind), error.message, { details: error.lines(), cause: error });
  }
  return error instanceof OperationError ? withDetails(error, error.advice) : undefined;
}

async function otherFailure(error: unknown): Promise<CliError> {
  const { offlineHints } = await import('./offline-hints.ts');
  return withDetails(error, offlineHints(error));
}

function exitCodeOf(kind: string): number {
  if (kind === 'config') return ExitCode.BadArgs;
  if (kind === 'construction') return ExitCode.BadConnection;
  return ExitCode.Error;
}

async function errorPaint(io: Io): Promise<(text: string) => string> {
  if (!wantsColor(io.stderr, io.env)) return (text) => text; // avoids loading chalk
  return (await styles(io.stderr, io.env)).error;
}
