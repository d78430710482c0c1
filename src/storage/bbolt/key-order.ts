import { stackText } from './errors.ts';
import type { Page } from './page.ts';
import type { Problems } from './problems.ts';
import { compareKeys } from './search.ts';

/** An element whose key is a bound for other keys. */
export interface KeyOf {
  readonly page: Page;
  readonly index: number;
}

/** The page whose keys are checked, for messages. */
export interface KeyPlace {
  readonly page: number;
  readonly type: 'branch' | 'leaf';
  readonly stack: readonly number[];
}

/**
 * The bounds that bbolt's checker applies to a key. The first key of a page must be at least the key of the parent
 * element (`atLeast`). Each key must be greater than the previous key (`after`). It must also be less than the first
 * key of the next subtree (`before`). An undefined bound is not checked.
 */
export interface KeyBounds {
  readonly atLeast: Uint8Array | undefined;
  readonly after: Uint8Array | undefined;
  readonly before: Uint8Array | undefined;
}

/** Reports each bound that a key violates, with bbolt's messages. */
export function reportKey(key: Uint8Array, index: number, bounds: KeyBounds, at: KeyPlace, problems: Problems): void {
  const { atLeast, after, before } = bounds;
  const what = `key[${index}]=(hex)${key.toHex()} on ${at.type} page(${at.page}) needs to be`;
  const stack = stackText(at.stack);
  if (atLeast && Buffer.compare(atLeast, key) > 0) {
    problems.add(`the first ${what} >= the key in the ancestor (${atLeast.toHex()}). Stack: ${stack}`);
  }
  const order = after ? Buffer.compare(after, key) : -1;
  if (after && order >= 0) {
    const found = order > 0 ? '<' : '=';
    problems.add(`${what} > (found ${found}) than previous element (hex)${after.toHex()}. Stack: ${stack}`);
  }
  if (before && Buffer.compare(key, before) >= 0) {
    problems.add(`${what} < than key of the next element in ancestor (hex)${before.toHex()}. Pages stack: ${stack}`);
  }
}

/** Like `reportKey`, for all keys of a leaf. */
export function reportLeaf(
  page: Page,
  atLeast: KeyOf | undefined,
  before: KeyOf | undefined,
  at: KeyPlace,
  problems: Problems,
): void {
  const upper = before && keyOf(before);
  for (let i = 0; i < page.count; i++) {
    const lower = i === 0 && atLeast ? keyOf(atLeast) : undefined;
    const after = i > 0 ? page.key(i - 1) : undefined;
    reportKey(page.key(i), i, { atLeast: lower, after, before: upper }, at, problems);
  }
}

/** Whether an element's key is greater than or equal to `bound`. Fast, because it creates no views of the keys. */
export function isAtLeast(page: Page, index: number, bound: KeyOf | undefined): boolean {
  return !bound || compareKeys(page, index, bound.page, bound.index) >= 0;
}

/** Whether an element's key is less than `bound`. */
export function isBefore(page: Page, index: number, bound: KeyOf | undefined): boolean {
  return !bound || compareKeys(page, index, bound.page, bound.index) < 0;
}

/** Whether all keys of a leaf satisfy the rules of {@link KeyBounds}. */
export function leafKeepsOrder(page: Page, atLeast: KeyOf | undefined, before: KeyOf | undefined): boolean {
  if (page.count === 0) return true;
  return isAtLeast(page, 0, atLeast) && isBefore(page, page.count - 1, before) && page.keysAscend;
}

export function keyOf(element: KeyOf): Uint8Array {
  return element.page.key(element.index);
}
