import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatCsvLine, parseCsvLine } from '../../../../src/cli/flags/index.ts';
import { recorded, thrownBy } from './recorded.ts';

interface CsvCase {
  readonly in: string;
  readonly fields?: readonly string[];
  readonly text?: string;
  readonly error?: string;
}

describe('parseCsvLine', () => {
  it.each(recorded<CsvCase>('csv'))(
    'the CSV line $in is parsed as in Go',
    ({ in: text, fields, text: rendered, error }) => {
      if (fields === undefined) {
        expect(thrownBy(() => parseCsvLine(text)).message).toBe(error);
        return;
      }
      expect(parseCsvLine(text)).toEqual(fields);
      expect(`[${formatCsvLine(fields)}]`).toBe(rendered);
    },
  );

  it('parseCsvLine reads back what formatCsvLine writes', async () => {
    const field = fc.string({ unit: fc.constantFrom('a', ' ', ',', '"', '\n', 'é', '\\', '.') });
    // A single empty field is excluded: as in Go, it is written as an empty line, which is read as no fields.
    const fields = fc.array(field, { minLength: 1 }).filter((list) => list.join('') !== '' || list.length > 1);
    await fc.assert(
      fc.property(fields, (list) => {
        expect(parseCsvLine(formatCsvLine(list))).toEqual(list);
      }),
    );
  });
});
