import { collectGarbage } from '../../../base/process/garbage.ts';
import type { PrinterOptions } from '../options.ts';
import type { Sequence } from '../sequence.ts';
import { printTo } from '../sink.ts';
import { type Cell, draw, type Listing } from './draw.ts';
import { wrappingWidth } from '../../io/audience.ts';

/** The text of a long table would otherwise stay in memory until it is as large as the keys themselves. */
const CHARACTERS_PER_COLLECTION = 24_000_000;

/** Prints a table. */
export type Show = (listing: Listing<Cell>) => void;

export function showTo(options: Pick<PrinterOptions, 'out' | 'columns' | 'lacksSize' | 'isAtShell'>): Show {
  const print = printTo(options.out);
  const columns = wrappingWidth(options);
  return (listing) =>
    print((sink) => {
      let characters = 0;
      for (const part of draw(listing, columns, options.isAtShell)) {
        sink.text(part);
        characters += part.length;
        if (characters < CHARACTERS_PER_COLLECTION) continue;
        collectGarbage();
        characters = 0;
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
