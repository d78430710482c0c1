import { describe, expect, it } from 'vitest';
import { AssertionFailure } from '../../../../src/base/assert.ts';
import { SimpleTokens } from '../../../../src/server/auth/simple-tokens.ts';
import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';

function made(waitForLogin = async (_index: bigint): Promise<void> => {}) {
  const clock = new VirtualClock();
  const tokens = new SimpleTokens(clock, 300_000, { waitForLogin, usesPrevious: () => false });
  tokens.enable();
  return { clock, tokens };
}

describe('simple tokens', () => {
  it('a simple token consists of sixteen random letters, a dot and the index of its log entry', async () => {
    const { tokens } = made();
    const prefixes = new Set(Array.from({ length: 100 }, () => tokens.newPrefix()));
    expect(prefixes.size).toBe(100);
    for (const prefix of prefixes) expect(prefix).toMatch(/^[a-zA-Z]{16}$/);
    expect(await tokens.assign('alice', 3n, 'abcdefghijklmnop', 17n)()).toBe('abcdefghijklmnop.17');
  });

  it('simple tokens use every upper-case and lower-case letter', () => {
    const { tokens } = made();
    const letters = new Set(Array.from({ length: 200 }, () => tokens.newPrefix()).join(''));
    expect(letters.size).toBe(52);
  });

  it('a simple token is valid on every member that applied its log entry, not only on the member that returned it', async () => {
    const { tokens } = made();
    tokens.assign('alice', 3n, 'p', 17n);
    expect(await tokens.identify('p.17', 9n)).toEqual({ name: 'alice', revision: 9n });
    expect(tokens.recall('p.17', 10n)).toEqual({ name: 'alice', revision: 10n });
  });

  it.each([
    '',
    'p',
    'p.',
    '.17',
    'p.15',
    'p.18',
    'q.17',
    'p.17.1',
    'p.0x11',
    'p.-17',
    'p.+17',
    'p. 17',
    'p.18446744073709551616',
  ])('%j is not accepted as a simple token', async (token) => {
    const { tokens } = made();
    tokens.assign('alice', 3n, 'p', 17n);
    expect(await tokens.identify(token, 9n)).toBeUndefined();
    expect(tokens.recall(token, 9n)).toBeUndefined();
  });

  it('a simple token with the index before its login is accepted, and is invalidated with its user', async () => {
    const { tokens } = made();
    tokens.assign('alice', 3n, 'p', 17n);
    expect(await tokens.identify('p.16', 9n)).toEqual({ name: 'alice', revision: 9n });
    tokens.invalidateUser('alice');
    expect(await tokens.identify('p.16', 9n)).toBeUndefined();
  });

  it('a simple token expires 300 s after its last use', async () => {
    const { tokens, clock } = made();
    tokens.assign('alice', 3n, 'p', 17n);
    clock.advance(300_000);
    expect(await tokens.identify('p.17', 9n)).toBeDefined();
    clock.advance(300_000);
    expect(tokens.recall('p.17', 9n)).toBeDefined();
    clock.advance(300_001);
    expect(await tokens.identify('p.17', 9n)).toBeUndefined();
    clock.advance(-300_001);
    expect(tokens.recall('p.17', 9n)).toBeUndefined();
  });

  it("invalidating a user deletes that user's simple tokens and keeps the tokens of other users", () => {
    const { tokens } = made();
    tokens.assign('alice', 3n, 'p', 17n);
    tokens.assign('alice', 3n, 'q', 18n);
    tokens.assign('bob', 3n, 'r', 19n);
    tokens.invalidateUser('alice');
    expect(['p.17', 'q.18', 'r.19'].map((token) => tokens.recall(token, 1n)?.name)).toEqual([
      undefined,
      undefined,
      'bob',
    ]);
  });

  it('disabling authentication deletes all simple tokens, and no token is stored while it is off [inv 39]', async () => {
    const { tokens } = made();
    tokens.assign('alice', 3n, 'p', 17n);
    tokens.disable();
    expect(await tokens.assign('alice', 3n, 'q', 18n)()).toBe('q.18');
    tokens.enable();
    expect(tokens.recall('p.17', 1n)).toBeUndefined();
    expect(tokens.recall('q.18', 1n)).toBeUndefined();
  });

  it('simple tokens stay valid when authentication is enabled a second time', () => {
    const { tokens } = made();
    tokens.assign('alice', 3n, 'p', 17n);
    tokens.enable();
    expect(tokens.recall('p.17', 1n)).toBeDefined();
  });

  it('a lagging member validates a simple token only after it has applied the log entry that created the token', async () => {
    let applied = (): void => {};
    const asked: bigint[] = [];
    const { tokens } = made(async (index) => {
      asked.push(index);
      await new Promise<void>((resolve) => {
        applied = resolve;
      });
    });
    const identity = tokens.identify('p.17', 9n);
    tokens.assign('alice', 3n, 'p', 17n);
    applied();
    expect(await identity).toEqual({ name: 'alice', revision: 9n });
    expect(asked).toEqual([17n]);
  });

  it("a simple token is rejected if the request is aborted while the member waits to apply the token's log entry", async () => {
    const { tokens } = made(() => Promise.reject(new Error('gone')));
    expect(await tokens.identify('p.17', 9n)).toBeUndefined();
  });

  it('the same simple token cannot be issued twice, and the error does not contain the token', () => {
    const { tokens } = made();
    tokens.assign('alice', 3n, 'secretprefix', 17n);
    const again = (): unknown => tokens.assign('alice', 3n, 'secretprefix', 17n);
    expect(again).toThrow(AssertionFailure);
    expect(again).not.toThrow(/secretprefix/);
  });

  it('expired simple tokens are removed even if nobody uses them', () => {
    const { tokens, clock } = made();
    for (let index = 0n; index < 100n; index++) {
      tokens.assign('alice', 3n, 'p', index);
      clock.advance(100_000);
    }
    // A token can be issued again only if it was removed, not if it has merely expired.
    expect(() => tokens.assign('alice', 3n, 'p', 5n)).not.toThrow();
    expect(() => tokens.assign('alice', 3n, 'p', 99n)).toThrow(AssertionFailure);
  });
});
