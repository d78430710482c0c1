/** The number of items that a sentence names by default. */
export const MAX_NAMED = 10;

/** Names the first items and counts the rest, such as `a, b and 3 more`. */
export function listSome(names: readonly string[], max = MAX_NAMED): string {
  const more = names.length > max ? ` and ${names.length - max} more` : '';
  return names.slice(0, max).join(', ') + more;
}
