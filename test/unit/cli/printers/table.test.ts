import * as fc from 'fast-check';
import stringWidth from 'string-width';
import { describe, expect, it } from 'vitest';
import { draw as parts, type Listing } from '../../../../src/cli/printers/table/draw.ts';
import { fit } from '../../../../src/cli/printers/table/fit.ts';
import { displayWidth, narrowLength } from '../../../../src/cli/printers/table/width.ts';
import { wrap } from '../../../../src/cli/printers/table/wrap.ts';

const draw = (listing: Listing, columns?: number): string => [...parts(listing, columns)].join('');

describe('displayWidth', () => {
  const cases: [string, number][] = [
    ['', 0],
    ['abc', 3],
    ['two\nlines', 5],
    ['é', 1],
    ['日本', 4],
    ['😀 x', 4],
    ['🫠', 2],
    ['שָׁלוֹם', 4],
    ['\u001b[31mred\u001b[39m', 3],
    ['│ a │', 5],
  ];
  for (const [text, width] of cases) {
    it(`the display width of ${JSON.stringify(text)} is ${width}`, () => expect(displayWidth(text)).toBe(width));
  }

  const narrow = Array.from({ length: 0x10000 }, (_, code) => String.fromCharCode(code)).filter(narrowLength);

  it('string-width gives one column to each character that is measured without it', () => {
    expect(narrow).toEqual(expect.arrayContaining(Array.from('az~éßłΩЖёї«—…№')));
    expect(narrow.filter((character) => stringWidth(`${character}${character}я`) !== 3)).toEqual([]);
  });

  it('a mixed text has the width that string-width gives it', async () => {
    const joining = ['\u0301', '\u0483', '\u0600', '\u200d', '\ufe0f', '\ufe0f\u20e3', '\u{1f3fd}', '\u00ad', '\u0e33'];
    const piece = fc.constantFrom(...joining, '1', '#', '©', '®', 'word', 'слово', '日', 'か', '한', '😀', '🇺', '\t');
    await fc.assert(
      fc.property(fc.array(fc.oneof(piece, fc.constantFrom(...narrow))), (pieces) => {
        const text = pieces.join('');
        expect(displayWidth(text)).toBe(stringWidth(text));
      }),
      { numRuns: 1000 },
    );
  });
});

describe('wrap', () => {
  const cases: [text: string, width: number, lines: string[]][] = [
    ['', 5, ['']],
    ['fits', 4, ['fits']],
    ['context deadline exceeded', 16, ['context deadline', 'exceeded']],
    ['context deadline exceeded', 10, ['context', 'deadline', 'exceeded']],
    ['http://a:1,http://b:1', 12, ['http://a:1,', 'http://b:1']],
    ['abcdefgh', 3, ['abc', 'def', 'gh']],
    ['a\nbcd', 2, ['a', 'bc', 'd']],
    ['日本語', 4, ['日本', '語']],
    ['日本', 1, ['日', '本']],
    ['PERCENTAGE NOT IN USE', 10, ['PERCENTAGE', 'NOT IN USE']],
  ];
  for (const [text, width, lines] of cases) {
    it(`${JSON.stringify(text)} is wrapped correctly to ${width} columns`, () =>
      expect(wrap(text, width)).toEqual(lines));
  }

  it('wrapping removes only the spaces at which it breaks lines', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 40 }), fc.integer({ min: 1, max: 12 }), (text, width) => {
        const clean = text.replaceAll('\n', '');
        expect(wrap(clean, width).join('').replaceAll(/\s/g, '')).toBe(clean.replaceAll(/\s/g, ''));
      }),
    );
  });
});

const widthOf = (block: readonly { width: number }[]): number => block.reduce((sum, { width }) => sum + width + 3, 1);
const columnsOf = (blocks: ReturnType<typeof fit>): number[][] =>
  blocks.map((block) => block.map(({ column }) => column));

