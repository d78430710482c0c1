import { messageText } from '../../base/advice/render.ts';
import { OperationError as InternalError } from '../../base/operation-error.ts';

/** An operation was refused or could not be completed. */
export class OperationError<Reason extends string = string> extends Error {
  override readonly name = 'OperationError';
  /** The kind of failure, for programs. */
  readonly reason: Reason;
  /** Lines with the cause, and with how to continue. */
  readonly details: readonly string[];

  constructor(reason: Reason, message: string, options: { details?: readonly string[]; cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.reason = reason;
    this.details = options.details ?? [];
  }
}

/** Converts an operation's failure to the error that the library throws. Its suggested commands get no connection. */
export function toOperationError(error: unknown): unknown {
  if (!(error instanceof InternalError)) return error;
  const details = error.details.map((detail) => messageText(detail, {}));
  return new OperationError(error.reason, error.message, { details, cause: error.cause });
}
