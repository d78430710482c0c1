import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { FileError } from '../../../../src/base/index.ts';
import { salvage } from '../../../../src/offline/rescue/index.ts';
import { Input } from '../../../../src/offline/rescue/input.ts';
import { textOf, warningOf } from '../../../support/advice.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import {
  corrupt,
  DB,
  dependenciesOf,
  ENABLE_AUTH,
  Log,
  put,
  run,
  WAL,
} from '../../../support/offline/rescue-fixture.ts';

const abc = (): Log => new Log().add(put('a'), put('b'), put('c')).commit();
const output = (files: MemoryFiles): string => Buffer.from(files.bytes('/out.db')).toString('latin1');

async function withDatabase(log: Log, applied = log): Promise<MemoryFiles> {
  const files = log.files();
  files.put(DB, await applied.database());
  return files;
}

/** The path of a copy of the database without a log beside it. */
function alone(files: MemoryFiles): string {
  files.put('/copy/db', files.bytes(DB));
  return '/copy/db';
}

describe('the output of salvage', () => {
  it('the snapshot that salvage writes survives a power failure', async () => {
    const files = abc().files();
    await run(files);
    expect(output(files.crash())).toBe(output(files));
    expect(files.list('/')).toEqual(['data', 'out.db']);
  });

  it.each(['/data/out.db', '/link/out.db'])(
    'salvage refuses to write its output into the source directory (%s)',
    async (path) => {
      const files = abc().files();
      files.makeDirectories('/link');
      const inodeOf = files.inodeOf.bind(files);
      files.inodeOf = (each) => inodeOf(each.replace('/link', '/data/member'));
      await expect(run(files, { output: path })).rejects.toMatchObject({ reason: 'in-source' });
    },
  );

  it('salvage does not overwrite an existing file, even a file that appears while it runs', async () => {
    const files = abc().files();
    files.fault = (operation) => void (operation === 'write' && files.put('/out.db', Buffer.from('other')));
    await expect(run(files)).rejects.toMatchObject({ reason: 'exists' });
    expect([output(files), files.list('/')]).toEqual(['other', ['data', 'out.db']]);
  });

  it('salvage unlinks its spool at once, and removes the unfinished output of a salvage that was killed', async () => {
    const files = abc().files();
    for (const name of ['/out.db.0123abcd.part', '/out.db.mine.part']) files.put(name, Buffer.from('secret'));
    let most = 0;
    files.fault = (operation) => void (operation === 'write' && (most = Math.max(most, files.list('/').length)));
    await run(files);
    expect([most, files.list('/')]).toEqual([3, ['data', 'out.db', 'out.db.mine.part']]);
  });

  it('salvage removes its output when the disk is full', async () => {
    const files = abc().files();
    files.fault = (operation) => (operation === 'write' ? 'ENOSPC' : undefined);
    await expect(run(files)).rejects.toMatchObject({ code: 'ENOSPC' });
    expect(files.list('/')).toEqual(['data']);
  });
});

describe('an output of several chunks', () => {
  const large = new Log()
    .add(...Array.from({ length: 100 }, (_, i) => put(`k${i}`, String(i).repeat(100_000))))
    .commit();

  it('a large salvaged snapshot has a correct digest and can be read again', async () => {
    const files = large.files();
    await run(files);
    const bytes = Buffer.from(files.crash().bytes('/out.db'));
    expect(bytes.subarray(-32)).toEqual(createHash('sha256').update(bytes.subarray(0, -32)).digest());
    expect(await run(files, { source: '/out.db', output: '/again.db' })).toMatchObject({ verdict: 'exact', keys: 100 });
    expect(bytes.equals(files.bytes('/again.db'))).toBe(true);
  });

  it.each(['write', 'sync'])('salvage removes a large output if any %s call fails', async (failing) => {
    const files = large.files();
    await run(files);
    const part = files.calls.findLast((call) => call.startsWith('rename '))!.split(' ')[1];
    const calls = files.calls.flatMap((call, i) => (call === `${failing} ${part}` ? [i] : []));
    expect(calls.length).toBeGreaterThan(1);
    for (const failingCall of calls) {
      const faulty = large.files();
      faulty.fault = (_, __, call) => (call === failingCall ? 'EIO' : undefined);
      await expect(run(faulty)).rejects.toMatchObject({ operation: failing, code: 'EIO' });
      expect(faulty.list('/')).toEqual(['data']);
    }
  });

  it('salvage reports its progress, and removes its output when it is aborted', async () => {
    const files = large.files();
    const controller = new AbortController();
    const onProgress = (phase: string, done: number, total: number): void => {
      if (phase === 'writing records' && done > 0 && done < total) controller.abort(new Error('interrupted'));
    };
    const dependencies = { ...dependenciesOf(files), signal: controller.signal, onProgress };
    const salvaging = salvage(dependencies, { source: '/data', output: '/out.db', lockTimeoutMs: 0 });
    await expect(salvaging).rejects.toThrow('interrupted');
    expect(files.list('/')).toEqual(['data']);
  });
});

