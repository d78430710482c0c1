/** `Map.groupBy`, with a type that says that no group is empty. */
export const groupBy = <Item>(items: readonly Item[], keyOf: (item: Item) => string): Map<string, [Item, ...Item[]]> =>
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a group exists only because of its first item
  Map.groupBy(items, (item) => keyOf(item)) as Map<string, [Item, ...Item[]]>;
