import { TextError } from '../../base/index.ts';

/**
 * The limits of our decoder that a valid object can exceed.
 * - `depth`: the value is nested too deeply
 * - `time`: a time is outside the years 0 to 9999
 * - `field-type`: a field has another type than in our schema, as happens if its type changed between releases
 */
export type DecoderLimit = 'depth' | 'time' | 'field-type';

/** Our decoder refuses a value that the API server may accept. */
export class DecoderLimitError extends TextError {
  readonly limit: DecoderLimit;

  constructor(limit: DecoderLimit, message: string) {
    super(message);
    this.limit = limit;
  }
}
