/** Computes a value once for each key. Unless `keyOf` is given, the key is the first argument. */
export function memoize<Args extends unknown[], Value>(
  compute: (...args: Args) => Value,
  keyOf: (...args: NoInfer<Args>) => unknown = (...args) => args[0],
): (...args: Args) => Value {
  const values = new Map<unknown, Value>();
  return (...args) => values.getOrInsertComputed(keyOf(...args), () => compute(...args));
}
