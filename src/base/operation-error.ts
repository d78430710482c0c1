import { ExplainedError, type ExplainedOptions } from './explained-error.ts';

/** An operation was refused or could not be completed. */
export class OperationError<Reason extends string = string> extends ExplainedError {
  /** The kind of failure, for programs. */
  readonly reason: Reason;

  constructor(reason: Reason, message: string, options?: ExplainedOptions) {
    super(message, options);
    this.name = 'OperationError';
    this.reason = reason;
  }
}
