import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openTokenProvider } from '../../../../src/server/auth/index.ts';
import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';
import { etcdErrors } from '../../../../src/protocol/wire/etcd-error.ts';
import { AuthOptionsError } from '../../../../src/server/auth/token-provider.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const clock = new VirtualClock();

describe('openTokenProvider', () => {
  it.each([
    ['simple', /^[a-zA-Z]{16}$/],
    ['simple,anything=else', /^[a-zA-Z]{16}$/],
    ['', /^$/],
  ])('--auth-token=%j creates a token provider', (setting, prefix) => {
    expect(openTokenProvider(setting, { clock }).newPrefix()).toMatch(prefix);
  });

  it.each([
    ['random', /the token type must be "simple" or "jwt"/],
    ['Simple', /the token type/],
    ['jwt,sign-method', /name=value/],
    ['jwt,sign-method=RS256=', /name=value/],
    ['jwt,', /name=value/],
    ['jwt,ttl=1m,ttl=1m', /ttl is given twice/],
    ['jwt,sign-method=RS256,priv-key=/nowhere/key.pem', /priv-key: ENOENT.*--auth-token/],
  ])('--auth-token=%j is rejected with an error that names the cause and the flag', (setting, text) => {
    expect(() => openTokenProvider(setting, { clock })).toThrow(AuthOptionsError);
    expect(() => openTokenProvider(setting, { clock })).toThrow(text);
  });

  it('the JWT provider reads key files and ignores unknown options', async () => {
    const directory = temporaryFolder('jwt-');
    const path = join(directory, 'secret');
    writeFileSync(path, 'secret', { mode: 0o600 });
    const tokens = openTokenProvider(`jwt,sign-method=HS256,priv-key=${path},color=red`, { clock });
    const token = await tokens.assign('alice', 7n, '', 1n)();
    expect(await tokens.identify(token, 7n)).toEqual({ name: 'alice', revision: 7n });
  });

  it.each([
    [undefined, 300_000],
    [0, 300_000],
    [10, 10_000],
  ])('with a configured TTL of %s s, a simple token expires after %d ms', (simpleTtlSeconds, ttlMs) => {
    const own = new VirtualClock();
    const tokens = openTokenProvider('simple', { clock: own, simpleTtlSeconds });
    tokens.enable();
    tokens.assign('alice', 1n, 'p', 1n);
    own.advance(ttlMs);
    expect(tokens.recall('p.1', 1n)).toBeDefined();
    own.advance(ttlMs + 1);
    expect(tokens.recall('p.1', 1n)).toBeUndefined();
  });

  it('with an empty --auth-token, no token is issued or accepted', async () => {
    const tokens = openTokenProvider('', { clock });
    await expect(tokens.assign('alice', 1n, '', 1n)()).rejects.toThrow(etcdErrors.authFailed());
    expect(await tokens.identify('x.1', 1n)).toBeUndefined();
    expect(tokens.recall('x.1', 1n)).toBeUndefined();
  });
});
