/** The certificates that a context keeps in the configuration folder. A private key may exist nowhere else. */
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { ContextStore } from '../../../../../src/cli/connection/contexts/store.ts';
import { Home } from '../../../../support/home.ts';

let home: Home;
let store: ContextStore;
let stored: Record<'cacert' | 'cert' | 'key', string>;

beforeEach(async () => {
  home = new Home();
  store = new ContextStore({ env: home.env, userId: undefined });
  stored = Object(store.writeCertificates('prod', { cacert: 'the CA', cert: 'the certificate', key: 'the key' }));
  await store.write('prod', { connection: stored }, undefined);
});

const remaining = (): string[] => Object.entries(stored).flatMap(([flag, path]) => (existsSync(path) ? flag : []));

it('certificates are stored under new names, and only their owner can read them', () => {
  expect(basename(stored.key)).toMatch(/^prod-[\da-f]{8}-key\.pem$/);
  expect(store.writeCertificates('prod', { key: 'another key' }).key).not.toBe(stored.key);
  expect(Object.values(stored).map((path) => readFileSync(path, 'utf8'))).toEqual([
    'the CA',
    'the certificate',
    'the key',
  ]);
  expect([dirname(stored.key), stored.key].map((path) => statSync(path).mode & 0o777)).toEqual([0o700, 0o600]);
});

it('the certificates of a context are removed with it', () => {
  home.write('other', {});
  store.remove('prod');
  expect(remaining()).toEqual([]);
});

it.each([
  ['another context', () => home.write('other', { key: stored.key }), ['key']],
  ['a damaged context', () => home.write('other', `{"cert": "${stored.cert}",,`), ['cert']],
  [
    'a context that cannot be read',
    () => mkdirSync(join(dirname(home.write('empty', {})), 'other.json')),
    ['cacert', 'cert', 'key'],
  ],
])('a certificate stays if %s may use it', (_, addOther, kept) => {
  home.write('unrelated', {});
  addOther();
  store.remove('prod');
  expect(remaining()).toEqual(kept);
});

it.each([
  ['in another folder', '../prod-0123abcd-key.pem'],
  ['with a name of their own', 'my-key.pem'],
  ['with a similar name', 'prod-0123abcd-key.pem.old'],
])('a file that the user has put %s is never removed', async (_, name) => {
  const key = join(dirname(stored.key), name);
  writeFileSync(key, 'theirs');
  await store.write('own', { connection: { key } }, undefined);
  store.remove('own');
  expect(readFileSync(key, 'utf8')).toBe('theirs');
});
