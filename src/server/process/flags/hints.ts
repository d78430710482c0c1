import { isError, TextError } from '../../../base/index.ts';

/** A value is invalid. The message is etcd's, and the hint says what would be valid. */
export class HintedError extends TextError {
  readonly hint: string;

  constructor(message: string, hint: string) {
    super(message);
    this.hint = hint;
  }
}

/** A value is not in its closed set. */
export class ClosedSetError extends HintedError {
  constructor(message: string, validValues: readonly string[]) {
    super(message, `the valid values are ${validValues.join(', ')}`);
  }
}

/** Returns the hint of the error, or of one of its causes. */
export function hintOf(error: unknown): string | undefined {
  if (error instanceof HintedError) return error.hint;
  return isError(error) ? hintOf(error.cause) : undefined;
}
