import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { writeJson } from '../../../../src/cli/printers/json/encode.ts';
import { writeRange } from '../../../../src/cli/printers/range/json-keys.ts';
import { Sink } from '../../../../src/cli/printers/sink.ts';
import type { RangeResponse } from '../../../../src/protocol/wire/index.ts';

function written(write: (sink: Sink) => void): string {
  const chunks: Buffer[] = [];
  // The sink never reuses a chunk after writing it, so the chunks can be kept.
  const sink = new Sink({ write: (chunk) => void chunks.push(Buffer.from(chunk)) });
  write(sink);
  sink.flush();
  return Buffer.concat(chunks).toString();
}

const number = fc.oneof(
  fc.constantFrom(0n, 1n, 9n, 10n, 2n ** 31n - 1n, 2n ** 31n, 2n ** 53n, 2n ** 63n - 1n, -1n, -(2n ** 63n)),
  fc.bigInt({ min: 0n, max: 10n ** 7n }),
);
const short = fc.uint8Array({ maxLength: 40 });
const medium = fc.uint8Array({ minLength: 188, maxLength: 200 });
const long = fc.integer({ min: 500, max: 70_000 }).map((length) => new Uint8Array(length).fill(length));
const keyValue = fc.record({
  key: short,
  create_revision: number,
  mod_revision: number,
  version: number,
  value: fc.oneof({ weight: 9, arbitrary: short }, { weight: 1, arbitrary: medium }, { weight: 1, arbitrary: long }),
  lease: number,
});
const response: fc.Arbitrary<RangeResponse> = fc.record({
  header: fc.option(fc.record({ cluster_id: number, member_id: number, revision: number, raft_term: number }), {
    nil: undefined,
  }),
  kvs: fc.array(keyValue, { maxLength: 30 }),
  more: fc.boolean(),
  count: number,
});

it('the specialised JSON printer for ranges gives the same output as the generic JSON printer', async () => {
  await fc.assert(
    fc.property(response, (range) => {
      expect(written((sink) => writeRange(sink, range))).toBe(written((sink) => writeJson(sink, range)));
    }),
    { numRuns: 60 },
  );
});
