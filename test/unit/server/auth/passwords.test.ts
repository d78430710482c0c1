import { describe, expect, it } from 'vitest';
import { bcryptCostOr, hashPassword, isPassword, storedPassword } from '../../../../src/server/auth/passwords.ts';
import { etcdErrors } from '../../../../src/protocol/wire/etcd-error.ts';

const decoded = (base64: string): string => Buffer.from(base64, 'base64').toString();

/** Made by Go's bcrypt, at cost 5. */
const OF_GO: readonly (readonly [what: string, password: string, hash: string])[] = [
  ['an empty password', '', '$2a$05$e9xPbFl5Hyme39K2dwghOuCU6nduo7306flARIg8elhRmHV2HCQ5i'],
  ['a plain one', 'secret', '$2a$05$zZbSlXcjn5/HOzGsRN5EHeuhYjoT/BbBsZ311IEWijVK2nkl0T6tO'],
  ['one beyond ASCII', 'pässwörd ☃', '$2a$05$QxyF/eyWf00N6.3QaDWi0.n5fJGAUN1dfCNMQHtWcu2MSIk5sKnKC'],
  ['one with a zero byte', 'a\0b', '$2a$05$YU3FGRCajAdxqv3S827vwuLdVbVHZtAHZ8bKt3vsnbsItGjD/ukDa'],
  ['the longest', 'x'.repeat(72), '$2a$05$K4DHFbNYQkpwBsgirP5IoupgeycpL/JvCtVU9fvOaU4nQQ7AClhMu'],
];

describe('passwords', () => {
  it.each(OF_GO)("a hash from Go's bcrypt is verified for %s", async (_what, password, hash) => {
    expect(await isPassword(password, Buffer.from(hash))).toBe(true);
    if (password.length < 72) expect(await isPassword(`${password}x`, Buffer.from(hash))).toBe(false);
    expect(await isPassword(`y${password}`, Buffer.from(hash))).toBe(false);
  });

  it.each(OF_GO)("hashPassword hashes %s in Go's format, with a new salt each time", async (_what, password) => {
    const [one, two] = [decoded(await hashPassword(password, 4)), decoded(await hashPassword(password, 4))];
    expect(one).toMatch(/^\$2a\$04\$[./A-Za-z0-9]{53}$/);
    expect(two).not.toBe(one);
    expect(await isPassword(password, Buffer.from(one))).toBe(true);
  });

  it.each(['x'.repeat(73), 'ä'.repeat(37)])(
    'hashPassword rejects a password longer than 72 bytes, because bcrypt would ignore the rest',
    async (password) => {
      await expect(hashPassword(password, 4)).rejects.toThrow(etcdErrors.passwordTooLong());
    },
  );

  it.each(['', 'x', '$2a$05$short', 'é'.repeat(60)])(
    'no password matches the stored value %j, which is not a hash',
    async (stored) => {
      for (const password of ['', 'x', stored]) expect(await isPassword(password, Buffer.from(stored))).toBe(false);
    },
  );

  it('bcrypt computations run one at a time, so that they do not block the event loop together', async () => {
    const order: string[] = [];
    await Promise.all([
      // This hash takes much longer than the others, and starts first.
      hashPassword('x', 10).then(() => order.push('first')),
      hashPassword('x', 4).then(() => order.push('second')),
      isPassword('secret', Buffer.from(OF_GO[1]?.[2] ?? '')).then((is) => order.push(`third ${is}`)),
    ]);
    expect(order).toEqual(['first', 'second', 'third true']);
  });

  it('a password of the lowest cost is checked without waiting for other computations', async () => {
    const cheap = Buffer.from(await hashPassword('secret', 4), 'base64');
    const order: string[] = [];
    await Promise.all([
      hashPassword('x', 10).then(() => order.push('slow hash')),
      isPassword('secret', cheap).then((is) => order.push(`right ${is}`)),
      isPassword('other', cheap).then((is) => order.push(`wrong ${is}`)),
    ]);
    expect(order).toEqual(['right true', 'wrong false', 'slow hash']);
  });

  it.each([
    [4, 4],
    [10, 10],
    [31, 31],
    [3, 10],
    [32, 10],
    [0, 10],
    [5.5, 10],
    [Number.NaN, 10],
    [undefined, 10],
  ])('the configured bcrypt cost %s results in the cost %d', (given, used) => {
    expect(bcryptCostOr(given)).toBe(used);
  });
});

describe('storedPassword', () => {
  const stored = (hashedPassword: string, password = ''): string =>
    Buffer.from(storedPassword({ password, hashedPassword }, 4)).toString('hex');

  it.each([
    ['', ''],
    ['YQ==', '61'],
    ['YWI=', '6162'],
    ['YWJj', '616263'],
    ['+/+/', 'fbffbf'],
    ['YW\nJj\r\n', '616263'],
  ])('storedPassword decodes the base64 text %j as Go does', (base64, hex) => {
    expect(stored(base64)).toBe(hex);
  });

  it.each(['YQ', 'YQ=', 'Y', 'YQ==YQ==', '-_-_', 'YW Jj', '===='])(
    'storedPassword rejects %j, which Go does not accept as base64',
    (base64) => {
      expect(() => stored(base64)).toThrow(etcdErrors.noPasswordUser());
    },
  );

  it('storedPassword prefers the hash to a plain password', () => {
    expect(stored('YQ==', 'secret')).toBe('61');
  });

  it('storedPassword hashes the plaintext password in a log entry written by etcd 3.4 or older', async () => {
    const hash = storedPassword({ password: 'secret', hashedPassword: '' }, 4);
    expect(Buffer.from(hash).toString()).toMatch(/^\$2a\$04\$/);
    expect(await isPassword('secret', hash)).toBe(true);
  });
});
