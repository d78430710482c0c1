/** The natural widths of a column, in characters on the terminal. */
export interface ColumnWidths {
  readonly title: number;
  /** Width of the longest word in the title. */
  readonly titleWord: number;
  /** Width of the widest cell. */
  readonly cell: number;
  /** Width of the longest URL that has to stay on one line. */
  readonly url?: number;
}

/** Columns that are drawn next to each other. */
export type Block = readonly Placed[];

export interface Placed {
  /** Index in the list of all columns. */
  readonly column: number;
  readonly width: number;
}

// Wide enough for an address or an ID on one line. Only longer cells, such as lists of URLs or errors, are wrapped.
const cellFloor = 24;
/** To avoid a split, cells are wrapped down to this width. A number or an ID stays on one line, so that it can be copied. */
const narrowFloor = 10;
const idWidth = 16;

/**
 * Fits columns into a maximum width. First makes the widest columns narrower, so that their cells
 * wrap. If that is not enough, splits the columns into several blocks. Each block starts with the
 * first column, which identifies the row.
 * @param columns the maximum width of a block in characters, including its borders
 */
export function fit(widths: readonly ColumnWidths[], columns: number): readonly Block[] {
  const floors = widths.map(({ titleWord, cell, url = 0 }) => Math.max(titleWord, url, Math.min(cell, cellFloor)));
  return split(floors, columns).map((members) => place(members, widths, floors, columns));
}

/** Fits the columns that are not empty into one block, or returns undefined if their cells would get too narrow. */
export function fitWhole(
  widths: readonly ColumnWidths[],
  isText: readonly boolean[],
  columns: number,
): Block | undefined {
  const members = widths.flatMap(({ cell }, column) => (cell > 0 || column === 0 ? [column] : []));
  const floors = widths.map(({ titleWord, cell, url = 0 }, column) =>
    Math.max(titleWord, url, isText[column] || cell > idWidth ? Math.min(cell, narrowFloor) : cell),
  );
  const fits = blockWidth(members.map((column) => floors[column] ?? 0)) <= columns;
  // The titles wrap first, because the cells need the room.
  const wrapped = widths.map((each) => ({ ...each, title: each.titleWord }));
  return fits ? place(members, wrapped, floors, columns) : undefined;
}

function place(
  members: readonly number[],
  widths: readonly ColumnWidths[],
  floors: readonly number[],
  columns: number,
): Block {
  const fitted = shrink(
    members.map((column) => Math.max(widths[column]?.title ?? 0, widths[column]?.cell ?? 0)),
    members.map((column) => floors[column] ?? 0),
    columns,
  );
  return members.map((column, index) => ({ column, width: fitted[index] ?? 1 }));
}

/** Assigns the columns to blocks, based on their minimum widths. */
function split(floors: readonly number[], columns: number): number[][] {
  let members = [0];
  const blocks = [members];
  for (let column = 1; column < floors.length; column++) {
    const together = [...members, column].map((member) => floors[member] ?? 0);
    if (members.length > 1 && blockWidth(together) > columns) {
      members = [0];
      blocks.push(members);
    }
    members.push(column);
  }
  return blocks;
}

/**
 * Reduces the widest column by one character at a time until the block fits. Goes below the minimum
 * widths only if necessary.
 */
function shrink(wanted: readonly number[], floors: readonly number[], columns: number): number[] {
  const widths = [...wanted];
  for (const limits of [floors, floors.map(() => 1)]) {
    while (blockWidth(widths) > columns) {
      const widest = indexOfWidest(widths, limits);
      if (widest === undefined) break;
      widths[widest] = (widths[widest] ?? 0) - 1;
    }
  }
  return widths;
}

function indexOfWidest(widths: readonly number[], limits: readonly number[]): number | undefined {
  let widest: number | undefined;
  widths.forEach((width, index) => {
    if (width > (limits[index] ?? 0) && width > (widest === undefined ? 0 : (widths[widest] ?? 0))) widest = index;
  });
  return widest;
}

/** Each cell has a space on both sides and a border after it. The first border adds one character. */
const blockWidth = (widths: readonly number[]): number => widths.reduce((sum, width) => sum + width + 3, 1);
