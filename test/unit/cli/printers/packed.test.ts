import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { openFormat } from '../../../../src/cli/printers/create.ts';
import { rangePrinterFor } from '../../../../src/cli/printers/range/index.ts';
import type { KeyValue } from '../../../../src/protocol/wire/index.ts';
import { packedRange } from '../../../../src/protocol/wire/packed-range.ts';

/** An output that keeps what is written. */
function output(): { write(chunk: string | Uint8Array): void; text(): string } {
  const chunks: Buffer[] = [];
  return {
    write: (chunk) => void chunks.push(Buffer.from(chunk)),
    text: () => Buffer.concat(chunks).toString('latin1'),
  };
}

const number = fc.oneof(
  fc.constantFrom(0n, 9n, 10n, 2n ** 32n - 1n, 2n ** 32n, 2n ** 63n - 1n, -1n),
  fc.bigInt({ min: 0n, max: 10n ** 7n }),
);
const ascii = fc.string({ maxLength: 30 }).map((text) => new Uint8Array(Buffer.from(text)));
const binary = fc.uint8Array({ maxLength: 20 });
const long = fc.integer({ min: 1000, max: 70_000 }).map((length) => new Uint8Array(length).fill(length));
const keyValue: fc.Arbitrary<KeyValue> = fc.record({
  key: fc.oneof(ascii, binary),
  create_revision: number,
  mod_revision: number,
  version: number,
  value: fc.oneof({ weight: 9, arbitrary: ascii }, { weight: 4, arbitrary: binary }, { weight: 1, arbitrary: long }),
  lease: number,
});
const id = fc.bigInt({ min: 0n, max: 2n ** 63n - 1n });
const header = fc.option(fc.record({ cluster_id: id, member_id: id, revision: id, raft_term: id }), {
  nil: undefined,
});

it.each([
  ['simple', {}],
  ['simple', { valueOnly: true }],
  ['json', {}],
  ['fields', {}],
  ['protobuf', {}],
])(
  'the %s format gives the same output whether a range is printed page by page or all at once: %j',
  async (format, how) => {
    const pages = fc.array(fc.array(keyValue, { maxLength: 10 }), { maxLength: 4 });
    await fc.assert(
      fc.property(header, pages, fc.boolean(), async (head, parts, hex) => {
        const [whole, inParts] = [output(), output()];
        const kvs = parts.flat();
        const count = BigInt(kvs.length);
        const { printer } = await openFormat(format, { out: whole, err: whole, hex, columns: undefined });
        printer.get({ header: head, kvs, more: false, count }, how);
        const packed = rangePrinterFor(format, { out: inParts, hex }, how);
        packed?.begin(head);
        for (const part of parts) {
          const bytes = packedRange.encodeResponse({ header: undefined, kvs: part, more: true, count });
          packed?.keys(packedRange.decode(bytes).kvs);
        }
        packed?.end(count);
        expect(inParts.text()).toBe(whole.text());
      }),
      { numRuns: 60 },
    );
  },
);

it.each(['table', 'yaml'])('the %s format cannot print a range page by page', async (format) => {
  expect(rangePrinterFor(format, { out: output(), hex: false }, {})).toBeUndefined();
});
