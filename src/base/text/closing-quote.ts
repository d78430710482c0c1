/**
 * Returns the index of the first `"` at or after `from` that no backslash escapes, or -1. `from` is the index after the
 * opening quote. A regular expression would need stack space for each escape, and fail for a few million escapes.
 */
export function closingQuote(text: string, from: number): number {
  for (let end = text.indexOf('"', from); end >= 0; end = text.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (end - backslashes > from && text[end - 1 - backslashes] === '\\') backslashes++;
    if (backslashes % 2 === 0) return end;
  }
  return -1;
}
