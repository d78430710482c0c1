import { collectGarbage } from '../../../base/process/garbage.ts';
import type { PrinterOptions } from '../options.ts';
import type { Sequence } from '../sequence.ts';
import { printTo } from '../sink.ts';
import { type Cell, draw, type Listing } from './draw.ts';
import { wrappingWidth } from '../../io/audience.ts';

/**
 * The printed text of a long table would stay in memory until it is larger than the keys themselves. Collecting it takes
 * time, which is worthwhile only after `first` characters.
 */
const CHARACTERS_PER_COLLECTION = { first: 50_000_000, later: 4_000_000 };

/** Prints a table. */
export type Show = (listing: Listing<Cell>) => void;

export function showTo(options: Pick<PrinterOptions, 'out' | 'columns' | 'lacksSize' | 'isAtShell'>): Show {
  const print = printTo(options.out);
  const columns = wrappingWidth(options);
  return (listing) =>
    print((sink) => {
      let untilCollection = CHARACTERS_PER_COLLECTION.first;
      for (const part of draw(listing, columns, options.isAtShell)) {
        sink.text(part);
        untilCollection -= part.length;
        if (untilCollection > 0) continue;
        collectGarbage();
        untilCollection = CHARACTERS_PER_COLLECTION.later;
      }
    });
}

/** Creates the row of each item lazily, when it is read. */
export const rowsOf = <Item, Text extends Cell>(
  items: Sequence<Item>,
  row: (item: Item) => readonly Text[],
): Iterable<readonly Text[]> => ({
  *[Symbol.iterator]() {
    for (const item of items) yield row(item);
  },
});
