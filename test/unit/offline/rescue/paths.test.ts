import { expect, it } from 'vitest';
import { findSource } from '../../../../src/offline/rescue/paths.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';

function copyWithUnlistable(directory: string): MemoryFiles {
  const files = new MemoryFiles();
  for (const path of ['/copy/snap/db', '/copy/db', '/copy/wal/0000000000000000-0000000000000000.wal'])
    files.put(path, new Uint8Array(4096));
  files.fault = (operation, path) => (operation === 'list' && path === directory ? 'EACCES' : undefined);
  return files;
}

it.each(['/copy', '/copy/db', '/copy/snap/db'])(
  'a log that the user may not read does not count as missing for the source %s',
  (path) => {
    expect(() => findSource(copyWithUnlistable('/copy/wal'), path, undefined)).toThrow('/copy/wal: permission denied');
  },
);

it('a database can be read in a directory that the user may not list', () => {
  expect(findSource(copyWithUnlistable('/copy'), '/copy/db', undefined)).toEqual({
    database: '/copy/db',
    walDir: '/copy/wal',
  });
});
