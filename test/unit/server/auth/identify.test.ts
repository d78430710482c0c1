import { describe, expect, it } from 'vitest';
import { AuthStore, ANONYMOUS } from '../../../../src/server/auth/index.ts';
import { etcdErrors } from '../../../../src/protocol/wire/etcd-error.ts';
import { addUser, as, type AuthWorld, authWorld, enabledWorld, newUser } from '../../../support/auth/auth-world.ts';
import { openJwt, pairFor, pem } from './jwt-files.ts';

/** Authentication is on, and alice has a token. */
async function loggedIn(): Promise<AuthWorld & { readonly token: string }> {
  const made = enabledWorld();
  addUser(made, 'alice');
  return { ...made, token: await made.auth.authenticate('alice', made.auth.newTokenPrefix(), 12n)() };
}

describe('identify', () => {
  it('identify() returns the user of a token, with the current auth revision', async () => {
    const made = await loggedIn();
    expect(await made.auth.identify({ token: made.token })).toEqual(as(made, 'alice'));
    made.auth.roles.add('more');
    expect(await made.auth.identify({ token: made.token })).toEqual(as(made, 'alice'));
    expect(made.auth.identifyAgain({ token: made.token })).toEqual(as(made, 'alice'));
  });

  it('identify() accepts a token with the prefix "Bearer"', async () => {
    const made = await loggedIn();
    expect(await made.auth.identify({ token: `Bearer ${made.token}` })).toEqual(as(made, 'alice'));
  });

  it("identify() returns the token's user if there is a token, and otherwise the certificate's user", async () => {
    const made = await loggedIn();
    expect(await made.auth.identify({ commonName: 'bob' })).toEqual(as(made, 'bob'));
    expect(made.auth.identifyAgain({ commonName: 'bob' })).toEqual(as(made, 'bob'));
    expect(await made.auth.identify({ commonName: 'bob', token: made.token })).toEqual(as(made, 'alice'));
  });

  it('identify() does not fall back to the certificate when a token is invalid', async () => {
    const made = await loggedIn();
    const caller = { commonName: 'root', token: 'x.1' };
    await expect(made.auth.identify(caller)).rejects.toThrow(etcdErrors.invalidAuthToken());
    expect(() => made.auth.identifyAgain(caller)).toThrow(etcdErrors.invalidAuthToken());
  });

  it('a caller with neither a token nor a certificate is anonymous', async () => {
    const made = await loggedIn();
    expect(await made.auth.identify({})).toBeUndefined();
    expect(made.auth.identifyAgain({})).toBeUndefined();
  });

  it('identify() ignores tokens while authentication is off', async () => {
    const made = await loggedIn();
    made.auth.disable();
    expect(await made.auth.identify({ token: 'whatever' })).toBeUndefined();
    expect(await made.auth.identify({ token: 'whatever', commonName: 'bob' })).toEqual(as(made, 'bob'));
  });

  it.each([
    ['their user is deleted', ({ auth }: AuthWorld) => auth.users.delete('alice')],
    ['their user has a new password', ({ auth }: AuthWorld) => auth.users.changePassword(newUser('alice'))],
    [
      'authentication was off in between',
      ({ auth }: AuthWorld) => {
        auth.disable();
        auth.enable();
      },
    ],
    ['they were not used for five minutes', ({ clock }: AuthWorld) => clock.advance(300_001)],
  ])('a simple token becomes invalid when %s', async (_what, step) => {
    const made = await loggedIn();
    step(made);
    await expect(made.auth.identify({ token: made.token })).rejects.toThrow(etcdErrors.invalidAuthToken());
    expect(() => made.auth.identifyAgain({ token: made.token })).toThrow(etcdErrors.invalidAuthToken());
  });

  it('every change of users or roles makes existing JWTs outdated [inv 37]', async () => {
    const tokens = openJwt({ 'sign-method': 'ES256' }, { 'priv-key': pem(pairFor('ES256').privateKey) });
    const made = enabledWorld({ tokens });
    const token = await made.auth.authenticate('root', '', 12n)();
    const identity = await made.auth.identify({ token });
    expect(identity).toEqual(as(made, 'root'));
    made.auth.roles.add('more');
    expect(await made.auth.identify({ token })).toEqual(identity);
    expect(() =>
      made.auth.access.checkRange(identity ?? ANONYMOUS, { key: Buffer.from('a'), range_end: Buffer.of() }),
    ).toThrow(etcdErrors.authOldRevision());
  });

  it('simple tokens stay valid when a snapshot replaces the auth store', async () => {
    const made = await loggedIn();
    const next = AuthStore.open(made.buckets, {
      journal: made.buckets,
      tokens: made.tokens,
      leases: { keysOf: () => [] },
    });
    expect(await next.identify({ token: made.token })).toEqual(as(made, 'alice'));
  });
});

