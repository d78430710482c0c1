import { TextError } from '../../base/index.ts';

/**
 * The limits of our decoder that a valid object can exceed.
 * - `json`: the value is nested too deeply, or has a number that JSON cannot express
 * - `time`: a time is outside the years 0 to 9999
 * - `field-type`: a field has another type than in our schema, as happens if its type changed between releases
 */
export type DecoderLimit = 'json' | 'time' | 'field-type';

/** Our decoder refuses a value that the API server may accept. */
export class DecoderLimitError extends TextError {
  readonly limit: DecoderLimit;

  constructor(limit: DecoderLimit, message: string) {
    super(message);
    this.limit = limit;
  }
}

const MAX_DEPTH = 500;

export function checkDepth(depth: number): void {
  if (depth > MAX_DEPTH) throw new DecoderLimitError('json', `it nests deeper than ${MAX_DEPTH} levels`);
}

export function finite(number: number): number {
  if (!Number.isFinite(number)) throw new DecoderLimitError('json', `it has the number ${number}, which JSON lacks`);
  return number;
}
