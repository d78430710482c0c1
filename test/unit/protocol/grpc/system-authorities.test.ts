import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { pemBlocks } from '../../../../src/protocol/grpc/index.ts';
import { readSystemAuthorities } from '../../../../src/protocol/grpc/system-authorities.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const pem = (body: string): string => `-----BEGIN CERTIFICATE-----\n${body}\n-----END CERTIFICATE-----`;
const directory = temporaryFolder('authorities-');
const path = (name: string): string => join(directory, name);

beforeAll(async () => {
  await mkdir(path('one'));
  await mkdir(path('two'));
  await writeFile(path('bundle'), `# comment\n${pem('AAAA')}\n${pem('BBBB')}`);
  await writeFile(path('one/a.pem'), pem('AAAA'));
  await writeFile(path('one/c.crt'), `${pem('CCCC')}\n${pem('DDDD')}\n`);
  await writeFile(path('one/notes.txt'), 'no certificate');
  await symlink('c.crt', path('one/12345678.0'));
  await writeFile(path('elsewhere'), pem('EEEE'));
  await symlink(path('elsewhere'), path('two/e.pem'));
  await mkdir(path('empty'));
});

/** Returns the bodies of the certificates that were found, on one line. */
const found = (file: string, ...directories: string[]): string =>
  (readSystemAuthorities({ file: path(file), directories: directories.map(path).join(':') })?.toString() ?? 'none')
    .match(/^[A-Z]{4}$/gm)
    ?.join(' ') ?? '';

describe('SSL_CERT_FILE and SSL_CERT_DIR', () => {
  it.each([
    ['bundle', ['empty'], 'AAAA BBBB'],
    ['bundle', ['one'], 'AAAA BBBB CCCC DDDD'],
    ['missing', ['one', 'two'], 'AAAA CCCC DDDD EEEE'],
    ['missing', ['nowhere', 'two'], 'EEEE'],
  ])('the trusted CAs are read from SSL_CERT_FILE=%s and SSL_CERT_DIR=%s', (file, directories, expected) => {
    expect(found(file, ...directories)).toBe(expected);
  });

  it('no server is trusted if SSL_CERT_FILE and SSL_CERT_DIR contain no certificate', () => {
    expect(readSystemAuthorities({ file: path('missing'), directories: path('empty') })).toEqual([]);
  });
});

it.each(['# ', '; ', '// ', '\ufeff# ', '\t# retired: '])(
  'a certificate whose BEGIN line starts with %j is trusted neither in a CA file nor in SSL_CERT_FILE',
  async (start) => {
    // Base64 may begin with two slashes too.
    const text = `${start}${pem('AAAA')}\n${pem('//BB')}\n${pem('CCCC')}\n`;
    await writeFile(path('commented'), text);
    expect(pemBlocks(text).map(({ der }) => der.toString('base64'))).toEqual(['//BB', 'CCCC']);
    expect(found('commented', 'empty')).toBe('CCCC');
  },
);
