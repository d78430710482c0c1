export interface RetryRule {
  /** How often the work runs at most. */
  readonly attempts: number;
  /** Whether an error is worth another attempt. Other errors are thrown at once. */
  readonly when: (error: unknown) => boolean;
  /** Returns the error to throw if the last attempt has failed in that way too. The default is its own error. */
  readonly exhausted?: (error: unknown) => unknown;
}

/** Repeats work that has failed, without a pause. @param work gets the number of its attempt, from 1 */
export async function retry<T>(
  { attempts, when, exhausted }: RetryRule,
  work: (attempt: number) => Promise<T>,
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await work(attempt);
    } catch (error) {
      if (!when(error)) throw error;
      if (attempt >= attempts) throw exhausted?.(error) ?? error;
    }
  }
}