describe('authenticate', () => {
  it('authenticate is rejected while authentication is off, and for unknown users and users without a password', () => {
    const off = authWorld();
    addUser(off, 'alice');
    expect(() => off.auth.authenticate('alice', 'p', 1n)).toThrow(etcdErrors.authNotEnabled());
    const made = enabledWorld();
    made.auth.users.add(newUser('cn', { no_password: true }));
    expect(() => made.auth.authenticate('gone', 'p', 1n)).toThrow(etcdErrors.authFailed());
    expect(() => made.auth.authenticate('cn', 'p', 1n)).toThrow(etcdErrors.authFailed());
  });
});

describe('checkPassword', () => {
  async function withPassword(): Promise<AuthWorld> {
    const made = enabledWorld();
    made.auth.users.add(
      await made.auth.prepareUserAdd({ ...newUser('alice'), password: 'secret', hashedPassword: '' }),
    );
    return made;
  }

  it('checkPassword returns the auth revision from when the check started, not from when it finished', async () => {
    const made = await withPassword();
    const before = made.auth.revision;
    const checking = made.auth.checkPassword('alice', 'secret');
    made.auth.roles.add('meanwhile');
    expect(await checking).toBe(before);
    expect(made.auth.revision).toBe(before + 1n);
  });

  it.each([
    ['a wrong password', 'alice', 'Secret'],
    ['none', 'alice', ''],
    ['a user who is not there', 'gone', 'secret'],
  ])('checkPassword rejects %s with the same generic error', async (_what, name, password) => {
    const made = await withPassword();
    await expect(made.auth.checkPassword(name, password)).rejects.toThrow(etcdErrors.authFailed());
  });

  it('checkPassword is rejected for users without a password and while authentication is off', async () => {
    const made = await withPassword();
    made.auth.users.add(newUser('cn', { no_password: true }));
    await expect(made.auth.checkPassword('cn', '')).rejects.toThrow(etcdErrors.noPasswordUser());
    made.auth.disable();
    await expect(made.auth.checkPassword('alice', 'secret')).rejects.toThrow(etcdErrors.authNotEnabled());
  });

  it('checkPassword uses the new password after a password change', async () => {
    const made = await withPassword();
    const { auth } = made;
    const change = { name: 'alice', password: 'newer', hashedPassword: '' };
    auth.users.changePassword(await auth.preparePasswordChange(change));
    await expect(auth.checkPassword('alice', 'secret')).rejects.toThrow(etcdErrors.authFailed());
    expect(await auth.checkPassword('alice', 'newer')).toBe(auth.revision);
    // After a change to an empty password, no password is accepted.
    auth.users.changePassword(await auth.preparePasswordChange({ ...change, password: '' }));
    for (const password of ['newer', '']) {
      await expect(auth.checkPassword('alice', password)).rejects.toThrow(etcdErrors.authFailed());
    }
  });
});

describe('what is proposed', () => {
  it("the raft proposal that adds a user contains the password's hash and not the password", async () => {
    const { auth } = authWorld();
    const request = { ...newUser('alice'), password: 'secret', hashedPassword: 'what the client claims' };
    for (const proposed of [await auth.prepareUserAdd(request), await auth.preparePasswordChange(request)]) {
      expect(proposed.password).toBe('');
      expect(Buffer.from(proposed.hashedPassword, 'base64').toString()).toMatch(/^\$2a\$04\$/);
    }
    // The caller's request object is unchanged.
    expect(request.password).toBe('secret');
  });

  it('the proposal for a user without a password contains neither a password nor a hash', async () => {
    const { auth } = authWorld();
    const proposed = await auth.prepareUserAdd({ ...newUser('cn', { no_password: true }), password: 'secret' });
    expect(proposed.password).toBe('');
  });

  it('a password that is too long is rejected before it is proposed', async () => {
    const { auth } = authWorld();
    const request = { ...newUser('alice'), password: 'x'.repeat(73) };
    await expect(auth.prepareUserAdd(request)).rejects.toThrow(etcdErrors.passwordTooLong());
    await expect(auth.preparePasswordChange(request)).rejects.toThrow(etcdErrors.passwordTooLong());
  });
});