describe('the verdict of salvage', () => {
  it('salvage cannot verify a database alone, but repairs a corrupted value when it also has the WAL', async () => {
    const files = await withDatabase(abc());
    corrupt(files, DB, 'value of b');
    expect(await run(files, { source: alone(files), output: '/alone.db' })).toMatchObject({
      verdict: 'unverified',
      keys: 3,
    });
    expect(await run(files)).toMatchObject({ verdict: 'exact', database: undefined });
    expect(output(files)).toContain('value of b');
  });

  it.each([
    ['no create revision', [0x10, 0, 0x18, 3, 0x20, 1]],
    ['version 3 at its creation', [0x10, 3, 0x18, 3, 0x20, 3]],
  ])('salvage keeps and reports a key whose record has %s', async (_, damaged) => {
    const files = await withDatabase(abc());
    const bytes = Buffer.from(files.bytes(DB));
    // These are the fields create_revision, mod_revision and version of the key b.
    bytes.set(damaged, bytes.indexOf(Buffer.from([0x10, 3, 0x18, 3, 0x20, 1])));
    files.put(DB, bytes);
    const result = await run(files, { source: alone(files) });
    expect(result).toMatchObject({ verdict: 'doubtful', doubts: [{ kind: 'value', keys: [Buffer.from('b')] }] });
    expect(output(files)).toContain('value of b');
  });

  it('salvage corrects and reports a value that differs from a partial log', async () => {
    const files = await withDatabase(abc());
    corrupt(files, WAL, 'value of a');
    corrupt(files, DB, 'value of c');
    expect((await run(files)).doubts).toMatchObject([{ kind: 'value', keys: [Buffer.from('c')] }]);
    expect(output(files)).toContain('value of c');
  });

  it('salvage calls its result doubtful if etcd had been started on a database copied from elsewhere', async () => {
    const log = new Log().add(put('c'), { range: {} }, { range: {} }).commit();
    expect(await run(await withDatabase(log, abc()))).toMatchObject({ verdict: 'doubtful', database: DB, keys: 3 });
  });

  it('salvage calls its result doubtful if the last WAL segment is missing', async () => {
    const files = new MemoryFiles();
    files.put(WAL, abc().bytes().subarray(0, -64));
    expect((await run(files)).doubts).toMatchObject([{ kind: 'log', revisions: [{ from: 5n }] }]);
  });

  it('salvage calls its result doubtful if the WAL has an entry of an unknown kind', async () => {
    expect((await run(abc().add({}).files())).doubts).toMatchObject([{ kind: 'entries' }]);
  });
});

