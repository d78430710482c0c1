import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MemoryFiles } from '../../../../src/embed/files/memory-files.ts';
import { utf8 } from '../../../support/bytes.ts';

function filesWith(entries: Readonly<Record<string, string>>): MemoryFiles {
  const files = new MemoryFiles();
  for (const [path, text] of Object.entries(entries)) {
    files.makeDirectories(path.slice(0, path.lastIndexOf('/')) || '/');
    const file = files.open(path, 'create');
    file.writeAt(utf8(text), 0);
    file.close();
  }
  return files;
}

function textOf(files: MemoryFiles, path: string): string {
  const file = files.open(path, 'read');
  const into = new Uint8Array(file.size());
  file.readAt(into, 0);
  return Buffer.from(into).toString();
}

describe('a disk in memory', () => {
  it('the in-memory file system lists the files and directories that were created', () => {
    const files = filesWith({ '/a/b/one': '1', '/a/two': '22' });
    expect([files.list('/a'), files.list('/a/b'), files.list('/')]).toEqual([['b', 'two'], ['one'], ['a']]);
    expect([files.stat('/a')?.kind, files.stat('/a/two')?.size, files.stat('/nothing')]).toEqual([
      'directory',
      2,
      undefined,
    ]);
  });

  it('the in-memory makeDirectories returns the topmost directory that it created', () => {
    const files = new MemoryFiles();
    expect(files.makeDirectories('/a/b/c')).toBe('/a');
    expect(files.makeDirectories('/a/b/d')).toBe('/a/b/d');
    expect(files.makeDirectories('/a/b')).toBeUndefined();
  });

  it.each([
    ['read', '/no', 'ENOENT'],
    ['update', '/no', 'ENOENT'],
    ['create', '/a/one', 'EEXIST'],
    ['create', '/no/where', 'ENOENT'],
    ['create', '/a/one/two', 'ENOTDIR'],
    ['read', '/a', 'EISDIR'],
  ] as const)('the in-memory file system refuses the open mode %s for %s with %s', (mode, path, code) => {
    const files = filesWith({ '/a/one': '1' });
    expect(() => files.open(path, mode)).toThrow(expect.objectContaining({ code }));
  });

  it('opening an in-memory file in the mode "replace" empties the file', () => {
    const files = filesWith({ '/one': 'long' });
    files.open('/one', 'replace').writeAt(utf8('s'), 0);
    expect(textOf(files, '/one')).toBe('s');
  });

  it('the in-memory file system renames files over existing files, and renames whole directories', () => {
    const files = filesWith({ '/a/one': '1', '/a/two': '2', '/b/c/three': '3' });
    files.rename('/a/one', '/a/two');
    files.rename('/b', '/d');
    expect([files.list('/'), files.list('/a'), textOf(files, '/a/two'), textOf(files, '/d/c/three')]).toEqual([
      ['a', 'd'],
      ['two'],
      '1',
      '3',
    ]);
    expect(() => files.rename('/nothing', '/x')).toThrow(expect.objectContaining({ code: 'ENOENT' }));
    expect(() => files.rename('/a', '/d')).toThrow(expect.objectContaining({ code: 'ENOTEMPTY' }));
  });

  it('the in-memory file system removes files and directory trees', () => {
    const files = filesWith({ '/a/one': '1', '/a/b/two': '2', '/ab': '3' });
    files.removeTree('/a');
    files.removeTree('/a');
    expect(files.list('/')).toEqual(['ab']);
    files.remove('/ab');
    expect(() => files.remove('/ab')).toThrow(expect.objectContaining({ code: 'ENOENT' }));
  });

  it('an open in-memory file stays readable after it is removed', () => {
    const files = filesWith({ '/one': 'text' });
    const file = files.open('/one', 'read');
    files.remove('/one');
    expect(file.size()).toBe(4);
  });

  it('the in-memory file system refuses to use a closed file or to write to a read-only file', () => {
    const files = filesWith({ '/one': 'text' });
    const file = files.open('/one', 'read');
    expect(() => file.writeAt(utf8('x'), 0)).toThrow(expect.objectContaining({ code: 'EBADF' }));
    file.close();
    expect(() => file.size()).toThrow(expect.objectContaining({ code: 'EBADF' }));
  });

  it('after random writes and truncations, an in-memory file has the same content as a plain byte array', async () => {
    const step = fc.oneof(
      fc.record({
        kind: fc.constant('write' as const),
        at: fc.nat(200_000),
        text: fc.tuple(fc.nat(70_000), fc.uint8Array({ minLength: 1 })).map(([size, fill]) => Buffer.alloc(size, fill)),
      }),
      fc.record({ kind: fc.constant('cut' as const), size: fc.nat(200_000) }),
    );
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 8 }), (steps) => {
        const file = new MemoryFiles().open('/file', 'create');
        let model = Buffer.alloc(0);
        for (const one of steps) {
          if (one.kind === 'cut') {
            file.truncate(one.size);
            model = Buffer.concat([model.subarray(0, one.size), Buffer.alloc(Math.max(0, one.size - model.length))]);
          } else {
            file.writeAt(one.text, one.at);
            const end = one.text.length === 0 ? model.length : Math.max(model.length, one.at + one.text.length);
            model = Buffer.concat([model, Buffer.alloc(end - model.length)]);
            if (one.text.length > 0) model.set(one.text, one.at);
          }
        }
        const into = new Uint8Array(model.length + 1);
        expect(file.readAt(into, 0)).toBe(model.length);
        expect(Buffer.compare(into.subarray(0, model.length), model)).toBe(0);
      }),
      { numRuns: 60 },
    );
  });
});
