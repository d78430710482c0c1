import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { entrySize } from '../../../../src/storage/schema/index.ts';
import { RecordEncoder, RecordType } from '../../../../src/storage/wal/records.ts';
import { encodeEntry } from '../../../support/wal/encode-entry.ts';

const uint64 = fc.oneof(fc.bigInt(0n, 20_000n), fc.bigInt(0n, 2n ** 64n - 1n));
/** Sizes near the points where a varint length grows by a byte, and where the encoder's buffer becomes too small. */
const size = fc.oneof(fc.nat(140), fc.integer({ min: 16_300, max: 16_400 }));
const entry = fc.record({
  type: fc.constantFrom(0, 1, 2),
  term: uint64,
  index: uint64,
  data: size.map((length) => new Uint8Array(length).fill(0xff)),
});

it("the WAL writer's own entry encoder produces the same bytes as the generated protobuf codecs", async () => {
  await fc.assert(
    fc.property(fc.array(entry), (entries) => {
      const [inPlace, generated] = [new RecordEncoder(), new RecordEncoder()];
      for (const each of entries) {
        const bytes = encodeEntry(each);
        expect(entrySize(each)).toBe(bytes.length);
        expect(Buffer.compare(inPlace.encodeEntry(each), generated.encode(RecordType.ENTRY, bytes))).toBe(0);
      }
    }),
    { seed: 1 },
  );
});
