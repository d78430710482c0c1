import { describe, expect, it } from 'vitest';
import { RangeResponse } from '../../../../src/protocol/wire/gen/rpc/kv.ts';
import { cellsOf } from '../../../support/table-cells.ts';
import { bytes, renderText, type RenderOptions } from './render.ts';
import { foo } from './samples.ts';

const withValue = (value: string | Uint8Array, options?: RenderOptions): Promise<string> => {
  const kvs = [{ ...foo, value: typeof value === 'string' ? bytes(value) : value }];
  return renderText('table', (printer) => printer.get(RangeResponse.fromPartial({ kvs: [...kvs, foo] })), options);
};

describe('a table of values', () => {
  const binary = Buffer.alloc(3000, 'k8s\0');

  it('on a terminal with a size, a table shows the size of a long binary value', async () => {
    expect(await withValue(binary, { columns: 80 })).toContain('(binary, 3.0 kB)');
  });

  it.each<[string, Uint8Array | string, RenderOptions]>([
    ['in a pipe', binary, {}],
    ['on a terminal without a size', binary, { columns: 80, lacksSize: true }],
    ['with --hex', binary, { columns: 80, hex: true }],
    ['if the value is short', binary.subarray(0, 16), { columns: 80 }],
    ['if the value is text with tabs', 'a\tb\r\n'.repeat(40), { columns: 80 }],
  ])('a table shows the bytes of a value %s', async (_, value, options) => {
    expect(await withValue(value, options)).not.toContain('(binary');
  });

  it('a table keeps the line breaks, spaces and wide characters of a value aligned', async () => {
    expect(
      await withValue('{\n  "名": "Zoë"\n}'),
    ).toBe(`┌─────┬───────────────┬─────────────────┬──────────────┬─────────┬───────┐
│ KEY │ VALUE         │ CREATE REVISION │ MOD REVISION │ VERSION │ LEASE │
├─────┼───────────────┼─────────────────┼──────────────┼─────────┼───────┤
│ foo │ {             │               2 │           11 │      10 │       │
│     │   "名": "Zoë" │                 │              │         │       │
│     │ }             │                 │              │         │       │
│ foo │ bar2          │               2 │           11 │      10 │       │
└─────┴───────────────┴─────────────────┴──────────────┴─────────┴───────┘
`);
  });

  it.each([
    ['a tab', 'a\tb', ['"a\\tb"']],
    ['lines of Windows', 'a\r\nb\\n', ['"a\\r\\n', 'b\\\\n"']],
    ['colours', '\u001b[31mred', ['"\\x1b[31mred"']],
    ['another direction', 'a\u202eb', ['"a\\u202eb"']],
    ['bytes', Uint8Array.of(0xff, 0x0a, 0x41), ['"\\xff\\nA"']],
  ])('a table of values shows %s', async (_name, value, lines) => {
    const cells = cellsOf(await withValue(value)).map(([, cell]) => cell);
    expect(cells).toEqual(['VALUE', ...lines, 'bar2']);
  });

  it('a table shows all bytes in hexadecimal with --hex', async () => {
    expect(cellsOf(await withValue('a\n', { hex: true }))[1]?.slice(0, 2)).toEqual(['\\x66\\x6f\\x6f', '\\x61\\x0a']);
  });

  it('a table wraps a very long value, so that the other rows do not become as wide', async () => {
    const text = await withValue('x'.repeat(100_000));
    expect(Math.max(...text.split('\n').map((line) => line.length))).toBeLessThan(1100);
    expect(text.replaceAll(/[^x]/g, '')).toHaveLength(100_000);
  });
});
