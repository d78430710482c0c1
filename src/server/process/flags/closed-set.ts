import { isError, TextError } from '../../../base/index.ts';

/** A value is not in its closed set. The message is etcd's, which does not list the set. */
export class ClosedSetError extends TextError {
  readonly validValues: readonly string[];

  constructor(message: string, validValues: readonly string[]) {
    super(message);
    this.validValues = validValues;
  }
}

/** Lists the valid values, if the error or one of its causes is a ClosedSetError. */
export function closedSetHint(error: unknown): string | undefined {
  if (error instanceof ClosedSetError) return `the valid values are ${error.validValues.join(', ')}`;
  return isError(error) ? closedSetHint(error.cause) : undefined;
}
