import fs, { readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { nodeFiles, unsyncedFiles } from '../../../../src/base/files/node-files.ts';
import { readFully, writeFully, writeFullyAsync } from '../../../../src/base/files/read-write.ts';
import { attempt, type File, FileError, type FileSystem } from '../../../../src/base/index.ts';
import { utf8 } from '../../../support/bytes.ts';
import { itWith } from '../../../support/skipped.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

declare const WebAssembly: { Memory: new (pages: { initial: number }) => { buffer: ArrayBuffer } };

let dir: string;
beforeEach(() => {
  dir = temporaryFolder('files-');
});

function failure(run: () => unknown): FileError {
  try {
    run();
  } catch (error) {
    if (error instanceof FileError) return error;
    throw error;
  }
  throw new Error('did not fail');
}

const slow = (chunk: number): File & { content: number[] } => {
  const content: number[] = [];
  return {
    path: 'slow',
    content,
    size: () => content.length,
    readAt: (into, at) => {
      const part = content.slice(at, at + Math.min(chunk, into.length));
      into.set(part);
      return part.length;
    },
    writeAt: (data, at) => {
      const part = data.subarray(0, chunk);
      content.splice(at, part.length, ...part);
      return part.length;
    },
    readAtAsync: () => Promise.reject(new Error('unused')),
    writeAtAsync: () => Promise.resolve(0),
    fdatasyncAsync: () => Promise.resolve(),
    [Symbol.dispose]: () => undefined,
    truncate: () => {},
    fsync: () => {},
    fdatasync: () => {},
    close: () => {},
  };
};

describe('a file', () => {
  it('a new file is private, and can be written and read at given positions', () => {
    const file = nodeFiles.open(join(dir, 'f'), 'create');
    writeFully(file, utf8('hello'), 3);
    expect(file.size()).toBe(8);
    const into = new Uint8Array(10);
    expect(readFully(file, into, 3)).toBe(5);
    expect(Buffer.from(into).toString()).toBe('hello\0\0\0\0\0');
    file.truncate(4);
    file.fdatasync();
    file.fsync();
    file.close();
    expect(readFileSync(join(dir, 'f')).toString()).toBe('\0\0\0h');
    expect(statSync(join(dir, 'f')).mode & 0o777).toBe(0o600);
  });

  it('a file can be written and read asynchronously', async () => {
    const file = nodeFiles.open(join(dir, 'f'), 'create');
    await writeFullyAsync(file, utf8('hello'), 0);
    await file.fdatasyncAsync();
    const into = new Uint8Array(3);
    expect(await file.readAtAsync(into, 2)).toBe(3);
    expect(Buffer.from(into).toString()).toBe('llo');
    expect(await file.readAtAsync(into, 5)).toBe(0);
    file.close();
    await expect(file.readAtAsync(into, 0)).rejects.toThrow(`read ${join(dir, 'f')}: bad file descriptor`);
  });

  it('a file opened for direct I/O accepts aligned and unaligned writes, and leaks no descriptor', async () => {
    const open = vi.spyOn(fs, 'openSync');
    const file = nodeFiles.open(join(dir, 'f'), 'create');
    file.bypassCache?.();
    const descriptors = open.mock.results.filter(({ type }) => type === 'return').map(({ value }) => value);
    open.mockRestore();
    // Unlike a Buffer, this memory is aligned to a page.
    const aligned = new Uint8Array(new WebAssembly.Memory({ initial: 1 }).buffer).fill(7);
    await writeFullyAsync(file, aligned, 0);
    await writeFullyAsync(file, utf8('end'), aligned.length);
    file.close();
    expect(readFileSync(join(dir, 'f')).equals(Buffer.concat([aligned, utf8('end')]))).toBe(true);
    for (const fd of descriptors) expect(() => fs.fstatSync(fd)).toThrow('EBADF');
  });

  it('a file is written normally if direct I/O is not available', async () => {
    const file = nodeFiles.open(join(dir, 'f'), 'create');
    const open = vi.spyOn(fs, 'openSync').mockImplementation(() => {
      throw Object.assign(new Error('invalid argument'), { code: 'EINVAL', errno: -22 });
    });
    file.bypassCache?.();
    open.mockRestore();
    await writeFullyAsync(file, utf8('hello'), 0);
    file.close();
    expect(readFileSync(join(dir, 'f'), 'utf8')).toBe('hello');
  });

  it('a file opened for direct I/O still reports disk errors', async () => {
    const file = nodeFiles.open(join(dir, 'f'), 'create');
    file.bypassCache?.();
    const error = Object.assign(new Error('i/o error'), { code: 'EIO', errno: -5 });
    const write = vi.spyOn(fs, 'write').mockImplementationOnce((...args: unknown[]) => {
      const done = args.at(-1);
      if (typeof done === 'function') done(error);
    });
    await expect(file.writeAtAsync(utf8('hello'), 0)).rejects.toMatchObject({ code: 'EIO' });
    write.mockRestore();
    file.close();
  });

  it.each([
    ['create', 'existing', 'EEXIST', 'open existing: file exists'],
    ['read', 'missing', 'ENOENT', 'open missing: no such file or directory'],
    ['update', 'missing', 'ENOENT', 'open missing: no such file or directory'],
    ['update', '.', 'EISDIR', 'open .: is a directory'],
    ['read', 'existing/x', 'ENOTDIR', 'open existing/x: not a directory'],
  ] as const)('opening a file in the mode "%s" at the path "%s" fails with %s', (mode, name, code, message) => {
    writeFileSync(join(dir, 'existing'), 'x');
    const error = failure(() => nodeFiles.open(join(dir, name), mode));
    expect(error.code).toBe(code);
    expect(error.message.replaceAll(join(dir, name), name)).toBe(message);
  });

  it('opening a file in the mode "replace" truncates the file', () => {
    writeFileSync(join(dir, 'f'), 'old');
    nodeFiles.open(join(dir, 'f'), 'replace').close();
    expect(statSync(join(dir, 'f')).size).toBe(0);
  });

  it('a file error names the operation that failed', () => {
    writeFileSync(join(dir, 'f'), 'x');
    const file = nodeFiles.open(join(dir, 'f'), 'read');
    expect(failure(() => file.writeAt(utf8('y'), 0)).message).toBe(`write ${join(dir, 'f')}: bad file descriptor`);
    expect(failure(() => file.truncate(0)).operation).toBe('truncate');
    file.close();
    expect(failure(() => file.size()).operation).toBe('stat');
  });
});

describe('short reads and writes', () => {
  it('a partial read or write of a file is continued until it is complete', () => {
    const file = slow(2);
    writeFully(file, utf8('abcde'), 0);
    const into = new Uint8Array(9);
    expect(readFully(file, into, 0)).toBe(5);
    expect(Buffer.from(into.subarray(0, 5)).toString()).toBe('abcde');
  });

  it('a write that makes no progress is an error', async () => {
    expect(failure(() => writeFully(slow(0), utf8('a'), 0)).message).toBe('write slow: short write');
    await expect(writeFullyAsync(slow(1), utf8('a'), 0)).rejects.toThrow('write slow: short write');
  });
});

describe('directories', () => {
  it('directories are created with their parents and mode 0700, and are listed in byte order', () => {
    expect(nodeFiles.makeDirectories(join(dir, 'a/b/c'))).toBe(join(dir, 'a'));
    expect(nodeFiles.makeDirectories(join(dir, 'a/b/c'))).toBeUndefined();
    expect(statSync(join(dir, 'a/b')).mode & 0o777).toBe(0o700);
    for (const name of ['b', 'a', 'B', 'ä']) writeFileSync(join(dir, 'a/b/c', name), '');
    expect(nodeFiles.list(join(dir, 'a/b/c'))).toEqual(['B', 'a', 'b', 'ä']);
    nodeFiles.syncDirectory(join(dir, 'a'));
  });

  it('a failed makeDirectories leaves no new directory behind, and does not change an existing file at that path', () => {
    writeFileSync(join(dir, 'f'), 'kept');
    for (const [path, reason] of [
      ['f', 'file exists'],
      ['f/x', 'not a directory'],
      ['a/b/' + 'x'.repeat(300), 'name too long'],
    ] as const) {
      const error = failure(() => nodeFiles.makeDirectories(join(dir, path)));
      expect(error.message).toBe(`mkdir ${join(dir, path)}: ${reason}`);
    }
    expect(readdirSync(dir)).toEqual(['f']);
    expect(readFileSync(join(dir, 'f')).toString()).toBe('kept');
  });

  // On a file system like /proc, Node's own recursive mkdir loops forever.
  itWith('/proc')('creating directories below /proc fails instead of looping forever', () => {
    expect(failure(() => nodeFiles.makeDirectories('/proc/x/y')).message).toBe(
      'mkdir /proc/x: no such file or directory',
    );
  });

  it('directories can be renamed and removed', () => {
    nodeFiles.makeDirectories(join(dir, 'a/b'));
    nodeFiles.rename(join(dir, 'a'), join(dir, 'z'));
    writeFileSync(join(dir, 'z/f'), '');
    nodeFiles.remove(join(dir, 'z/f'));
    expect(readdirSync(join(dir, 'z'))).toEqual(['b']);
    nodeFiles.removeTree(join(dir, 'z'));
    nodeFiles.removeTree(join(dir, 'z'));
    expect(nodeFiles.stat(join(dir, 'z'))).toBeUndefined();
    expect(failure(() => nodeFiles.remove(join(dir, 'z'))).code).toBe('ENOENT');
    expect(failure(() => nodeFiles.list(join(dir, 'z'))).message).toBe(
      `open ${join(dir, 'z')}: no such file or directory`,
    );
    expect(failure(() => nodeFiles.rename(join(dir, 'z'), join(dir, 'y'))).operation).toBe('rename');
    expect(failure(() => nodeFiles.syncDirectory(join(dir, 'z'))).code).toBe('ENOENT');
  });

  it("stat reports the kind, size and mode of a directory's entries", () => {
    writeFileSync(join(dir, 'f'), 'four', { mode: 0o640 });
    nodeFiles.chmod(join(dir, 'f'), 0o604);
    expect(nodeFiles.stat(join(dir, 'f'))).toEqual({
      kind: 'file',
      size: 4,
      mode: 0o604,
      uid: process.getuid?.() ?? 0,
      gid: expect.any(Number),
      links: 1,
    });
    expect(nodeFiles.stat(dir)?.kind).toBe('directory');
    symlinkSync('/dev/null', join(dir, 'null'));
    expect(nodeFiles.stat(join(dir, 'null'))?.kind).toBe('other');
  });
});

describe('files that are not synced', () => {
  /** Writes a file, and returns the number of sync calls and the file's content. */
  async function syncsOf(files: FileSystem): Promise<{ readonly syncs: number; readonly content: string }> {
    const calls = [vi.spyOn(fs, 'fsyncSync'), vi.spyOn(fs, 'fdatasyncSync'), vi.spyOn(fs, 'fdatasync')];
    const path = join(dir, 'file');
    const file = files.open(path, 'replace');
    writeFully(file, utf8('content'), 0);
    file.fsync();
    file.fdatasync();
    await file.fdatasyncAsync();
    file.close();
    files.syncDirectory(dir);
    const syncs = calls.reduce((sum, { mock }) => sum + mock.calls.length, 0);
    vi.restoreAllMocks();
    return { syncs, content: readFileSync(path, 'utf8') };
  }

  it('unsyncedFiles writes all data without ever syncing', async () => {
    expect(await syncsOf(nodeFiles)).toEqual({ syncs: 4, content: 'content' });
    expect(await syncsOf(unsyncedFiles)).toEqual({ syncs: 0, content: 'content' });
  });
});

it.each([
  ['openSync', 'EACCES', true],
  ['fsyncSync', 'EINVAL', true],
  ['openSync', 'EIO', false],
  ['fsyncSync', 'EIO', false],
] as const)(
  'syncing a directory ignores only what its mode or file system forbids (%s fails with %s, ignored: %s)',
  (call, code, isIgnored) => {
    const spy = vi.spyOn(fs, call).mockImplementation(() => {
      throw Object.assign(new Error(code), { code, errno: -1 });
    });
    const synced = attempt(() => (nodeFiles.syncDirectory(dir), true)) ?? false;
    spy.mockRestore();
    expect(synced).toBe(isIgnored);
  },
);
