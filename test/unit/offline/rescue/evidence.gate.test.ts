import { describe, expect, it } from 'vitest';
import { openDatabase } from '../../../../src/storage/bbolt/index.ts';
import { inspectDataDirs } from '../../../../src/offline/rescue/index.ts';
import { Compare_CompareTarget } from '../../../../src/protocol/wire/index.ts';
import type { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { Random } from '../../../support/random.ts';
import {
  corrupt,
  DB,
  dependenciesOf,
  ENABLE_AUTH,
  put,
  type Request,
  run,
  WAL,
} from '../../../support/offline/rescue-fixture.ts';
import { randomRequests } from './random-requests.ts';
import { compact, ifAt, keysOf, leased, member, NOTHING, outcome, remove, TICK, update } from './partial-log.ts';

describe('a log without its start', () => {
  it('salvage recovers a key and its revision from the transaction that created it, even if the WAL is incomplete', async () => {
    const end = [update('b', 0, 'two'), compact(3)];
    expect(await outcome(await member([update('a', 0, 'one'), ...end], [TICK, ...end]))).toEqual({
      starts: 'unsafe',
      verdict: 'doubtful',
      named: ['a'],
      keys: { a: 'one@2', b: 'two@3' },
    });
  });

  it('salvage corrects a damaged value by using a transaction from an incomplete WAL', async () => {
    const files = await member([
      update('a', 0, 'one'),
      update('a', 2, 'two'),
      update('b', 0, 'first'),
      update('b', 4, 'other'),
      update('c', 0, 'x'),
    ]);
    corrupt(files, DB, 'other');
    expect(await outcome(files)).toMatchObject({ starts: 'unsafe', named: ['b'], keys: { b: 'other@5' } });
  });

  it.each([
    ['was changed since', [put('b', '1'), put('b', '5')], '5@4'],
    ['was created with another value', [put('b', '5'), NOTHING], '5@3'],
  ])(
    'failed attempts to create the settings do not condemn a restored member whose setting %s',
    async (_, before, b) => {
      const defaults = [update('a', 0, 'shop'), update('b', 0, '1')];
      const files = await member([...defaults, NOTHING, put('c')], [put('a', 'shop'), ...before, put('c')]);
      expect(await outcome(files)).toMatchObject({ starts: 'yes', keys: { b } });
    },
  );

  it('a failed creation of the newest key does not make a restored member look copied while it ran', async () => {
    const logged = [NOTHING, put('x'), { delete_range: { key: Buffer.from('x') } }];
    const files = await member(logged, [put('a', 'shop'), ...logged.slice(1)], [update('a', 0, 'shop')]);
    expect((await outcome(files)).starts).toBe('yes');
  });

  it('failed updates at the start of a restored log neither condemn the member nor create their keys', async () => {
    const end = [put('z', 'x'), compact(8)];
    const updates = ['a', 'b', 'c'].map((key, i) => update(key, 2 + i, 'new'));
    const files = await member([NOTHING, NOTHING, NOTHING, ...updates, ...end], [...Array(6).fill(put('z')), ...end]);
    expect(await outcome(files)).toEqual({ starts: 'yes', verdict: 'unverified', named: [], keys: { z: 'x@8' } });
  });

  it('salvage replays an update and a deletion that the database lacks, but skips an update whose comparison failed', async () => {
    const start = [update('a', 0, 'old'), update('b', 0, 'gone')];
    const end = [update('c', 0, 'last'), compact(6)];
    const lost = [update('a', 2, 'new'), update('a', 2, 'conflict'), remove('b', 3)];
    const found = await outcome(await member([...start, ...lost, ...end], [...start, TICK, NOTHING, TICK, ...end]));
    expect([found.starts, found.keys]).toEqual(['unsafe', { a: 'new@4', c: 'last@6' }]);
    expect(found.named).toEqual(expect.arrayContaining(['a', 'b']));
  });

  it('salvage recovers a key from an update in the WAL if the revision numbers show that the update succeeded', async () => {
    const start = [put('first', 'x')];
    const last = [put('z', 'x'), compact(5)];
    const old = put('z', 'old');
    const between = await member([NOTHING, ...start, update('a', 2, 'new'), ...last], [old, ...start, old, ...last]);
    expect(await outcome(between)).toMatchObject({ starts: 'unsafe', keys: { a: 'new@4' } });
  });

  describe('with a transaction on a key whose record is lost', () => {
    const old = put('~', 'old');
    /**
     * Revision 2 is the lost record, and revision 3 is `first`. `applied` represents the effect of `logged` after that.
     */
    async function salvaged(logged: Request[], applied: Request[], writes: number, later: Request[] = []) {
      const end = [put('last', 'x'), put('~', 'end'), compact(5 + writes)];
      const first = put('first', 'x');
      const files = await member([NOTHING, first, ...logged, ...end], [old, first, ...applied, ...end], later);
      const { doubts } = await run(files);
      const about = doubts.filter(({ keys = [] }) => keys.map(String).includes('a'));
      return { a: (await keysOf(files)).a, message: about.map(({ message }) => message).join() };
    }

    it('salvage concludes that a transaction failed to create its key if other writes account for every revision', async () => {
      const { a, message } = await salvaged([update('a', 0, 'rejected')], [NOTHING], 0);
      expect([a, message]).toEqual([undefined, expect.stringContaining('the result lacks them')]);
    });

    it('salvage applies an update that follows a failed creation of the key', async () => {
      const logged = [update('a', 0, 'rejected'), put('b', 'x'), update('a', 2, 'new')];
      expect((await salvaged(logged, [NOTHING, put('b', 'x'), old], 2)).a).toBe('new@5');
    });

    it('salvage replays an update that is newer than the database, even if an earlier attempt to create the key failed', async () => {
      expect((await salvaged([update('a', 0, 'rejected')], [NOTHING], 0, [update('a', 2, 'new')])).a).toBe('new@6');
    });

    it('salvage warns that recovered writes may have failed if there are more such writes than missing revisions', async () => {
      const { message } = await salvaged([update('a', 0, 'one'), update('b', 0, 'two')], [NOTHING, old], 1);
      expect(message).toContain('may have failed');
    });

    it('salvage keeps a value from the WAL if the number of missing revisions proves that the write succeeded', async () => {
      const { a, message } = await salvaged([update('a', 0, 'one')], [old], 1);
      expect([a, message]).toEqual(['one@4', expect.stringContaining('revisions and versions may differ')]);
    });
  });

  it('salvage replays later transactions on a key whose database page was lost', async () => {
    const end = [put('b', 'x'), compact(4)];
    const later = [update('old', 2, 'new'), put('c', 'y'), update('c', 6, 'z')];
    const files = await member([NOTHING, put('a', 'x'), ...end], [TICK, TICK, ...end], later);
    expect((await outcome(files)).keys).toEqual({ a: 'x@3', b: 'x@4', old: 'new@5', c: 'z@7' });
  });

  describe('with lost records', () => {
    const grant: Request = { lease_grant: { ID: 5n, TTL: 60n } };
    const revoke: Request = { lease_revoke: { ID: 5n } };
    /** This large value moves the other keys to a separate page. */
    const LARGE = put('~', 'x'.repeat(2000));
    const loseRoot = (files: MemoryFiles): void => {
      // Without meta pages, the root is found by the name of its first bucket.
      corrupt(files, DB, 'alarm');
      files.put(DB, Buffer.from(files.bytes(DB)).fill(0, 0, 2 * 4096));
    };
    /** Revision 2 is lost, and older than the log. The key `a` of revision 3 exists only in the log. */
    const after = async (...later: Request[]) => {
      const end = [put('b', 'x'), compact(4)];
      return outcome(await member([NOTHING, NOTHING, put('a', 'x'), ...end], [grant, TICK, TICK, ...end], later));
    };

    it("salvage replays transactions correctly even if a lost key's lease expired and used up a revision", async () => {
      const updates = [update('c', 0, 'one'), update('c', 6, 'two'), update('c', 6, 'conflict')];
      const found = await after(revoke, ...updates, update('d', 0, 'gone'), remove('d', 8));
      expect([found.keys, found.named]).toEqual([{ a: 'x@3', b: 'x@4', c: 'two@6' }, ['a', 'c', 'd']]);
    });

    it('salvage reports keys as doubtful if they depend, directly or indirectly, on a comparison with a lost key', async () => {
      const ifExists = (compared: string, key: string): Request => ({
        txn: {
          compare: [{ key: Buffer.from(compared), target: Compare_CompareTarget.VERSION, version: 1n }],
          success: [{ request_put: put(key).put }],
        },
      });
      const found = await after(ifExists('lost', 'c'), ifExists('c', 'd'), ifExists('lost', 'e'), put('e'), put('f'));
      expect(found.named).toEqual(['a', 'c', 'd']);
    });

    it('salvage reports a key as doubtful if a lost page makes it uncertain whether its update failed', async () => {
      const end = [put('b', 'x'), compact(4)];
      const files = await member([put('a', 'x'), update('c', 99, 'new'), ...end], [TICK, TICK, ...end]);
      expect((await outcome(files)).named).toEqual(['a', 'c']);
    });

    it('salvage recovers a key that was created on the second attempt, after the first attempt used a missing lease', async () => {
      const early = ifAt('a', 0, { request_put: { ...put('a', 'rejected').put, lease: 5n } });
      const end = [put('b', 'x'), compact(3)];
      const files = await member([early, grant, update('a', 0, 'new'), ...end], [NOTHING, grant, TICK, ...end]);
      expect((await outcome(files)).keys).toEqual({ a: 'new@2', b: 'x@3' });
    });

    it('if the auth setting is lost, salvage infers from a successful anonymous write that authentication was off', async () => {
      const start = [put('first', 'x'), update('a', 0, 'damaged')];
      const end = [put('b', 'x'), put('c', 'x')];
      const files = await member([...start, update('a', 3, 'new'), ...end], [...start, LARGE, ...end]);
      corrupt(files, DB, 'damaged');
      loseRoot(files);
      await run(files);
      expect(await keysOf(files)).toEqual({ first: 'x@2', a: 'new@4', b: 'x@5', c: 'x@6' });
    });

    it('salvage keeps database records that are newer than a truncated WAL, even if the consistent index is lost', async () => {
      const files = await member([LARGE, put('a', 'old'), put('a', 'new'), put('b', 'x')]);
      const log = Buffer.from(files.bytes(WAL));
      files.put(WAL, log.subarray(0, log.indexOf('new')));
      loseRoot(files);
      await run(files);
      expect(await keysOf(files)).toEqual({ a: 'new@4', b: 'x@5' });
    });

    it('salvage keeps a database record whose WAL entry is damaged, and skips a later update that conflicts with the record', async () => {
      const updates = [update('a', 0, 'old'), update('a', 3, 'winner'), update('a', 3, 'conflict')];
      const files = await member([LARGE, ...updates, put('b', 'x'), put('c', 'x')]);
      corrupt(files, WAL, 'winner');
      loseRoot(files);
      await run(files);
      expect(await keysOf(files)).toEqual({ a: 'winner@4', b: 'x@5', c: 'x@6' });
    });

    it('if the first records after a compaction are lost, salvage warns that older records may be lost too', async () => {
      const requests = [LARGE, put('a', 'x'), compact(3), put('b', 'x'), put('c', 'x')];
      const files = await member(
        requests.map(() => NOTHING),
        requests,
      );
      // Leaves only the last record in the page, as if the root pointed to a later leaf.
      const bytes = Buffer.from(files.bytes(DB));
      const page = [...openDatabase(DB, files).bucket('key')!.leaves()][0]!;
      const [first, last] = [page.id * 4096 + 16, page.id * 4096 + 16 * page.count];
      const record = last + bytes.readUInt32LE(last + 4);
      bytes.copy(bytes, first, last, last + 16);
      bytes.copy(bytes, first + 16, record, record + 100);
      bytes.writeUInt32LE(16, first + 4);
      bytes.writeUInt16LE(1, first - 6);
      files.put(DB, bytes);
      expect((await run(files)).doubts[0]?.revisions).toEqual([{ from: 1n, to: 5n }]);
    });

    it('salvage does not assume that a lease still exists just because a stale key is attached to it', async () => {
      const start = [grant, leased('lock', 5n)];
      const end = [put('b', 'x'), leased('rejected', 5n), grant];
      const files = await member(
        [...start, revoke, ...end, put('c', 'x')],
        [...start, TICK, put('b', 'x'), NOTHING, NOTHING, NOTHING],
      );
      expect((await outcome(files)).keys).toEqual({ b: 'x@4', c: 'x@5' });
    });
  });

  it('salvage does not apply a WAL entry twice if the database is newer than its consistent index says', async () => {
    const requests = [put('a', '1'), put('b', '2'), put('c', '3')];
    const files = await member([NOTHING, ...requests], requests);
    expect(await outcome(files)).toMatchObject({ starts: 'unsafe', verdict: 'doubtful', keys: { c: '3@4' } });
  });

  it('salvage neither recovers nor reports a key whose lease was revoked', async () => {
    const lock = [{ lease_grant: { ID: 5n, TTL: 60n } }, leased('lock', 5n), { lease_revoke: { ID: 5n } }];
    const end = [put('b', 'x'), compact(5)];
    const found = await outcome(await member([...lock, put('a', 'x'), ...end], [...lock, TICK, ...end]));
    expect([found.keys, found.named]).toEqual([{ a: 'x@4', b: 'x@5' }, ['a']]);
  });

  it("salvage does not add a log's keys to the database of another cluster", async () => {
    expect(await outcome(await member([put('a')], [put('b', 'x')]))).toMatchObject({
      keys: { b: 'x@2' },
      named: ['a'],
    });
  });

  it('salvage does not report a put as lost if its transaction took the other branch', async () => {
    const txn = { ...update('x', 2, 'new').txn, failure: [{ request_put: put('c').put }] };
    const files = await member([put('a'), { txn }, put('b'), put('c', 'last')]);
    expect(await outcome(files)).toMatchObject({ starts: 'yes', verdict: 'unverified' });
  });

  it('comparing an intact database with its log finds nothing wrong, for random requests', async () => {
    for (let seed = 0; seed < 40; seed++) {
      const random = new Random(seed);
      const all = randomRequests(random, 10 + random.below(30), seed % 2 === 0 ? 1e6 : 3);
      const first = random.below(all.length);
      const files = await member(
        all.map((request, i) => (i < first ? NOTHING : request)),
        all,
      );
      const { members } = await inspectDataDirs(dependenciesOf(files), [{ dataDir: '/data' }], 0);
      expect(
        members[0]?.findings.filter(({ part }) => part === 'database'),
        `seed ${seed}`,
      ).toEqual([]);
    }
  });

  const alarm = (action: 1 | 2): Request => ({ alarm: { action, memberID: 1n, alarm: 1 } });

  it.each<[string, Request[], Request[]]>([
    ['transactions that fail', [put('a', 'old'), put('b', 'old')], [update('a', 0, 'old'), update('b', 9, 'new')]],
    [
      'updates of keys that do not exist',
      [put('a')],
      [...['x', 'y', 'z'].map((key) => update(key, 2, 'new')), put('b'), update('w', 2, 'new'), put('c'), compact(4)],
    ],
    ['a put with a lease that is granted later', [], [leased('a', 5n), { lease_grant: { ID: 5n, TTL: 60n } }]],
    ['a put during an alarm from before the log', [alarm(1)], [put('a'), alarm(2)]],
    [
      'a put without permission',
      ENABLE_AUTH,
      [{ ...put('a'), header: { ID: 1n, username: 'eve', auth_revision: 9n } }],
    ],
    [
      'a key that existed with an older lease',
      [{ lease_grant: { ID: 5n, TTL: 60n } }, leased('a', 5n)],
      [update('a', 0, 'new'), { lease_revoke: { ID: 5n } }],
    ],
    [
      'a put that keeps the value',
      [put('a')],
      [remove('a', 3), { put: { key: Buffer.from('a'), ignore_value: true } }],
    ],
  ])('salvage reports nothing as doubtful for %s', async (_, before, logged) => {
    const files = await member([...before.map(() => NOTHING), ...logged], [...before, ...logged]);
    expect(await outcome(files)).toMatchObject({ starts: 'yes', verdict: 'unverified' });
  });
});
