import { maxOf } from '../../base/collections/long-lists.ts';
import { displayWidth } from './table/width.ts';

/**
 * Shortens a name to at most `width` columns. It keeps the beginning, the end, and the text around each position at
 * which the name differs from one of `others`. An ellipsis stands for each part that is left out.
 * @param name has no control characters
 * @param others the names that are shown beside it, which may include the name itself
 */
export function shorten(name: string, width: number, others: readonly string[] = []): string {
  return displayWidth(name) <= width ? name : shortenAt(name, width, forksOf([name, ...others]));
}

/** The beginnings after which two names go on differently, by their lengths. */
type Forks = ReadonlyMap<number, ReadonlySet<string>>;

/** In sorted order, each fork is between two neighbours, so the names need not be compared in all pairs. */
function forksOf(names: readonly string[]): Forks {
  const forks = new Map<number, Set<string>>();
  const sorted = [...new Set(names)].sort();
  for (const [at, name] of sorted.slice(1).entries()) {
    const length = sharedLength(name, sorted[at] ?? '');
    forks.getOrInsert(length, new Set()).add(name.slice(0, length));
  }
  return forks;
}

function shortenAt(name: string, width: number, forks: Forks): string {
  const differences = [...forks.keys()].filter((at) => at < name.length && forks.get(at)?.has(name.slice(0, at)));
  const anchors = [...new Set([0, ...differences, name.length - 1])].sort((a, b) => a - b);
  // If not even one character of each difference fits, the first differences give way.
  for (let first = 0; first < anchors.length; first++) {
    for (let radius = width; radius >= 0; radius--) {
      const text = around(name, anchors.slice(first), radius);
      if (displayWidth(text) <= width) return text;
    }
  }
  return '…';
}

function sharedLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}

/** Keeps the characters that are at most `radius` away from an anchor. The anchors are in ascending order. */
function around(name: string, anchors: readonly number[], radius: number): string {
  let [text, end] = ['', 0];
  for (const anchor of anchors) {
    const start = Math.max(end, wholeCharacter(name, anchor - radius, -1));
    // An ellipsis for a single character would save nothing.
    text += start - end > 1 ? '…' : name.slice(end, start);
    end = Math.max(start, wholeCharacter(name, anchor + radius + 1, 1));
    text += name.slice(start, end);
  }
  return text;
}

/** Moves an index by `step` if it is between the two halves of a surrogate pair. */
const wholeCharacter = (name: string, at: number, step: number): number =>
  (name.codePointAt(at - 1) ?? 0) > 0xffff ? at + step : at;

/** A manager gets at least this many columns beside a long prefix, which is enough for kube-controller-manager. */
const MIN_FIRST_WIDTH = 23;

/**
 * Shortens columns of names, so that together they take at most `free` columns of the screen.
 * @param columns the cells of each column, beginning with its title
 */
export function fitNames(columns: readonly (readonly string[])[], free: number): string[][] {
  const [names, ...others] = columns;
  if (names === undefined) return [];
  const needed = widthOf(names);
  const othersNeed = others.reduce((sum, column) => sum + widthOf(column), 0);
  const share =
    others.length === 1 ? Math.max(MIN_FIRST_WIDTH, Math.floor(free * 0.45)) : Math.floor(free / columns.length);
  const width = Math.max(2, Math.min(needed, Math.max(share, free - othersNeed)));
  // The root of Kubernetes' keys says least, so it is the first part to be left out.
  const cells = needed > width ? names.map((name) => name.replace(/^\/registry\/(?=.)/, '…/')) : names;
  const forks = forksOf(needed > width ? cells.slice(1) : []);
  const fitted = cells.map((cell) => (displayWidth(cell) <= width ? cell : shortenAt(cell, width, forks)));
  return [fitted, ...fitNames(others, free - width)];
}

export const widthOf = (cells: readonly string[]): number => maxOf(cells.map((cell) => displayWidth(cell)));
