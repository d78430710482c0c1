import { type Detail, ExplainedError, type ExplainedOptions, hint, messageOf } from '../../base/index.ts';
import { ExitCode } from './exit-codes.ts';

/** A failure with its `Error: …` message and exit code. */
export class CliError extends ExplainedError {
  readonly exitCode: number;
  /** Whether to print the command's usage on stderr, as for flag errors. */
  readonly showUsage: boolean;

  constructor(exitCode: number, message: string, options: ExplainedOptions & { showUsage?: boolean } = {}) {
    super(message, options);
    this.name = 'CliError';
    this.exitCode = exitCode;
    this.showUsage = options.showUsage ?? false;
  }
}

/** A read that needs a key has found none. */
export class NoSuchKeyError extends CliError {
  constructor(details: readonly Detail[] = [], message = 'no such key') {
    super(ExitCode.Error, message, { details });
  }

  /** With `--must-exist`, a missing key is a false condition, which a script can tell from a failed request. */
  withExitCodeFor({ mustExist }: { readonly mustExist: boolean }): CliError {
    return mustExist ? new CliError(ExitCode.ConditionFalse, this.message, { details: this.details }) : this;
  }
}

/** Ends the command with an exit code but no `Error:` line, because the failure has already been reported. */
export class SilentExit extends Error {
  readonly exitCode: number;

  constructor(exitCode: number) {
    super(`exit code ${exitCode}`);
    this.name = 'SilentExit';
    this.exitCode = exitCode;
  }
}

/** A failure with exit code 1. */
export const commandError = (message: string, details: readonly Detail[] = [], cause?: unknown): CliError =>
  new CliError(ExitCode.Error, message, { details, cause });

/** Keeps the message of an error, and replaces its details. The exit code is 1, unless it is a `CliError` already. */
export const withDetails = (error: unknown, details: readonly Detail[]): CliError =>
  new CliError(error instanceof CliError ? error.exitCode : ExitCode.Error, messageOf(error), {
    details,
    cause: error,
  });

export const badArgs = (message: string, details: readonly Detail[] = []): CliError =>
  new CliError(ExitCode.BadArgs, message, { details });
export const badFeature = (message: string, details: readonly Detail[] = []): CliError =>
  new CliError(ExitCode.BadFeature, message, { details });
export const invalidInput = (message: string, details: readonly Detail[] = []): CliError =>
  new CliError(ExitCode.InvalidInput, message, { details });

/** The details of an error whose first line is Go's, and does not list the closed set from which a value has to come. */
export const validValues = (values: readonly string[], noun = 'valid values'): Detail[] => [
  hint`the ${noun} are ${values.join(', ')}`,
];
