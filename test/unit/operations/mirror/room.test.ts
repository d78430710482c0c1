import { describe, expect, it } from 'vitest';
import { KeyStore, refusalOf } from '../../../support/fakes/key-store.ts';
import { scene } from './scene.ts';

const QUOTA = 1_000_000n;

/** The mirrored key has 20 kB, and the source's whole database would not fit into the destination. */
function withFreeBytes(free: bigint) {
  const made = scene(new KeyStore({ 'p/a': 'v'.repeat(20_000) }));
  made.from.sizes = { dbSize: QUOTA };
  made.to.sizes = { dbSize: QUOTA - free, dbSizeQuota: QUOTA };
  return made;
}

describe.each([
  ['with a checkpoint', {}],
  ['without a checkpoint', { checkpoint: undefined }],
])('a mirror %s', (_, options) => {
  it("writes nothing if its keys do not fit under the destination's quota", async () => {
    const { run, to } = withFreeBytes(10_000n);
    expect(await refusalOf(run(options))).toEqual([
      'no-space',
      'the database has no space for the keys: the mirror has stopped before it wrote them',
      'the error comes from the destination',
      expect.stringContaining('of its quota of'),
      expect.stringMatching(/^hint: raise --quota-backend-bytes=BYTES .* or compact and defragment its database$/),
    ]);
    expect(to.keys()).toEqual({});
  });

  it("copies keys that fit, although the source's whole database does not", async () => {
    const { run, to, warnings } = withFreeBytes(100_000n);
    await run(options);
    expect([Object.keys(to.keys()), warnings]).toEqual([['q/a'], []]);
  });
});
