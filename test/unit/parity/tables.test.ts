import { describe, expect, it } from 'vitest';
import { canonicalTable, drawTable } from '../../parity/harness/tables.ts';

const BOX = `┌──────┬───────────────┐
│  ID  │     NAME      │
├──────┼───────────────┤
│ 3f7f │            m1 │
│    a │ something née │
└──────┴───────────────┘
`;
const ASCII = `+------+------+
|  ID  | NAME |
+------+------+
| 3f7f |   m1 |
+------+------+
`;

const latin1 = (text: string): string => Buffer.from(text).toString('latin1');

describe('canonicalTable', () => {
  it('canonicalTable reduces a table to its cells', () => {
    expect(canonicalTable(latin1(BOX))).toBe(latin1('TABLE\nID | NAME\n3f7f | m1\na | something née\n'));
  });

  it('canonicalTable also reads the older ASCII table style', () => {
    expect(canonicalTable(ASCII)).toBe('TABLE\nID | NAME\n3f7f | m1\n');
  });

  it('canonicalTable drops the space that etcdctl 3.5.16 keeps after the name of an alarm', () => {
    const rule = `+${'-'.repeat(27)}+\n`;
    const table = `${rule}|           ERROR           |\n${rule}| Active Alarm(s): NOSPACE  |\n${rule}`;
    expect(canonicalTable(table)).toBe('TABLE\nERROR\nActive Alarm(s): NOSPACE\n');
  });

  it('canonicalTable reads a table without rows', () => {
    expect(canonicalTable(latin1('┌────┐\n│ ID │\n├────┤\n└────┘\n'))).toBe('TABLE\nID\n');
  });

  it.each([
    ['a cell to the left', BOX.replace('│            m1 │', '│ m1            │')],
    ['a header off its centre', BOX.replace('│     NAME      │', '│      NAME     │')],
    ['a line too wide', BOX.replace('┌──────┬', '┌───────┬')],
    ['no last line end', BOX.trimEnd()],
    ['text before it', `note\n${BOX}`],
  ])('canonicalTable leaves a badly drawn table unchanged: %s', (_, text) => {
    expect(canonicalTable(latin1(text))).toBe(latin1(text));
  });

  it('canonicalTable leaves other text and bytes unchanged', () => {
    expect(canonicalTable('foo\nbar\n')).toBe('foo\nbar\n');
    expect(canonicalTable('\xff\x00|')).toBe('\xff\x00|');
  });
});

describe('drawTable', () => {
  it('drawTable sizes each column to its widest cell', () => {
    expect(
      drawTable({
        header: ['ID', 'NAME'],
        rows: [
          ['3f7f', 'm1'],
          ['a', 'something née'],
        ],
      }),
    ).toBe(BOX);
  });
});
