/**
 * The spaces of Go's unicode.IsSpace and fmt.Scanf, for a character class. JavaScript's \s lacks U+0085 and has U+FEFF,
 * and V8 compiles the exact \p{White_Space} slowly.
 */
export const SPACES = '\t-\r \u0085\u00a0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000';

const SPACE = new RegExp(`[${SPACES}]`);

/** Returns the index of the first character from `from` on that is not a space. */
export function skipSpaces(text: string, from: number): number {
  let at = from;
  while (SPACE.test(text.charAt(at))) at++;
  return at;
}

/** Go's strings.TrimSpace. */
export function trimSpace(text: string): string {
  let end = text.length;
  while (SPACE.test(text.charAt(end - 1))) end--;
  return text.slice(skipSpaces(text, 0), end);
}

/** Returns the word that fmt.Scanf reads for `%s`. */
export const scanWord = (text: string): string => new RegExp(`[^${SPACES}]+`).exec(text)?.[0] ?? '';
