import { readFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import {
  type EncryptionConfig,
  parseEncryptionConfig,
} from '../../../../src/ecosystem/kubernetes/encryption/config.ts';
import { decryptValue, encryptedBy } from '../../../../src/ecosystem/kubernetes/encryption/decrypt.ts';
import { parseJson } from '../../../../src/base/text/parse-json.ts';

const key = (first: number, length: number): string =>
  Buffer.from(Array.from({ length }, (_, n) => first + n)).toString('base64');

const yaml = `apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [configmaps]
    providers:
      - aescbc: {keys: [{name: key1, secret: ${key(99, 32)}}]}
      - aesgcm: {keys: [{name: key1, secret: ${key(99, 32)}}]}
  - resources: [secrets]
    providers:
      - aescbc:
          keys:
            - name: key1
              secret: ${key(1, 32)}
            - name: short
              secret: ${key(1, 16)}
      - aesgcm: {keys: [{name: key1, secret: ${key(1, 32)}}, {name: short, secret: ${key(1, 16)}}]}
      - secretbox: {keys: [{name: key1, secret: ${key(1, 32)}}]}
      - kms: {name: vault, endpoint: unix:///run/vault.sock, apiVersion: v2}
      - identity: {}
`;

const config: EncryptionConfig = await parseEncryptionConfig(Buffer.from(yaml));
const db = Buffer.from('/registry/secrets/default/db');

interface Stored {
  readonly name: string;
  readonly plain: string;
  readonly stored: string;
}

/** Values that the transformers of k8s.io/apiserver 0.37.2 wrote for /registry/secrets/default/db. */
const values: readonly Stored[] = JSON.parse(readFileSync(new URL('testdata/encrypted.json', import.meta.url), 'utf8'));

describe('decryptValue', () => {
  it.each(values)('decryptValue decrypts a value that the API server encrypted: $name', ({ plain, stored }) => {
    const value = Buffer.from(stored, 'base64');
    expect(decryptValue(db, value, config)).toEqual({ value: Buffer.from(plain, 'base64') });
  });

  it.each(values)('decryptValue never throws for a damaged value: $name', ({ stored }) => {
    const value = Buffer.from(stored, 'base64');
    const header = value.indexOf(':', value.indexOf(':v1:') + 4) + 1;
    for (let length = header; length < value.length; length++) {
      const { problem = '' } = decryptValue(db, value.subarray(0, length), config);
      if (!value.includes('aescbc')) expect(problem).toContain('is the wrong key, or the value is damaged');
    }
    expect(decryptValue(db, value.subarray(0, header), config).problem).toContain('is damaged');
  });

  it('an aesgcm value can be decrypted only under the etcd key that it was written to', () => {
    const [stored] = values.filter(({ name }) => name === 'aesgcm/key1');
    const value = Buffer.from(stored?.stored ?? '', 'base64');
    expect(decryptValue(Buffer.from('/registry/secrets/default/copy'), value, config)).toEqual({
      problem:
        'the key "key1" of aesgcm is the wrong key, or the value is damaged, or the value was copied from another etcd key',
    });
  });

  it.each([
    ['kms:v1:vault', 'the key is in the KMS plugin "vault": only the API server can read the value'],
    ['kms:v2:vault', 'the key is in the KMS plugin "vault": only the API server can read the value'],
    ['aescbc:v1:key7', 'the encryption configuration has no key "key7" of aescbc'],
    ['aescbc:v2:key1', 'unknown encryption aescbc v2'],
    ['rot13:v1:key1', 'unknown encryption rot13 v1'],
  ])('decryptValue says why it cannot decrypt %s', (header, problem) => {
    expect(decryptValue(db, Buffer.from(`k8s:enc:${header}:abc`), config)).toEqual({ problem });
  });

  it('decryptValue returns an unencrypted value unchanged', () => {
    const value = Buffer.from('k8s\0…');
    expect(decryptValue(db, value, config).value).toBe(value);
  });
});

describe('encryptedBy', () => {
  it.each([
    ['k8s:enc:aescbc:v1:key1:abc', { provider: 'aescbc', version: 'v1', key: 'key1' }],
    ['k8s:enc:kms:v2:größe:\xff', { provider: 'kms', version: 'v2', key: 'größe' }],
    ['k8s:enc:aescbc:v1:key1', undefined],
    ['k8s:enc:', undefined],
    ['k8s\0', undefined],
    ['', undefined],
  ])('encryptedBy reads the provider and key name, if any, from %j', (value, expected) => {
    expect(encryptedBy(Buffer.from(value))).toEqual(expected);
  });
});

describe('parseEncryptionConfig', () => {
  const json = JSON.stringify({
    kind: 'EncryptionConfiguration',
    resources: [{ resources: ['secrets'], providers: [{ secretbox: { keys: [{ name: 'a', secret: key(1, 32) }] } }] }],
  });

  it.each([
    ['JSON, as k3s and RKE2 keep it', Buffer.from(json)],
    ['a byte order mark', Buffer.from(`\ufeff${json}`)],
    ['Windows line ends', Buffer.from(JSON.stringify(parseJson(json), null, 2).replaceAll('\n', '\r\n'))],
    ['UTF-16', Buffer.from(`\ufeff${json}`, 'utf16le')],
    ['UTF-16 in the other order', Buffer.from(`\ufeff${json}`, 'utf16le').swap16()],
  ])('an EncryptionConfiguration is read from %s', async (_, bytes) => {
    const { keys } = await parseEncryptionConfig(bytes);
    expect(keys).toMatchObject([{ provider: 'secretbox', name: 'a' }]);
  });

  const withKey = (name: string, secret: string): string =>
    yaml.replace(/\{name: key1, secret: [^}]*\}/, `{name: ${name}, secret: ${secret}}`);
  const at = 'resources[0].providers[0].aescbc.keys[0]';

  it.each([
    ['an empty file', '', 'this is not an EncryptionConfiguration: it has no kind'],
    ['another object', 'kind: Secret', 'this is not an EncryptionConfiguration: its kind is "Secret"'],
    ['no resources', 'kind: EncryptionConfiguration', 'resources is missing, empty or not a list'],
    [
      'no providers',
      'kind: EncryptionConfiguration\nresources: [{}]',
      'resources[0].providers is missing, empty or not a list',
    ],
    [
      'an unknown provider',
      yaml.replace('aescbc', 'aescbs'),
      'resources[0].providers[0] has the unknown provider "aescbs"; known providers: aescbc, aesgcm, secretbox, identity, kms',
    ],
    [
      'no keys',
      yaml.replace('{keys: [', '{kees: ['),
      'resources[0].providers[0].aescbc.keys is missing, empty or not a list',
    ],
    ['no name', withKey('""', key(1, 32)), `${at}.name is missing or not a string`],
    ['no secret', withKey('key1', '""'), `${at}.secret ("key1") is missing or not a string`],
    ['wrong base64', withKey('key1', '"c2VjcmV0c2VjcmV0*"'), `${at}.secret ("key1") is not base64`],
    ['missing padding', withKey('key1', 'c2VjcmV0c2VjcmV0cw'), `${at}.secret ("key1") is not base64`],
    [
      'a wrong length',
      withKey('key1', key(1, 30)),
      `${at}.secret ("key1") has 30 bytes, but a key of aescbc has 16, 24 or 32`,
    ],
    ['broken YAML', yaml.replace('kind:', '\tkind:'), 'the file is neither valid YAML nor JSON (line 2)'],
  ])('an invalid EncryptionConfiguration is refused: %s', async (_, text, message) => {
    await expect(parseEncryptionConfig(Buffer.from(text))).rejects.toThrow(message);
  });

  it('errors about an EncryptionConfiguration never show a key', async () => {
    const secret = key(1, 32);
    const texts = [
      withKey('key1', `${secret}A`),
      withKey('key1', `[${secret}`),
      withKey('key1', `*${secret.replaceAll('=', '')}`),
      withKey('key1', `"${secret}\nkind: x`),
      withKey('key1', `{${secret}: 1}`),
    ];
    for (const text of texts) {
      const error: unknown = await parseEncryptionConfig(Buffer.from(text)).catch((failure: unknown) => failure);
      expect(error).toBeInstanceOf(Error);
      expect(inspect(error, { depth: 9 })).not.toContain(secret.slice(0, 12));
    }
    expect(inspect(config, { depth: 9 })).not.toMatch(/AQID|01 02 03/);
  });
});

it.each([
  ['a date as the name of a key', yaml.replaceAll('key1', '2026-01-15'), '2026-01-15'],
  ['a last ---', `---\n${yaml}---\n`, 'key1'],
  ['a merged mapping', yaml.replace('{name: key1,', '{<<: {name: merged},'), 'merged'],
])('an EncryptionConfiguration may have %s, as for the API server', async (_, text, name) => {
  expect((await parseEncryptionConfig(Buffer.from(text))).keys[0]?.name).toBe(name);
});
