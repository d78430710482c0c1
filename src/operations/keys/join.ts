import { compareBytes } from '../../base/index.ts';

interface Keyed {
  readonly key: Uint8Array;
}

const itemOf = <Item>(result: IteratorResult<Item, unknown>): Item | undefined =>
  result.done ? undefined : result.value;

/** Merges two listings that are in key order. Yields each key once, with its entry in each listing. */
export async function* joinKeys<First extends Keyed, Second extends Keyed>(
  first: AsyncIterator<First, unknown> | Iterator<First, unknown>,
  second: AsyncIterator<Second, unknown>,
): AsyncGenerator<readonly [First | undefined, Second | undefined]> {
  let a = itemOf(await first.next());
  let b = itemOf(await second.next());
  while (a !== undefined || b !== undefined) {
    const order = a === undefined ? 1 : b === undefined ? -1 : compareBytes(a.key, b.key);
    yield [order <= 0 ? a : undefined, order >= 0 ? b : undefined];
    if (order <= 0) a = itemOf(await first.next());
    if (order >= 0) b = itemOf(await second.next());
  }
}
