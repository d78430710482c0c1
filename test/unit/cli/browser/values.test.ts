import { readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { describe, expect, it } from 'vitest';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import type { FileSystem } from '../../../../src/base/index.ts';
import { exportedValue, forClipboard, saveValue } from '../../../../src/cli/browser/export-value.ts';
import { isSecret } from '../../../../src/cli/browser/shown-value.ts';
import { decoderFor } from '../../../../src/ecosystem/kubernetes/index.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const stored = (value: string | Buffer) => ({
  key: Buffer.from('config'),
  value: Buffer.from(value),
  create_revision: 2n,
  mod_revision: 2n,
  version: 1n,
  lease: 0n,
});

it.each([
  ['{"password": "x"}', true],
  ['api_key = x', true],
  ['<password>x</password>', true],
  ['postgres://user:x@host', true],
  ['the password is elsewhere', false],
])('the browser treats the value %s as a secret: %s', (value, isHidden) => {
  expect(isSecret(stored(value), { type: 'text', value })).toBe(isHidden);
});

describe('exportedValue', () => {
  async function exported(value: string | Buffer, showsManagedFields = false) {
    const kv = stored(value);
    const decoded = (await decoderFor([kv]))(kv);
    return Buffer.from(exportedValue(kv, decoded, { showsManagedFields, encryption: undefined }).bytes);
  }
  const yamlOf = async (object: object, showsManagedFields = false) =>
    load((await exported(JSON.stringify(object), showsManagedFields)).toString());

  it.each([
    ['text', Buffer.from('a\r\nb')],
    ['JSON', Buffer.from('{ "id": 18446744073709551615 }')],
    ['binary data', Buffer.of(0, 255, 10)],
    ['an encrypted value', Buffer.from('k8s:enc:aescbc:v1:key1:0123456789abcdef')],
    ['an object of an unknown kind', Buffer.from('k8s\0\n\n\n\x02v9\x12\x04Frob\x12\x04\x12\x02\x08\x01', 'latin1')],
  ])('the browser exports %s with its bytes unchanged', async (_name, value) => {
    expect(await exported(value)).toEqual(value);
  });

  it('the browser exports managedFields only if they are shown', async () => {
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { managedFields: [{ manager: 'm' }], name: 'a' } };
    expect(await yamlOf(pod)).toEqual({ ...pod, metadata: { name: 'a' } });
    expect(await yamlOf(pod, true)).toEqual(pod);
  });

  it('the browser decodes the text entries of a Secret, and leaves binary and invalid entries in data', async () => {
    const data = { binary: '/wA=', invalid: 'a b!' };
    const stringData = { empty: '', lines: 'a\n b\n', number: '007', control: '\x1b[2J' };
    const encoded = Object.entries(stringData).map(([name, text]) => [name, btoa(text)]);
    const secret = { apiVersion: 'v1', kind: 'Secret', data: { ...data, ...Object.fromEntries(encoded) } };
    expect(await yamlOf(secret)).toEqual({ ...secret, data, stringData });
  });

  it('the browser does not decode a Secret of another API group', async () => {
    const secret = { apiVersion: 'example.com/v1', kind: 'Secret', data: { a: 'YWJj' } };
    expect(await yamlOf(secret)).toEqual(secret);
  });
});

describe('forClipboard', () => {
  it('the browser copies binary data as base64, and says so', () => {
    const { bytes, description } = forClipboard({ bytes: Buffer.of(255, 0), description: 'it' });
    expect([Buffer.from(bytes).toString(), description]).toEqual(['/wA=', 'it in base64']);
  });

  it("the browser refuses to copy a value that is too large for a terminal's clipboard", () => {
    expect(() => forClipboard({ bytes: Buffer.alloc(75_000, 'a'), description: 'it' })).toThrow('Press S');
  });
});

describe('saveValue', () => {
  const emptyDirectory = (): string => temporaryFolder('browse-');

  it('the browser saves a value as a private file, and never overwrites a file or link', () => {
    const directory = emptyDirectory();
    const path = saveValue(nodeFiles, join(directory, 'a'), Buffer.from('first'));
    symlinkSync(join(directory, 'target'), join(directory, 'link'));
    for (const name of ['a', 'link'])
      expect(() => saveValue(nodeFiles, join(directory, name), Buffer.from('second'))).toThrow('exists. Press S');
    expect(() => saveValue(nodeFiles, join(directory, 'missing/'), Buffer.from('second'))).toThrow('missing/');
    expect([readFileSync(path, 'utf8'), statSync(path).mode & 0o777]).toEqual(['first', 0o600]);
    expect(readdirSync(directory).sort()).toEqual(['a', 'link']);
  });

  it('the browser leaves no file behind if saving a value fails', () => {
    const directory = emptyDirectory();
    const open: FileSystem['open'] = (path, mode) =>
      Object.assign(nodeFiles.open(path, mode), {
        writeAt(): number {
          throw new Error('no space left on device');
        },
      });
    expect(() => saveValue({ ...nodeFiles, open }, join(directory, 'a'), Buffer.from('a'))).toThrow('no space');
    expect(readdirSync(directory)).toEqual([]);
  });
});
