import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { encodeUint64 } from '../../../../src/base/index.ts';
import { Compare_CompareTarget } from '../../../../src/protocol/wire/index.ts';
import { BUCKETS, META } from '../../../../src/storage/schema/index.ts';
import type { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { encodeKeyValue, History, type KeyValueFields } from '../../../support/offline/history.ts';
import { DB, Log, put, type Request, run, WAL } from '../../../support/offline/rescue-fixture.ts';

/** A record of the key `/REVISION`, which that revision creates. */
const at = (main: bigint, fields: KeyValueFields & { sub?: bigint; tombstone?: boolean } = {}) => {
  const { key = `/${main}`, sub = 0n, tombstone = false } = fields;
  const content = tombstone ? { key } : { key, main, created: main, version: 1n, value: 'stored', ...fields };
  return { key, main, sub, tombstone, value: encodeKeyValue(content) };
};
type Stored = ReturnType<typeof at>;

/** A member whose database has these records on one page. */
function member(records: Stored[], log?: Log, compacted?: bigint): MemoryFiles {
  const history = new History();
  for (const record of records) history.force(record);
  history.compacted = compacted;
  const empty = Object.fromEntries(BUCKETS.flatMap((name) => (name === 'key' ? [] : [[name, {}]])));
  const built = history.write('/db', { ...empty, meta: { [META.consistentIndex]: encodeUint64(log?.index ?? 9n) } });
  built.put(DB, built.bytes('/db'));
  if (log) built.put(WAL, log.commit().bytes());
  return built;
}

const withV2 = (Method: string, Path: string): Log => new Log().addV2({ Method, Path });

describe('gaps between the revisions of a database', () => {
  it.each<[string, boolean, () => MemoryFiles]>([
    ['a key has version 1 after an update', false, () => member([at(5n), at(6n, { created: 4n })])],
    ['two neighbours on a page have a gap', false, () => member([at(5n), at(9n)])],
    ['the v2 store has the key', false, () => member([at(5n)], withV2('PUT', '/1/5'))],
    ['a POST has created the key', false, () => member([at(5n, { key: '/q/05' })], withV2('POST', '/1/q'))],
    ['a migrated store was partly compacted', false, () => member([at(5n), at(9n, { created: 7n })], undefined, 6n)],
    ['nothing points to a migration', true, () => member([at(5n), at(6n)])],
    ['the v2 store has only other keys', true, () => member([at(5n)], withV2('PUT', '/1/other'))],
    ['the history starts before any v2 key can exist', true, () => member([at(2n), at(9n)])],
    ['the page may come from after a later compaction', true, () => member([at(5n), at(9n)], undefined, 6n)],
    ['an update comes before the gap', true, () => member([at(5n, { created: 4n, version: 2n }), at(9n)])],
    ['a deletion comes before the gap', true, () => member([at(5n, { tombstone: true }), at(9n)])],
    ['a leased key comes before the gap', true, () => member([at(5n, { lease: 1n }), at(9n)])],
    ['a transaction comes before the gap', true, () => member([at(5n), at(5n, { key: '/b', sub: 1n }), at(9n)])],
  ])('salvage tells damage from a migration if %s', async (_, isDamage, files) => {
    const { doubts } = await run(files());
    expect(doubts.some(({ kind }) => kind === 'revisions')).toBe(isDamage);
  });

  it('salvage still replays a whole log if a client has written the same keys with both APIs', async () => {
    const log = withV2('PUT', '/1/4').add(...['/2', '/3', '/4'].map((key) => put(key, 'stored')));
    expect(await run(member([at(4n)], log))).toMatchObject({ database: undefined, keys: 3 });
  });

  it('salvage does not take a failed transaction for the source of a migrated value', async () => {
    const key = Buffer.from('/5');
    const failed: Request = {
      txn: {
        compare: [{ key, target: Compare_CompareTarget.MOD, mod_revision: 4n }],
        success: [{ request_put: put('/5', 'failed').put }],
      },
    };
    const files = member([at(5n, { created: 4n })], new Log().add(failed, failed, failed, failed));
    await run(files);
    expect(Buffer.from(files.bytes('/out.db')).includes('stored')).toBe(true);
  });

  it('salvage refuses to apply the log of another cluster to the snapshot of a migrated store', async () => {
    const log = new Log().add(put('a'), put('b'));
    const files = member([at(5n), at(9n)], log);
    files.put(WAL, log.add(put('c')).commit().bytes());
    files.put(DB, Buffer.concat([files.bytes(DB), createHash('sha256').update(files.bytes(DB)).digest()]));
    await expect(run(files)).rejects.toMatchObject({ reason: 'other-history' });
  });
});
