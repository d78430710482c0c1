import { describe, expect, it } from 'vitest';
import type { Permission } from '../../../../src/protocol/wire/index.ts';
import { etcdErrors } from '../../../../src/protocol/wire/etcd-error.ts';
import {
  addRole,
  addUser,
  authWorld,
  type AuthWorld,
  bytes,
  enabledWorld,
  permission,
} from '../../../support/auth/auth-world.ts';

type Step = (world: AuthWorld) => void;

const grant = (name: string, perm: Permission | undefined): Step => {
  return ({ auth }) => auth.roles.grantPermission({ name, perm });
};
const revoke = (role: string, key: string, end = ''): Step => {
  return ({ auth }) => auth.roles.revokePermission({ role, key: bytes(key), range_end: bytes(end) });
};

const DONE: readonly (readonly [what: string, step: Step])[] = [
  ['adding a role', ({ auth }) => auth.roles.add('new')],
  ['deleting one', ({ auth }) => auth.roles.delete('reader')],
  ['granting a permission', grant('reader', permission('READ', 'x'))],
  ['granting one again', grant('reader', permission('READ', 'a', 'c'))],
  ['replacing one', grant('reader', permission('WRITE', 'a', 'c'))],
  ['revoking one', revoke('reader', 'a', 'c')],
  ['deleting the root role while authentication is off', ({ auth }) => auth.roles.delete('root')],
];

const REFUSED: readonly (readonly [what: string, refusal: () => Error, step: Step])[] = [
  ['adding a role without a name', etcdErrors.roleEmpty, ({ auth }) => auth.roles.add('')],
  ['adding one that is there', etcdErrors.roleExists, ({ auth }) => auth.roles.add('reader')],
  ['deleting none', etcdErrors.roleNotFound, ({ auth }) => auth.roles.delete('none')],
  ['granting nothing', etcdErrors.permissionNotGiven, grant('reader', undefined)],
  ['granting nothing to no role', etcdErrors.permissionNotGiven, grant('none', undefined)],
  ['granting to no role', etcdErrors.roleNotFound, grant('none', permission('READ', 'a'))],
  ['granting on no key', etcdErrors.invalidAuthManagement, grant('reader', permission('READ', ''))],
  ['granting on an inverted range', etcdErrors.invalidAuthManagement, grant('reader', permission('READ', 'b', 'a'))],
  ['granting on an empty range', etcdErrors.invalidAuthManagement, grant('reader', permission('READ', 'b', 'b'))],
  ['an invalid range to no role', etcdErrors.invalidAuthManagement, grant('none', permission('READ', ''))],
  ['revoking from no role', etcdErrors.roleNotFound, revoke('none', 'a', 'c')],
  ['revoking another range', etcdErrors.permissionNotGranted, revoke('reader', 'a', 'b')],
  ['revoking a key of a range', etcdErrors.permissionNotGranted, revoke('reader', 'a')],
  ['looking at none', etcdErrors.roleNotFound, ({ auth }) => auth.roles.permissionsOf('none')],
];

/**
 * Creates the role `reader` (for the range a to c and the key k), the role `root`, and a user with the role `reader`.
 */
function world(): AuthWorld {
  const made = authWorld();
  addRole(made, 'reader', permission('READ', 'a', 'c'), permission('READ', 'k'));
  addRole(made, 'root');
  addUser(made, 'alice', 'reader');
  return made;
}

describe('roles', () => {
  it.each(DONE)('the role change "%s" raises the auth revision by one [inv 37]', (_what, step) => {
    const made = world();
    const before = made.auth.revision;
    step(made);
    expect(made.auth.revision).toBe(before + 1n);
  });

  it.each(REFUSED)('an invalid role request (%s) is rejected and changes nothing [inv 37]', (_what, refusal, step) => {
    const made = world();
    const before = [made.auth.revision, made.buckets.dump()];
    expect(() => step(made)).toThrow(refusal());
    expect([made.auth.revision, made.buckets.dump()]).toEqual(before);
  });

  it('the root role cannot be deleted while authentication is on', () => {
    const made = enabledWorld();
    made.auth.roles.add('root');
    expect(() => made.auth.roles.delete('root')).toThrow(etcdErrors.invalidAuthManagement());
  });

  it('deleting a role removes it from all users', () => {
    const made = world();
    made.auth.roles.delete('reader');
    expect(made.auth.users.rolesOf('alice')).toEqual([]);
    // A new role with the same name is a different role.
    made.auth.roles.add('reader');
    expect(made.auth.users.rolesOf('alice')).toEqual([]);
  });

  it('a role keeps its permissions in key order, and a grant replaces the permission for the same range', () => {
    const made = authWorld();
    const grants = [
      permission('READ', 'm'),
      permission('WRITE', 'a', 'z'),
      permission('READ', 'b'),
      permission('READWRITE', 'm'),
      permission('READ', 'a\0'),
    ];
    addRole(made, 'r', ...grants);
    expect(made.auth.roles.permissionsOf('r')).toEqual([
      permission('WRITE', 'a', 'z'),
      permission('READ', 'a\0'),
      permission('READ', 'b'),
      permission('READWRITE', 'm'),
    ]);
  });

  it('a role lists ranges with the same start key in the order in which they were granted', () => {
    const made = authWorld();
    addRole(made, 'r', permission('READ', 'a', 'c'), permission('READ', 'a', 'b'), permission('WRITE', 'a', 'c'));
    expect(made.auth.roles.permissionsOf('r')).toEqual([permission('WRITE', 'a', 'c'), permission('READ', 'a', 'b')]);
  });

  it('the root role is shown with permission for all keys, whatever it was granted', () => {
    const made = world();
    const everything = [permission('READWRITE', '', '\0')];
    expect(made.auth.roles.permissionsOf('root')).toEqual(everything);
    made.auth.roles.grantPermission({ name: 'root', perm: permission('READ', 'a') });
    expect(made.auth.roles.permissionsOf('root')).toEqual(everything);
  });

  it('roles are listed in the byte order of their names', () => {
    const made = authWorld();
    for (const name of ['b', 'Z', 'é', '\u{10000}', '\uffff', 'a']) made.auth.roles.add(name);
    expect(made.auth.roles.list()).toEqual(['Z', 'a', 'b', 'é', '\uffff', '\u{10000}']);
  });

  it('changing a returned list of permissions does not change the role', () => {
    const made = world();
    made.auth.roles.permissionsOf('reader').pop();
    made.auth.users.rolesOf('alice').pop();
    expect(made.auth.roles.permissionsOf('reader')).toHaveLength(2);
    expect(made.auth.users.rolesOf('alice')).toEqual(['reader']);
  });
});
