import { describe, expect, it } from 'vitest';
import { encodedRange } from '../../../../src/server/mvcc/index.ts';
import { RangeResponse } from '../../../../src/protocol/wire/gen/rpc/kv.ts';
import { ALL, FakeLeases, openWorld, put, range, shownAll, type World } from '../../../support/mvcc/harness.ts';

const SIZES = [0, 1, 100, 127, 128, 5000, 8191, 8192, 70_000, 20, 16_384, 65_535, 3];

function filled(): World {
  const leases = new FakeLeases();
  leases.grant(7n);
  const world = openWorld({}, undefined, leases);
  for (const [index, size] of SIZES.entries())
    world.store.put(
      put(`key${String(index).padStart(2, '0')}`, 'v'.repeat(size), index % 3 === 0 ? { lease: 7n } : {}),
    );
  for (let index = 0; index < 2000; index += 1) world.store.put(put(`small${index}`, 'x'.repeat(index % 150)));
  return world;
}

const together = (response: RangeResponse): Buffer | undefined => {
  const parts = encodedRange(response)?.parts();
  return parts && Buffer.concat([...{ [Symbol.iterator]: () => parts }]);
};

describe('a range that is sent as it is stored', () => {
  const { store } = filled();

  it.each([
    ['everything', ALL, {}],
    ['up to a limit', ALL, { limit: 9n }],
    ['with a limit that is never reached', ALL, { limit: 9000n }],
    ['at an earlier revision', ALL, { revision: 6n }],
    ['nothing', ['none', 'nonf'], {}],
  ] as const)(
    'a range response built directly from the stored records has the same bytes as a normally encoded response: %s',
    (_, [key, end], fields) => {
      const response = store.range(range(key, end, fields));
      response.header = { cluster_id: 1n, member_id: 2n, revision: 3n, raft_term: 4n };
      const bytes = together(response);
      // A copy of the response has no stored records, so it is encoded field by field.
      expect(bytes?.equals(RangeResponse.encode({ ...response }).finish())).toBe(true);
      expect(encodedRange(response)).toMatchObject({ byteLength: bytes?.length, keyCount: response.kvs.length });
    },
  );

  it.each([
    { keys_only: true },
    { count_only: true },
    { sort_order: 2 },
    { sort_target: 3 },
    { min_mod_revision: 3n },
  ] as const)(
    'a range response is not built directly from the stored records if the request has the options %o',
    (fields) => expect(encodedRange(store.range(range(...ALL, fields)))).toBeUndefined(),
  );

  it('a range response stays unchanged when its keys are later changed and compacted', async () => {
    const world = filled();
    const response = world.store.range(range('key', 'l'));
    const before = together(response);
    const shown = shownAll(RangeResponse.decode(before ?? Buffer.alloc(0)).kvs);
    for (const index of SIZES.keys()) world.store.put(put(`key${String(index).padStart(2, '0')}`, 'new'));
    const { done } = world.store.compact(BigInt(SIZES.length + 2000));
    world.clock.advance(60_000);
    await done;
    expect(together(response)?.equals(before ?? Buffer.alloc(0))).toBe(true);
    expect(shownAll(response.kvs)).toEqual(shown);
  });
});
