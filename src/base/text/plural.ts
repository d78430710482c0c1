/** Chooses the form of a word for a count: `plural(2, 'key')` is `keys`, and `plural(1, 'is', 'are')` is `is`. */
export const plural = (count: number | bigint, one: string, many = `${one}s`): string =>
  Number(count) === 1 ? one : many;

/** Returns a count with its words: `1 key`, `2 keys`. */
export const counted = (count: number | bigint, one: string, many?: string): string =>
  `${count} ${plural(count, one, many)}`;
