import { utf8Encode } from './utf8.ts';

const farthest = 2;

/**
 * Returns the names similar to what the user typed, in their original order: within two edits, or
 * with the typed text as a prefix. Ignores case. cobra suggests commands the same way.
 */
export function suggest(typed: string, names: readonly string[]): string[] {
  const lower = typed.toLowerCase();
  return names.filter((name) => editDistance(typed, name) <= farthest || name.toLowerCase().startsWith(lower));
}

/**
 * Returns the flag that the user most likely meant, or undefined. That is the closest name within two edits, if the
 * edits change less than half of the name. Otherwise it is the only name that begins with the typed text.
 */
export function nearestFlag(typed: string, names: readonly string[]): string | undefined {
  const [nearest] = names
    .map((name) => ({ name, distance: isSwapped(typed, name) ? 1 : editDistance(typed, name) }))
    .filter(({ name, distance }) => distance <= farthest && distance * 2 < name.length)
    .sort((a, b) => a.distance - b.distance);
  if (nearest !== undefined) return nearest.name;
  const longer = typed === '' ? [] : names.filter((name) => name.startsWith(typed.toLowerCase()));
  return longer.length === 1 ? longer[0] : undefined;
}

/** Whether swapping two adjacent letters gives the name. */
const isSwapped = (typed: string, name: string): boolean =>
  typed.length === name.length &&
  typed
    .split('')
    .some((letter, at) => `${typed.slice(0, at)}${typed.charAt(at + 1)}${letter}${typed.slice(at + 2)}` === name);

/** Levenshtein distance in bytes, ignoring case. */
export function editDistance(a: string, b: string): number {
  const from = utf8Encode(a.toLowerCase());
  const to = utf8Encode(b.toLowerCase());
  let row = Array.from({ length: to.length + 1 }, (_, j) => j);
  from.forEach((byte, i) => {
    const next = [i + 1];
    to.forEach((other, j) => {
      const replaced = (row[j] ?? 0) + (byte === other ? 0 : 1);
      next.push(Math.min(replaced, (row[j + 1] ?? 0) + 1, (next[j] ?? 0) + 1));
    });
    row = next;
  });
  return row[to.length] ?? 0;
}
