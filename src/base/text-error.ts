/**
 * An error for text that cannot be parsed. If Go has a message for the same error, ours is identical, because scripts
 * match on it.
 */
export class TextError extends Error {
  override readonly name = 'TextError';
}

/** Returns the message of any thrown value. */
export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/**
 * Returns the code of any thrown value, such as `ENOENT`, if the code is a string. It does not test `instanceof Error`,
 * because under Jest the errors of Node's own modules come from another realm.
 */
export function codeOf(error: unknown): string | undefined {
  if (typeof error !== 'object' || error === null || !('code' in error)) return undefined;
  return typeof error.code === 'string' ? error.code : undefined;
}
