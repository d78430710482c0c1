/** Returns undefined if `read` throws. It is meant for reads whose failure is expected, and needs no explanation. */
export function attempt<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
