import { expect, it } from 'vitest';
import { isSecret } from '../../../src/cli/browser/secrets.ts';

it.each([
  ['{"password": "x"}', true],
  ['api_key = x', true],
  ['<password>x</password>', true],
  ['postgres://user:x@host', true],
  ['the password is elsewhere', false],
])('the browser hides %s: %s', (value, isHidden) => {
  const kv = {
    key: Buffer.from('config'),
    value: Buffer.from(value),
    create_revision: 2n,
    mod_revision: 2n,
    version: 1n,
    lease: 0n,
  };
  expect(isSecret(kv, { type: 'text', value })).toBe(isHidden);
});
