import type { PrinterOptions } from '../options.ts';
import type { Sequence } from '../sequence.ts';
import { printTo } from '../sink.ts';
import { draw, type Listing } from './draw.ts';

/** Prints a table. */
export type Show = (listing: Listing) => void;

export function showTo({ out, columns }: Pick<PrinterOptions, 'out' | 'columns'>): Show {
  const print = printTo(out);
  return (listing) =>
    print((sink) => {
      for (const part of draw(listing, columns)) sink.text(part);
    });
}

/** Creates the row of each item lazily, when it is read. */
export const rowsOf = <Item>(
  items: Sequence<Item>,
  row: (item: Item) => readonly string[],
): Iterable<readonly string[]> => ({
  *[Symbol.iterator]() {
    for (const item of items) yield row(item);
  },
});
