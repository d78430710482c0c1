/** A broken invariant: a bug in this program, never an error of the user. */
export class AssertionFailure extends Error {
  override readonly name = 'AssertionFailure';
  /** Identifies the error even if it comes from the sandbox's bundle, which has its own copy of this class. */
  readonly code = 'ERR_ASSERTION';
}

/** Throws {@link AssertionFailure} unless the condition holds. Active in every build. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new AssertionFailure(message);
}
