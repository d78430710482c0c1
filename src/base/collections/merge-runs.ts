/**
 * Merges sorted runs. Of items that rank equally, those of earlier runs come first. The runs are merged in pairs, so
 * that each item passes few comparisons.
 */
export function mergeRuns<Item>(runs: readonly Iterable<Item>[], rankOf: (item: Item) => string): Iterable<Item> {
  if (runs.length < 2) return runs[0] ?? [];
  const middle = runs.length >> 1;
  return mergeTwo(mergeRuns(runs.slice(0, middle), rankOf), mergeRuns(runs.slice(middle), rankOf), rankOf);
}

function* mergeTwo<Item>(
  earlier: Iterable<Item>,
  later: Iterable<Item>,
  rankOf: (item: Item) => string,
): Generator<Item, undefined> {
  const items = earlier[Symbol.iterator]();
  let next = items.next();
  for (const item of later) {
    for (; next.done !== true && rankOf(next.value) <= rankOf(item); next = items.next()) yield next.value;
    yield item;
  }
  for (; next.done !== true; next = items.next()) yield next.value;
}
