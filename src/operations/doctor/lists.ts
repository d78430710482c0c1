/** Filters and maps lists with asynchronous functions. */

export async function filterAsync<Item>(items: readonly Item[], keeps: (item: Item) => Promise<boolean>) {
  const kept = await Promise.all(items.map(keeps));
  return items.filter((_, at) => kept[at]);
}

/** Maps all items at the same time. */
export const flatMapAsync = async <Item, Result>(
  items: readonly Item[],
  map: (item: Item) => Promise<readonly Result[]>,
): Promise<Result[]> => (await Promise.all(items.map(map))).flat();