describe('fit', () => {
  it('table columns that fit keep their width', () => {
    expect(fit([{ title: 2, titleWord: 2, cell: 16 }], 20)).toEqual([[{ column: 0, width: 16 }]]);
  });

  it('a table that is too wide narrows its widest column first', () => {
    const widths = [
      { title: 2, titleWord: 2, cell: 16 },
      { title: 10, titleWord: 5, cell: 60 },
      { title: 12, titleWord: 6, cell: 50 },
    ];
    expect(fit(widths, 100)).toEqual([
      [
        { column: 0, width: 16 },
        { column: 1, width: 37 },
        { column: 2, width: 37 },
      ],
    ]);
  });

  it('a table that is still too wide is split into blocks that each repeat the first column', () => {
    const widths = Array.from({ length: 4 }, () => ({ title: 8, titleWord: 8, cell: 20 }));
    expect(columnsOf(fit(widths, 70))).toEqual([
      [0, 1, 2],
      [0, 3],
    ]);
  });

  it('a column becomes narrower than its legible minimum only as a last resort', () => {
    const widths = [
      { title: 8, titleWord: 8, cell: 20 },
      { title: 8, titleWord: 8, cell: 20 },
    ];
    const [block] = fit(widths, 25);
    expect(block?.map(({ width }) => width)).toEqual([9, 9]);
  });

  const column = fc
    .tuple(fc.integer({ min: 1, max: 30 }), fc.integer({ min: 1, max: 30 }), fc.integer({ min: 0, max: 200 }))
    .map(([title, word, cell]) => ({ title: Math.max(title, word), titleWord: word, cell }));

  it('a fitted table shows every column within the available width', async () => {
    await fc.assert(
      fc.property(
        fc.array(column, { minLength: 1, maxLength: 16 }),
        fc.integer({ min: 9, max: 240 }),
        (widths, columns) => {
          const blocks = fit(widths, columns);
          for (const block of blocks) expect(widthOf(block)).toBeLessThanOrEqual(columns);
          const shown = columnsOf(blocks).flatMap(([first, ...rest]) => {
            expect(first).toBe(0);
            return rest;
          });
          expect(shown).toEqual(widths.map((_, index) => index).slice(1));
        },
      ),
    );
  });
});

describe('draw', () => {
  const members = {
    head: ['ID', 'STATUS', 'NAME', 'PEER ADDRS', 'IS LEARNER'],
    rows: [
      ['3f7f179fab12ca35', 'started', 'm1', 'http://127.0.0.1:31112,http://[::1]:31112', 'false'],
      ['cdb318a1820aea2', 'unstarted', '', 'http://127.0.0.1:31153', 'true'],
    ],
  };

  it('a table wraps its widest column to fit the terminal', () => {
    expect(draw(members, 80)).toBe(`┌──────────────────┬───────────┬──────┬─────────────────────────┬────────────┐
│        ID        │  STATUS   │ NAME │       PEER ADDRS        │ IS LEARNER │
├──────────────────┼───────────┼──────┼─────────────────────────┼────────────┤
│ 3f7f179fab12ca35 │   started │   m1 │ http://127.0.0.1:31112, │      false │
│                  │           │      │      http://[::1]:31112 │            │
│  cdb318a1820aea2 │ unstarted │      │  http://127.0.0.1:31153 │       true │
└──────────────────┴───────────┴──────┴─────────────────────────┴────────────┘
`);
  });

  it('a table that is too wide is drawn as two tables', () => {
    expect(draw(members, 60)).toBe(`┌──────────────────┬───────────┬──────┐
│        ID        │  STATUS   │ NAME │
├──────────────────┼───────────┼──────┤
│ 3f7f179fab12ca35 │   started │   m1 │
│  cdb318a1820aea2 │ unstarted │      │
└──────────────────┴───────────┴──────┘
┌──────────────────┬─────────────────────────┬────────────┐
│        ID        │       PEER ADDRS        │ IS LEARNER │
├──────────────────┼─────────────────────────┼────────────┤
│ 3f7f179fab12ca35 │ http://127.0.0.1:31112, │      false │
│                  │      http://[::1]:31112 │            │
│  cdb318a1820aea2 │  http://127.0.0.1:31153 │       true │
└──────────────────┴─────────────────────────┴────────────┘
`);
  });

  it('a table has its natural width on a wide terminal and in a pipe', () => {
    expect(draw(members, 500)).toBe(draw(members, undefined));
  });

  it('a table aligns multi-line cells and cells with wide characters', () => {
    const text = draw(
      {
        head: ['A', 'B'],
        rows: [
          ['日本', '  one\n\ttwo  x\n'],
          ['x', ' '],
        ],
      },
      undefined,
    );
    expect(text).toBe(`┌──────┬────────┐
│  A   │   B    │
├──────┼────────┤
│ 日本 │    one │
│      │ two  x │
│    x │        │
└──────┴────────┘
`);
  });

  it('a table fits any terminal width, whatever its cells contain', async () => {
    const cell = fc.string({ unit: 'grapheme-ascii', maxLength: 60 });
    const rows = fc
      .array(fc.tuple(cell, cell, cell), { maxLength: 4 })
      .map((tuples) => tuples.map((row) => Array.from(row)));
    await fc.assert(
      fc.property(rows, fc.integer({ min: 12, max: 120 }), (drawn, columns) => {
        const text = draw({ head: ['FIRST', 'SECOND TITLE', 'THIRD'], rows: drawn }, columns);
        for (const line of text.split('\n')) expect(displayWidth(line)).toBeLessThanOrEqual(columns);
        expect(text).not.toContain('…');
      }),
      { numRuns: 50 },
    );
  });
});