describe('the entries that salvage applies', () => {
  it('salvage applies uncommitted entries only for a sole voter, or with --all-entries', async () => {
    expect(await run(new Log().add(put('a')).files())).toMatchObject({ verdict: 'exact', keys: 1 });
    const log = new Log({ members: 3n }).add(put('a'));
    expect(await run(log.files())).toMatchObject({ keys: 0, members: 3, doubts: [{ keys: [Buffer.from('a')] }] });
    for (const allEntries of [false, true])
      expect((await run(log.files(), { allEntries })).warnings.map(textOf).join()).not.toContain('authentication');
    expect(await run(log.files(), { allEntries: true })).toMatchObject({
      verdict: 'doubtful',
      keys: 1,
      doubts: [
        { message: expect.stringContaining('not be committed'), revisions: [{ from: 2n }], keys: [Buffer.from('a')] },
      ],
    });
  });

  it.each([false, true])(
    'salvage skips WAL entries that a later leader overwrote (the newer entry is damaged: %s)',
    async (isLost) => {
      const log = new Log({ members: 3n }).add(put('old'));
      log.index--;
      log.term++;
      const files = log.add(put('new'), put('next'), put('last')).commit().files();
      if (isLost) corrupt(files, WAL, 'value of new');
      expect((await run(files)).verdict).toBe(isLost ? 'doubtful' : 'exact');
      expect(output(files)).not.toContain('value of old');
    },
  );

  it('salvage stops at a gap in the log, unless --all-entries is given', async () => {
    const files = abc().files();
    corrupt(files, WAL, 'value of b');
    expect(await run(files)).toMatchObject({ keys: 1, doubts: [{ kind: 'entries', keys: [Buffer.from('c')] }] });
    expect(await run(files, { output: '/all.db', allEntries: true })).toMatchObject({
      verdict: 'doubtful',
      keys: 2,
      doubts: [
        { message: expect.stringContaining('follow a gap'), revisions: [{ from: 3n }], keys: [Buffer.from('c')] },
      ],
      warnings: [warningOf(expect.stringContaining('authentication is OFF'))],
    });
  });

  it('salvage rebuilds a lost page from the log even if the start of the log is lost too', async () => {
    const files = await withDatabase(new Log().add(...Array.from({ length: 300 }, (_, i) => put(`key${i}`))).commit());
    corrupt(files, WAL, 'value of key0');
    files.put(DB, Buffer.from(files.bytes(DB)).fill(0, 4 * 4096, 5 * 4096));
    expect((await run(files, { source: alone(files), output: '/alone.db' })).keys).toBeLessThan(300);
    expect(await run(files)).toMatchObject({ verdict: 'doubtful', keys: 300, revision: 301n, compactRevision: 0n });
  });

  it('salvage treats a WAL entry as committed if its result is in the database, even if the meta pages are lost', async () => {
    const log = new Log({ members: 3n }).add(put('a'));
    const files = log.files();
    files.put(DB, (await log.commit().database()).fill(0, 0, 8192));
    expect(await run(files)).toMatchObject({ verdict: 'exact', keys: 1 });
  });

  it('salvage recovers the keys of a lost database page from the WAL, even if their revisions are compacted', async () => {
    const puts = Array.from({ length: 300 }, (_, i) => put(`key${i}`));
    const files = await withDatabase(new Log().add(...puts, { compaction: { revision: 301n } }).commit());
    corrupt(files, WAL, 'value of key0');
    files.put(DB, Buffer.from(files.bytes(DB)).fill(0, 4 * 4096, 5 * 4096));
    const lost = 300 - (await run(files, { source: alone(files), output: '/alone.db' })).keys;
    const { keys, doubts } = await run(files);
    expect([keys, doubts.find(({ kind }) => kind === 'value')?.keys?.length]).toEqual([300, lost]);
  });

  it('salvage fails if the data does not reach the requested revision', async () => {
    await expect(run(abc().files(), { toRevision: 5n })).rejects.toThrow('the data ends at revision 4');
  });
});

describe('authentication after salvage', () => {
  const secured = (): Log =>
    abc()
      .add(...ENABLE_AUTH)
      .commit();

  it('salvage warns that authentication is off in its result if --to-rev is earlier than auth enable', async () => {
    const { warnings } = await run(secured().files(), { toRevision: 3n });
    expect(warnings).toEqual([
      warningOf('authentication is OFF in the result: an entry that was not applied turns it on'),
    ]);
  });

  it("salvage keeps authentication on if the database's authEnabled record is damaged", async () => {
    const files = await withDatabase(secured());
    corrupt(files, DB, 'authEnabled');
    expect(await run(files, { source: alone(files) })).toMatchObject({ verdict: 'doubtful', isAuthEnabled: true });
  });

  it('if the root user is lost, salvage turns authentication off only on request', async () => {
    const files = await withDatabase(secured());
    corrupt(files, DB, 'root');
    await expect(run(files, { source: alone(files) })).rejects.toMatchObject({ reason: 'auth' });
    const warnings = [
      warningOf('authentication is OFF in the result: --disable-auth was given'),
      warningOf(expect.stringContaining('no log was found')),
    ];
    expect(await run(files, { source: alone(files), disableAuth: true })).toMatchObject({
      isAuthEnabled: false,
      keys: 3,
      warnings,
    });
  });
});

it('a block that the disk cannot read does not stop the rest of the file from being read', () => {
  const files = new MemoryFiles();
  files.put('/f', Buffer.alloc(3 * 4096, 1));
  const file = files.open('/f', 'read');
  const readAt = file.readAt.bind(file);
  file.readAt = (into, position) => {
    if (position < 8192 && position + into.length > 4096)
      throw new FileError('read', '/f', 'EIO', 'input/output error');
    return readAt(into, position);
  };
  const input = new Input(file);
  const bytes = Buffer.alloc(3 * 4096);
  input.cache.read(0, bytes, 0, bytes.length);
  expect([bytes[4095], bytes[4096], bytes[8191], bytes[8192]]).toEqual([1, 0, 0, 1]);
  expect([input.has(0, 4096), input.has(0, 4097), input.has(8192, 12_289)]).toEqual([true, false, false]);
});
