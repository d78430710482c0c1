/** A numbered list of edits inside the one line of a fix. The printers load this file, so it loads no other code. */

const markOf = (at: number): string => ` (${at + 1}) `;

/** @param place where all edits are made, such as `in FILE`. It is empty if each edit names its own place. */
export const editList = (place: string, edits: readonly string[]): string =>
  `make these edits${place && ` ${place}`}:${edits.map((text, at) => markOf(at) + text).join('')}`;

/** Splits a fix into the text before its list, the edits, and the steps after the list. A fix without a list stays whole. */
export function partsOfFix(fix: string): string[] {
  const parts: string[] = [];
  let rest = fix;
  for (let at = rest.indexOf(`:${markOf(0)}`) + 1; at > 0; at = rest.indexOf(markOf(parts.length))) {
    parts.push(rest.slice(0, at));
    rest = rest.slice(at + 1);
  }
  const end = parts.length === 0 ? -1 : rest.indexOf('; ');
  return [...parts, ...(end < 0 ? [rest] : [rest.slice(0, end), rest.slice(end + 2)])];
}
