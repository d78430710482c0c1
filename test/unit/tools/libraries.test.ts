import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { readElf } from '../../../tools/standalone/loader/elf.ts';
import { librariesFor, UnfitMachine } from '../../../tools/standalone/loader/libraries.ts';
import { elfFile, ET_DYN, ET_EXEC } from '../../integration/package/standalone/made-up-elf.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

let directory: string;
let loader: string;
beforeEach(() => {
  directory = temporaryFolder('libraries-');
  loader = join(directory, 'ld.so');
});

function library(path: string, needed: readonly string[] = [], text = ''): void {
  const segments = [{ flags: 4, address: 0, bytes: Buffer.from(text) }];
  writeFileSync(join(directory, path), elfFile({ type: ET_DYN, segments, needed }));
}
const cLibrary = (version: string): void => {
  library('libc.so.6', ['ld.so'], `GNU C Library (Some Linux 1-2) stable release version ${version}.\n`);
};
const found = (...needed: string[]) =>
  librariesFor(readElf(elfFile({ type: ET_EXEC, segments: [], needed }), 'program'), loader, [join(directory, 'more')]);

describe('the libraries of a program', () => {
  it('the libraries bundled with a program are its loader and its direct and indirect dependencies', () => {
    library('ld.so');
    cLibrary('2.36');
    library('libm.so.6', ['libc.so.6', 'libq.so']);
    mkdirSync(join(directory, 'more'));
    library('more/libq.so', ['libc.so.6']);
    const { version, files } = found('libm.so.6', 'libc.so.6');
    expect(version).toBe('2.36');
    expect(files.map(({ name }) => name)).toEqual(['ld.so', 'libm.so.6', 'libc.so.6', 'libq.so']);
  });

  it("if the loader's path is a symlink, libraries are looked up in the directory of its target", () => {
    mkdirSync(join(directory, 'real'));
    library('real/ld-2.40.so');
    symlinkSync('real/ld-2.40.so', loader);
    cLibrary('2.40');
    expect(() => found('libc.so.6')).toThrow(/has no libc\.so\.6/);
    library('real/libc.so.6', [], 'GNU C Library (GNU libc) stable release version 2.40.');
    expect(found('libc.so.6').version).toBe('2.40');
  });

  it.each<[string, () => void, RegExp]>([
    ['there is no loader', () => cLibrary('2.36'), /^this machine has no .+ld\.so$/],
    ['a library is missing', () => library('ld.so'), /^this machine has no libc\.so\.6 beside .+ld\.so$/],
    [
      'the C library is another',
      () => {
        library('ld.so');
        library('libc.so.6', [], 'musl libc');
      },
      /^the C library of this machine is not glibc$/,
    ],
    [
      'the C library is too old',
      () => {
        library('ld.so');
        cLibrary('2.33');
      },
      /^glibc 2\.33 of this machine is too old: it takes one from 2\.34 on$/,
    ],
  ])("a program's libraries cannot be bundled when %s", (_why, make, message) => {
    make();
    expect(() => found('libc.so.6')).toThrow(UnfitMachine);
    expect(() => found('libc.so.6')).toThrow(message);
  });

  it("a program's libraries cannot be bundled if it does not use glibc", () => {
    library('ld.so');
    expect(() => found()).toThrow(UnfitMachine);
  });
});
