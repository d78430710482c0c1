/**
 * An error for text that cannot be parsed. If Go has a message for the same error, ours is identical, because scripts
 * match on it.
 */
export class TextError extends Error {
  override readonly name = 'TextError';
}

/**
 * Replaces `instanceof Error`. Jest runs our code in a realm with its own `Error`, from which the errors of Node's own
 * modules do not inherit. To tell the built-in kinds of error apart, compare their `name`.
 */
export const isError = (value: unknown): value is Error =>
  value instanceof Error || ['[object Error]', '[object DOMException]'].includes(Object.prototype.toString.call(value));

export const isAggregateError = (value: unknown): value is AggregateError =>
  isError(value) && value.name === 'AggregateError';

/** Returns the message of any thrown value. */
export const messageOf = (error: unknown): string => (isError(error) ? error.message : String(error));

/** Returns the code of any thrown value, such as `ENOENT`, if the code is a string. */
export function codeOf(error: unknown): string | undefined {
  if (typeof error !== 'object' || error === null || !('code' in error)) return undefined;
  return typeof error.code === 'string' ? error.code : undefined;
}
