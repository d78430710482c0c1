import { asMessage, type Detail, type Message } from './advice/message.ts';
import { isError, workError } from './text/text-error.ts';

export interface ExplainedOptions {
  readonly details?: readonly Detail[] | undefined;
  readonly cause?: unknown;
}

/** The base class of the errors that users see. `message` is the first line, and is Go's text where Go has one. */
export class ExplainedError extends Error {
  /** The causes, hints and notes that are printed below the first line. */
  readonly details: readonly Message[];

  constructor(message: string, { details = [], cause }: ExplainedOptions = {}) {
    super(message, cause === undefined ? undefined : { cause: workError(cause) });
    this.details = details.map(asMessage);
  }
}

/** Returns the details of any thrown value. An error of another class has the details of its cause. */
export function detailsOf(thrown: unknown): readonly Message[] {
  const error = workError(thrown);
  if (error instanceof ExplainedError) return error.details;
  return isError(error) ? detailsOf(error.cause) : [];
}
