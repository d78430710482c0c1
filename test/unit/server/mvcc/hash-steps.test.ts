import { describe, expect, it } from 'vitest';
import { hashOf, openWorld, put, putMany, settle, type World } from '../../../support/mvcc/harness.ts';

describe('[inv 20] a hash in steps', () => {
  /** Each key is written twice, and the history fills several segments. */
  function longHistory(): World {
    const world = openWorld({ compactionBatchLimit: 300 });
    for (const value of ['old', 'new']) putMany(world, 1000, 'k', value);
    return world;
  }

  it('a hash takes several steps, and is not changed by writes and by a running compaction between them', () => {
    const world = longHistory();
    void world.store.compact(1500n);
    const expected = hashOf(world.store, 0n);
    let steps = 0;
    const found = hashOf(world.store, 0n, () => {
      world.store.put(put(`k${steps++}`, 'later'));
      world.clock.advance(10);
    });
    expect(found).toEqual(expected);
    expect(steps).toBeGreaterThan(2);
  });

  it('a hash begins again if a compaction begins between its steps', () => {
    const world = longHistory();
    const found = hashOf(world.store, 0n, () => {
      if (world.store.compactRevision < 0n) void world.store.compact(1500n);
      settle(world);
    });
    expect(found).toEqual(hashOf(world.store, 0n));
  });

  it('a hash begins again if a snapshot replaces the store between its steps', () => {
    const [world, newer] = [longHistory(), longHistory()];
    putMany(newer, 1);
    const found = hashOf(world.store, 0n, () => {
      if (world.store.revision < newer.store.revision) world.store.restore(newer.disk);
    });
    expect(found).toEqual(hashOf(newer.store, 0n));
  });
});
