// @also mutation
/** Uses real files, because the guards depend on hard links and on files that stay open after they are replaced. */
import {
  closeSync,
  existsSync,
  linkSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { TakeLock } from '../../../../src/base/files/file-lock.ts';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import { FileError, type FileSystem, onRelease } from '../../../../src/base/index.ts';
import { LockedDatabase, tryLink } from '../../../../src/offline/snapshot/member-files/locked-database.ts';
import { META_PAGE_BYTES } from '../../../../src/storage/bbolt/index.ts';
import { databaseOf, someHistory, useScratch } from '../../../support/offline/scratch.ts';
import { printedAs } from '../../../support/advice.ts';

const scratch = useScratch();
const OLD = Buffer.from(databaseOf(someHistory()));
const PAGE_BYTES = 1024;

const failure = (code: string): FileError => new FileError('open', 'db', code, code);
const failWith = (error: Error) => (): never => {
  throw error;
};

let directory: string;
let path: string;
let next: string;
/** The inodes that this process has locked, and those that a server has locked. */
let ours: Set<number>;
let theirs: Set<number>;

beforeEach(() => {
  directory = mkdtempSync(join(scratch.directory, 'snap'));
  [path, next] = [join(directory, 'db'), join(directory, 'db.tmp.new')];
  [ours, theirs] = [new Set(), new Set()];
  writeFileSync(next, 'new');
});

const takeLock: TakeLock = async (locked) => {
  const { ino } = statSync(locked);
  if (ours.has(ino) || theirs.has(ino)) throw failure('EWOULDBLOCK');
  ours.add(ino);
  return { held: true, ...onRelease(() => void ours.delete(ino)) };
};

const lock = (files: Partial<FileSystem> = {}, take = takeLock): Promise<LockedDatabase> =>
  LockedDatabase.lock(path, { files: { ...nodeFiles, ...files }, lock: take, lockTimeoutMs: 0 });

/** Opens the database as a server does before it waits for the lock. Returns a function that reads that file. */
function openAsServer(): () => Buffer {
  const descriptor = openSync(path, 'r');
  onTestFinished(() => closeSync(descriptor));
  return () => readFileSync(descriptor);
}

describe('a database that exists', () => {
  beforeEach(() => writeFileSync(path, OLD));

  it('the new file is locked and durable, and the replaced file loses both meta pages', async () => {
    const read = openAsServer();
    const synced: string[] = [];
    const database = await lock({
      syncDirectory: (each) => void synced.push(`${each}: ${readFileSync(path, 'utf8')}`),
    });
    expect(database).toMatchObject({ exists: true, isReplaced: false, isUnprotected: false });
    await database.replace(next);
    expect([synced, [...ours], database.isReplaced]).toEqual([[`${directory}: new`], [statSync(path).ino], true]);
    expect(read()).toEqual(
      Buffer.from(OLD)
        .fill(0, 0, META_PAGE_BYTES)
        .fill(0, PAGE_BYTES, PAGE_BYTES + META_PAGE_BYTES),
    );
    database.release();
    expect([ours.size, database.exists]).toEqual([0, false]);
  });

  it('a replaced file that cannot be parsed is cut to one byte', async () => {
    writeFileSync(path, 'not a database');
    const read = openAsServer();
    await (await lock()).replace(next);
    expect(read().toString()).toBe('n');
  });

  it('a failed rename leaves the old database valid and locked', async () => {
    const database = await lock({ rename: failWith(failure('EIO')) });
    await expect(database.replace(next)).rejects.toMatchObject({ code: 'EIO' });
    expect([readFileSync(path), [...ours], database.isReplaced]).toEqual([OLD, [statSync(path).ino], false]);
  });

  it('a read-only database is replaced, but no other failure to open it is ignored', async () => {
    const failing = await lock({ open: failWith(failure('EIO')) });
    await expect(failing.replace(next)).rejects.toMatchObject({ code: 'EIO' });
    failing.release();
    await (await lock({ open: failWith(failure('EACCES')) })).replace(next);
    expect(readFileSync(path, 'utf8')).toBe('new');
  });

  it('without file locks, a server that has started meanwhile prevents the replacement', async () => {
    let calls = 0;
    const database = await lock({}, async () =>
      calls++ === 1
        ? Promise.reject(failure('EWOULDBLOCK'))
        : { held: false, isSurelyFree: true, ...onRelease(() => undefined) },
    );
    await expect(database.replace(next)).rejects.toMatchObject({ code: 'EWOULDBLOCK' });
    expect([database.isUnprotected, readFileSync(path)]).toEqual([true, OLD]);
  });

  it('only the temporary files of a killed process are removed', async () => {
    writeFileSync(join(directory, '1.snap'), '');
    const database = await lock();
    writeFileSync(database.temporaryPath(), '');
    database.removeTemporaryFiles();
    expect(readdirSync(directory).toSorted()).toEqual(['1.snap', 'db']);
  });
});

it('a database behind a symbolic link is replaced at its target', async () => {
  const target = join(directory, 'on-another-disk');
  writeFileSync(target, OLD);
  symlinkSync(target, path);
  await (await lock()).replace(next);
  expect(readFileSync(target, 'utf8')).toBe('new');
});

describe("a database that is also somebody's backup through a hard link", () => {
  let backup: string;
  beforeEach(() => {
    backup = join(directory, 'backup');
    writeFileSync(path, OLD);
    linkSync(path, backup);
  });

  it('the backup stays valid', async () => {
    await (await lock()).replace(next);
    expect([readFileSync(backup), readFileSync(path, 'utf8')]).toEqual([OLD, 'new']);
    expect([readdirSync(directory).toSorted(), [...ours]]).toEqual([['backup', 'db'], [statSync(path).ino]]);
  });

  it('the old database comes back if a waiting server takes its lock, and the new file is made invalid', async () => {
    const synced: number[] = [];
    const database = await lock({ syncDirectory: () => void synced.push(statSync(path).size) });
    theirs.add(statSync(path).ino);
    const descriptor = openSync(next, 'r');
    onTestFinished(() => closeSync(descriptor));
    await expect(database.replace(next)).rejects.toMatchObject({
      fault: 'exists',
      message: `etcd was started on "${path}" meanwhile, so its files were not replaced`,
      details: printedAs([expect.stringMatching(/^hint: stop etcd and run this again; a kubelet /)]),
    });
    expect([readFileSync(path), readFileSync(descriptor, 'utf8'), database.isReplaced]).toEqual([OLD, 'n', false]);
    expect([readdirSync(directory).toSorted(), synced]).toEqual([
      ['backup', 'db'],
      [3, OLD.length],
    ]);
  });
});

describe('a database that does not exist', () => {
  it.each([
    ['with hard links', {}],
    ['without hard links', { link: failWith(failure('EPERM')) }],
  ])('the new file is put in place durably on a file system %s', async (_, files) => {
    const synced: boolean[] = [];
    const database = await lock({ ...files, syncDirectory: () => void synced.push(existsSync(path)) });
    expect(database).toMatchObject({ exists: false, isUnprotected: false });
    await database.replace(next);
    expect([readdirSync(directory), [...ours], synced]).toEqual([['db'], [statSync(path).ino], [true]]);
  });

  it('a database that a server has created meanwhile is not replaced', async () => {
    const database = await lock();
    writeFileSync(path, 'theirs');
    await expect(database.replace(next)).rejects.toMatchObject({ fault: 'exists' });
    expect([readFileSync(path, 'utf8'), ours.size, database.isReplaced]).toEqual(['theirs', 0, false]);
  });
});

it('tryLink reports a file system without hard links, and passes on errors that are not about files', () => {
  const withoutLinks = { ...nodeFiles };
  delete withoutLinks.link;
  expect(tryLink(withoutLinks, next, path)).toBe(false);
  expect(() => tryLink({ ...nodeFiles, link: failWith(new TypeError('a bug')) }, next, path)).toThrow('a bug');
});
