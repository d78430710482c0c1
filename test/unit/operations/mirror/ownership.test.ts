import { expect, it, vi } from 'vitest';
import { Ownership } from '../../../../src/operations/mirror/ownership.ts';
import { PendingWrites } from '../../../../src/operations/mirror/pending-writes.ts';
import { Side } from '../../../../src/operations/mirror/side.ts';
import { bytes, KeyStore, memorySpool } from '../../../support/fakes/key-store.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';

const put = (key: string, value = '1') => ({ key: bytes(key), value: bytes(value) });

function session() {
  const [to, files] = [new KeyStore(), new MemoryFiles()];
  const side = new Side('destination', {
    access: to.access,
    client: to.client,
    prefix: bytes(''),
    bounds: () => ({}),
    spool: memorySpool(),
  });
  const pending = new PendingWrites(files, '/cp');
  const ownership = new Ownership(side, pending);
  return {
    to,
    files,
    ownership,
    fillTable: () => vi.spyOn(ownership, 'isFull', 'get').mockReturnValue(true),
    write: async (key: string): Promise<void> => {
      to.put({ [key]: '1' });
      ownership.wrote([put(key)], (await side.header())?.revision);
    },
    /** The next session looks at each key. */
    guardAll: async (): Promise<void> => {
      await pending.shorten(side);
      const guard = pending.guard({ revision: 1n, destRevision: to.revision });
      for await (const copy of (await side.read()).keys) guard({ key: copy.key, copy });
    },
  };
}

it('a mirror can change a key again that it has written since its table of revisions was full', async () => {
  const { ownership, fillTable, write } = session();
  ownership.isFollowing = true;
  fillTable();
  await write('a');
  await expect(ownership.check([put('a', '2')])).resolves.toBeUndefined();
});

it('the next session accepts a key of a copy for which the table had no room', async () => {
  const { ownership, fillTable, write, guardAll } = session();
  fillTable();
  await write('a');
  ownership.settle();
  await expect(guardAll()).resolves.toBeUndefined();
});

it.each([
  [5000, 90_000],
  [25_000, 90_000],
])('after %i writes of one key, a file of under %i bytes still tells who has written a key', async (count, size) => {
  const { to, files, ownership, write, guardAll } = session();
  await write('a');
  ownership.settle();
  ownership.isFollowing = true;
  for (let index = 1; index <= count; index++) {
    ownership.wrote([put('hot')], BigInt(1000 + index));
    if (index % 1000 === 0) ownership.settle();
  }
  to.put({ c: 'foreign' });
  await write('b');
  ownership.settle();
  expect(files.stat('/cp.pending')!.size).toBeLessThan(size);
  await expect(guardAll()).rejects.toThrow('another client has written "c"');
});
