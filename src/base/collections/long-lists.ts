/** Use these functions for a list whose length depends on the user's data. Spreading it into a call overflows the stack. */

export function pushAll<Item>(list: Item[], items: Iterable<Item>): void {
  for (const item of items) list.push(item);
}

/** Like `Math.max`, it returns -Infinity for an empty list. */
export const maxOf = (numbers: readonly number[]): number => numbers.reduce((a, b) => Math.max(a, b), -Infinity);

/** Like `Math.min`, it returns Infinity for an empty list. */
export const minOf = (numbers: readonly number[]): number => numbers.reduce((a, b) => Math.min(a, b), Infinity);
