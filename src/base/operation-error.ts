/** An operation was refused or could not be completed. `details` are lines with the cause and how to continue. */
export class OperationError<Reason extends string = string> extends Error {
  readonly reason: Reason;
  readonly details: readonly string[];

  constructor(reason: Reason, message: string, options: { details?: readonly string[]; cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = 'OperationError';
    this.reason = reason;
    this.details = options.details ?? [];
  }
}
