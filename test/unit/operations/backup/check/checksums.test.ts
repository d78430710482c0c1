import { createHash } from 'node:crypto';
import { relative } from 'node:path';
import { expect, it } from 'vitest';
import { compareChecksums } from '../../../../../src/operations/backup/check/checksums.ts';
import { useScratch } from '../../../../support/offline/scratch.ts';
import { backup, options } from './evidence.ts';

const scratch = useScratch();

/** Each backup has its own name as its content. */
const NAMES = ['a.db', 'b.db', 'sub/a.db'];
const hashOf = (text: string, algorithm = 'sha256'): string => createHash(algorithm).update(text).digest('hex');
const WRONG = hashOf('other');

async function compare(name: string, content: string) {
  const backups = NAMES.map((each) => backup(each, 1, { path: scratch.put(each, each) }));
  const { files, warnings } = await compareChecksums(backups, [scratch.put(name, content)], options);
  const damaged = files.filter(({ state }) => state === 'damaged');
  for (const { detail } of damaged) expect(detail).toBe(`it differs from the checksum in ${name}`);
  return [...damaged.map(({ path }) => relative(scratch.directory, path)), ...warnings.map(({ message }) => message)];
}

it.each(['md5', 'sha1', 'sha224', 'sha256', 'sha384', 'sha512'])(
  'a list of %s hashes is checked',
  async (algorithm) => {
    const list = `${hashOf('a.db', algorithm).toUpperCase()}  a.db\n${hashOf('other', algorithm)}  b.db\n`;
    expect(await compare('SUMS', list)).toEqual(['b.db']);
  },
);

it.each([
  ['a bare hash', 'b.db.sha256', WRONG, ['b.db']],
  ['a bare hash in a list', 'SUMS', WRONG, []],
  ['another name in the file beside a backup', 'b.db.sha256.txt', `${WRONG}  a.db`, ['b.db']],
  ['several lines in the file beside a backup', 'b.db.sha256', `${hashOf('b.db')}  b.db\n${WRONG}  a.db`, ['a.db']],
  ['binary mode, blanks and CRLF', 'SUMS', `# sums\r\n  ${WRONG} *a.db \r\n`, ['a.db']],
  ['the format of the BSD tools', 'SUMS', `SHA256 (a.db) = ${WRONG}`, ['a.db']],
  ['the format of openssl', 'SUMS', `SHA2-256(a.db)= ${WRONG}`, ['a.db']],
  ['a relative path', 'SUMS', `${WRONG}  sub/a.db`, ['sub/a.db']],
  ['the paths of one other folder', 'SUMS', `${WRONG}  /old/a.db\n${WRONG}  /old/b.db`, ['a.db', 'b.db']],
  ['the paths of several other folders', 'SUMS', `${WRONG}  /old/a.db\n${WRONG}  /older/b.db`, []],
  ['an earlier hash of a file that was overwritten', 'SUMS', `${WRONG}  a.db\n${hashOf('a.db')}  a.db`, []],
  ['no hash', 'SUMS', 'abc  a.db', [expect.stringMatching(/SUMS was not used: it contains no MD5, SHA-1 or SHA-2/)]],
])('the check reads a checksum file with %s', async (_, name, content, findings) => {
  expect(await compare(name, content)).toEqual(findings);
});
