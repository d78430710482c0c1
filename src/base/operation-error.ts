import type { Advice } from './advice/advice.ts';
import { adviceText } from './advice/render.ts';

/** An operation was refused or could not be completed. */
export class OperationError<Reason extends string = string> extends Error {
  /** The kind of failure, for programs. */
  readonly reason: Reason;
  /** Lines with the cause, and with how to continue. */
  readonly details: readonly string[];
  /** The same lines, for a printer that knows the connection of their commands. @hidden */
  readonly advice: readonly Advice[];

  constructor(reason: Reason, message: string, options: { details?: readonly Advice[]; cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = 'OperationError';
    this.reason = reason;
    this.advice = options.details ?? [];
    this.details = this.advice.map((line) => adviceText(line));
  }
}
