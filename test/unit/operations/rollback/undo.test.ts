/** The keys that an undo reads, and an undo whose history comes from a snapshot. */
import { describe, expect, it } from 'vitest';
import type { KeyRange } from '../../../../src/base/index.ts';
import {
  applyRollback,
  formatRevisions,
  parseRevisions,
  type Past,
} from '../../../../src/operations/rollback/index.ts';
import { UndoneKeys } from '../../../../src/operations/rollback/undone-keys.ts';
import { text } from '../history/fake-store.ts';
import { plan } from './plans.ts';
import { WatchedStore } from './store.ts';

/** The history of the store as it is now. */
function snapshotOf({ records, revision }: WatchedStore): Past {
  const kept = [...records];
  return {
    isLive: false,
    revision,
    async *pagesAt(_, at) {
      const latest = new Map(kept.filter((kv) => kv.mod_revision <= (at || revision)).map((kv) => [text(kv.key), kv]));
      yield [...latest.values()].filter(({ version }) => version > 0n).toSorted((a, b) => Buffer.compare(a.key, b.key));
    },
    async events(_, [first], visit) {
      for (const kv of kept) if (kv.mod_revision >= first!.from) visit(kv, kv.version === 0n);
      return true;
    },
    versions: () => {
      throw new Error('only Kubernetes objects need versions');
    },
  };
}

describe('an undo from a snapshot', () => {
  /** Undoes revision 3, which deletes a and changes b. The cluster is compacted after `compactedAfter` later writes. */
  async function undoAfter(later: readonly string[], compactedAfter = 0) {
    const store = new WatchedStore().write('a=1 b=1', 'a b=2');
    const snapshot = snapshotOf(store);
    store.compacted = store.revision + BigInt(compactedAfter);
    store.write(...later);
    const planned = await plan(store, { kind: 'undo', revisions: parseRevisions('3'), snapshot });
    await applyRollback(planned);
    const skipped = planned.skipped.map(({ key }) => text(key)).join();
    return [store.state, skipped, formatRevisions(planned.laterRevisions), ...planned.warnings.map(({ text }) => text)];
  }
  const unconfirmed = expect.stringMatching(/^the cluster's history after the snapshot is compacted, .*: 1$/);

  it.each<[string, string[], number, unknown[]]>([
    ['nothing', [], 0, ['a=1 b=1', '', '']],
    ['another key', ['x=1'], 0, ['a=1 b=1 x=1', '', '']],
    ['the changed key', ['b=3'], 0, ['a=1 b=3', 'b', '4']],
    ['the changed key, by deleting it', ['b'], 0, ['a=1', 'b', '']],
    ['the deleted key', ['a=3'], 0, ['a=3 b=1', 'a', '4']],
    ['the deleted key, which they deleted again', ['a=3', 'a'], 0, ['b=1', 'a', '4-5']],
    ['that key after a compaction', ['x=1', 'x=2', 'a=3', 'a'], 2, ['b=1 x=2', 'a', '6-7']],
    ['revisions that are compacted', ['a=3', 'a', 'x=1', 'x=2'], 3, ['a=1 b=1 x=2', '', '', unconfirmed]],
  ])('an undo keeps what others have written since the snapshot: %s', async (_, later, compactedAfter, expected) => {
    expect(await undoAfter(later, compactedAfter)).toEqual(expected);
  });

  it('an undo refuses a revision that the snapshot does not have', async () => {
    const store = new WatchedStore().write('a=1');
    const snapshot = snapshotOf(store);
    await expect(
      plan(store.write('a=2'), { kind: 'undo', revisions: parseRevisions('2-3'), snapshot }),
    ).rejects.toThrow("invalid revision 3: must be from 2 to the snapshot's, 2");
  });

  it('revision 0 is the latest state of a snapshot', async () => {
    const store = new WatchedStore().write('a=1', 'a=2');
    const snapshot = snapshotOf(store);
    await applyRollback(await plan(store.write('a b=1'), { kind: 'revision', revision: 0n, snapshot }));
    expect(store.state).toBe('a=2');
  });
});

describe('the keys of the revisions to undo', () => {
  function keysOf(names: readonly string[]): UndoneKeys {
    const keys = new UndoneKeys();
    for (const name of names) keys.add(Buffer.from(name));
    return keys;
  }
  /** Returns the keys or the range that the reader is asked for. */
  function requestOf(keys: UndoneKeys): unknown {
    const reader = {
      keysAt: (single: readonly Uint8Array[]) => single.map((key) => text(key)),
      pagesAt: ({ key, range_end }: KeyRange) => ({ from: text(key), to: text(range_end) }),
    };
    return keys.pagesAt(reader as never, 2n, Buffer.from('other'));
  }
  const among = (keys: UndoneKeys, names: string): string[] =>
    names.split(' ').filter((name) => keys.mayHave(Buffer.from(name)));
  const many = (count: number): string[] => Array.from({ length: count }, (_, at) => `k${1000 + ((at + 500) % count)}`);

  it('without a key to undo, only one other key is read', () => {
    expect([requestOf(keysOf([])), among(keysOf([]), 'a')]).toEqual([['other'], []]);
  });

  it('up to 1000 keys are read one by one, in order', () => {
    const keys = keysOf(['d', 'b', 'f', 'd']);
    expect(requestOf(keys)).toEqual(['b', 'd', 'f']);
    expect(among(keys, 'a b c d f g')).toEqual(['b', 'd', 'f']);
    expect(requestOf(keysOf(many(1000)))).toHaveLength(1000);
  });

  it('more keys are read as one range from the lowest to the highest', () => {
    const keys = keysOf(many(1002));
    expect(requestOf(keys)).toEqual({ from: 'k1000', to: 'k2001\0' });
    expect(among(keys, 'k0999 k1000 k1000x k2001 k2001x')).toEqual(['k1000', 'k1000x', 'k2001']);
  });
});
