import { describe, expect, it } from 'vitest';
import { etcdErrors } from '../../../../src/protocol/wire/etcd-error.ts';
import {
  addRole,
  addUser,
  authWorld,
  type AuthWorld,
  enabledWorld,
  newUser,
} from '../../../support/auth/auth-world.ts';

type Step = (world: AuthWorld) => void;
const password = (name: string, text = 'new') => ({
  name,
  password: '',
  hashedPassword: Buffer.from(text).toString('base64'),
});

/** All operations on users. `raises` is the expected increase of the auth revision. */
const DONE: readonly (readonly [what: string, raises: bigint, step: Step])[] = [
  ['adding a user', 1n, ({ auth }) => auth.users.add(newUser('new'))],
  ['adding one without password', 1n, ({ auth }) => auth.users.add(newUser('new', { no_password: true }))],
  ['deleting a user', 1n, ({ auth }) => auth.users.delete('alice')],
  ['changing a password', 1n, ({ auth }) => auth.users.changePassword(password('alice'))],
  ['changing it to the same', 1n, ({ auth }) => auth.users.changePassword(password('alice', 'hash of alice'))],
  ['granting a role', 1n, ({ auth }) => auth.users.grantRole({ user: 'alice', role: 'writer' })],
  ['granting a role that is there', 0n, ({ auth }) => auth.users.grantRole({ user: 'alice', role: 'reader' })],
  ['granting the root role, made or not', 1n, ({ auth }) => auth.users.grantRole({ user: 'alice', role: 'root' })],
  ['revoking a role', 1n, ({ auth }) => auth.users.revokeRole({ name: 'alice', role: 'reader' })],
  ['deleting root while authentication is off', 1n, ({ auth }) => auth.users.delete('root')],
  ['revoking its role while it is off', 1n, ({ auth }) => auth.users.revokeRole({ name: 'root', role: 'root' })],
];

const REFUSED: readonly (readonly [what: string, refusal: () => Error, step: Step])[] = [
  ['adding a user without a name', etcdErrors.userEmpty, ({ auth }) => auth.users.add(newUser(''))],
  ['adding a user that is there', etcdErrors.userExists, ({ auth }) => auth.users.add(newUser('alice'))],
  [
    'adding one with a hash that is not base64',
    etcdErrors.noPasswordUser,
    ({ auth }) => auth.users.add({ ...newUser('new'), hashedPassword: 'a-b' }),
  ],
  ['deleting nobody', etcdErrors.userNotFound, ({ auth }) => auth.users.delete('nobody')],
  [
    'changing the password of nobody',
    etcdErrors.userNotFound,
    ({ auth }) => auth.users.changePassword(password('nobody')),
  ],
  [
    'changing it to a hash that is not base64',
    etcdErrors.noPasswordUser,
    ({ auth }) => auth.users.changePassword({ ...password('alice'), hashedPassword: 'abc' }),
  ],
  [
    'granting to nobody',
    etcdErrors.userNotFound,
    ({ auth }) => auth.users.grantRole({ user: 'nobody', role: 'reader' }),
  ],
  ['granting no role', etcdErrors.roleNotFound, ({ auth }) => auth.users.grantRole({ user: 'alice', role: 'none' })],
  [
    'revoking from nobody',
    etcdErrors.userNotFound,
    ({ auth }) => auth.users.revokeRole({ name: 'nobody', role: 'reader' }),
  ],
  [
    'revoking what is not granted',
    etcdErrors.roleNotGranted,
    ({ auth }) => auth.users.revokeRole({ name: 'alice', role: 'writer' }),
  ],
  ['the roles of nobody', etcdErrors.userNotFound, ({ auth }) => auth.users.rolesOf('nobody')],
];

/** Creates the roles `reader` and `writer`, the user alice with the role `reader`, and the user root. */
function world(make: () => AuthWorld = authWorld): AuthWorld {
  const made = make();
  addRole(made, 'reader');
  addRole(made, 'writer');
  addUser(made, 'alice', 'reader');
  if (!made.auth.enabled) addUser(made, 'root', 'root');
  return made;
}

describe('users', () => {
  it.each(DONE)(
    'the user change "%s" raises the auth revision by %d, in the database too [inv 37]',
    (_what, raises, step) => {
      const made = world();
      const before = made.auth.revision;
      const written = made.buckets.writes;
      step(made);
      expect(made.auth.revision).toBe(before + raises);
      if (raises === 0n) expect(made.buckets.writes).toBe(written);
      const [, stored] =
        made.buckets.records('auth').find(([key]) => Buffer.from(key).toString() === 'authRevision') ?? [];
      expect(Buffer.from(stored ?? []).readBigUInt64BE()).toBe(made.auth.revision);
    },
  );

  it.each(REFUSED)('an invalid user request (%s) is rejected and changes nothing [inv 37]', (_what, refusal, step) => {
    const made = world();
    const before = [made.auth.revision, made.buckets.dump()];
    expect(() => step(made)).toThrow(refusal());
    expect([made.auth.revision, made.buckets.dump()]).toEqual(before);
  });

  it.each([
    ['deleting root', ({ auth }: AuthWorld) => auth.users.delete('root')],
    ['taking its role', ({ auth }: AuthWorld) => auth.users.revokeRole({ name: 'root', role: 'root' })],
  ])('while authentication is on, this user request is rejected: %s', (_what, step) => {
    const made = world(enabledWorld);
    const before = made.auth.revision;
    expect(() => step(made)).toThrow(etcdErrors.invalidAuthManagement());
    expect(made.auth.revision).toBe(before);
  });

  it('users other than root can gain and lose the root role while authentication is on', () => {
    const made = world(enabledWorld);
    made.auth.users.grantRole({ user: 'alice', role: 'root' });
    expect(made.auth.users.rolesOf('alice')).toEqual(['reader', 'root']);
    made.auth.users.revokeRole({ name: 'alice', role: 'root' });
    made.auth.users.delete('alice');
    expect(made.auth.users.list()).toEqual(['root']);
  });

  it('users and their roles are listed in the byte order of their names', () => {
    const made = authWorld();
    const names = ['b', 'Z', 'é', 'a', '\u{10000}', '\uffff', 'a b'];
    for (const name of names) addRole(made, name);
    for (const name of names) addUser(made, name);
    for (const role of names) made.auth.users.grantRole({ user: 'a', role });
    // In UTF-8, unlike in UTF-16, characters above U+FFFF sort last.
    const sorted = ['Z', 'a', 'a b', 'b', 'é', '\uffff', '\u{10000}'];
    expect(made.auth.users.list()).toEqual(sorted);
    expect(made.auth.users.rolesOf('a')).toEqual(sorted);
  });

  it("a password change keeps the user's roles and options", () => {
    const made = world();
    made.auth.users.changePassword(password('alice'));
    expect(made.auth.users.rolesOf('alice')).toEqual(['reader']);
  });

  it('a password change does not give a password to a no-password user', async () => {
    const made = world(enabledWorld);
    made.auth.users.add(newUser('cn', { no_password: true }));
    made.auth.users.changePassword(password('cn', 'anything'));
    await expect(made.auth.checkPassword('cn', 'anything')).rejects.toThrow(etcdErrors.noPasswordUser());
  });
});
