import type { PrinterOptions } from '../options.ts';
import type { Sequence } from '../sequence.ts';
import { printTo } from '../sink.ts';
import { draw, type Listing } from './draw.ts';

/** Prints a table. */
export type Show = (listing: Listing) => void;

type TableOptions = Pick<PrinterOptions, 'out' | 'columns' | 'lacksSize'>;

/** Returns the maximum width of a table, or undefined if there is no limit. */
export const tableWidth = ({ columns, lacksSize }: TableOptions): number | undefined =>
  lacksSize === true ? undefined : columns;

export function showTo(options: TableOptions): Show {
  const print = printTo(options.out);
  const columns = tableWidth(options);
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
