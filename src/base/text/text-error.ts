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

/**
 * If both the work of a block and a release by `using` fail, the language throws a SuppressedError, which has no message
 * and none of our classes. Returns the error of the work in that case, and any other value as it is. Call it before you
 * test the class of an error that may have passed the `using` of a file.
 */
export const workError = (thrown: unknown): unknown =>
  isError(thrown) && thrown.name === 'SuppressedError' ? workError(Reflect.get(thrown, 'suppressed')) : thrown;

/** Returns any thrown value as an Error. */
export function asError(thrown: unknown): Error {
  const error = workError(thrown);
  return isError(error) ? error : new Error(String(error));
}

/** Returns the message of any thrown value. */
export const messageOf = (thrown: unknown): string => (isError(thrown) ? asError(thrown).message : String(thrown));

/** Returns the code of any thrown value, such as `ENOENT`, if the code is a string. */
export function codeOf(thrown: unknown): string | undefined {
  const error = workError(thrown);
  if (typeof error !== 'object' || error === null || !('code' in error)) return undefined;
  return typeof error.code === 'string' ? error.code : undefined;
}
