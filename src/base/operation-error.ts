/** An operation was refused or could not be completed. */
export class OperationError<Reason extends string = string> extends Error {
  /** The kind of failure, for programs. */
  readonly reason: Reason;
  /** Lines with the cause, and with how to continue. */
  readonly details: readonly string[];

  constructor(reason: Reason, message: string, options: { details?: readonly string[]; cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = 'OperationError';
    this.reason = reason;
    this.details = options.details ?? [];
  }
}
