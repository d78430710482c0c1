/** Filters and maps lists, and names their items in findings. */

/** The maximum number of items that a finding names, and that a fix has commands for. */
export const MAX_NAMED = 10;

export function listSome(names: readonly string[]): string {
  const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : '';
  return names.slice(0, MAX_NAMED).join(', ') + more;
}

export async function filterAsync<Item>(items: readonly Item[], keeps: (item: Item) => Promise<boolean>) {
  const kept = await Promise.all(items.map(keeps));
  return items.filter((_, at) => kept[at]);
}

/** Maps all items at the same time. */
export const flatMapAsync = async <Item, Result>(
  items: readonly Item[],
  map: (item: Item) => Promise<readonly Result[]>,
): Promise<Result[]> => (await Promise.all(items.map(map))).flat();
