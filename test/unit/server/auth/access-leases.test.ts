import { describe, expect, it } from 'vitest';
import { ANONYMOUS } from '../../../../src/server/auth/index.ts';
import { etcdErrors } from '../../../../src/protocol/wire/etcd-error.ts';
import { policyWorld as world } from './access-world.ts';
import { as } from '../../../support/auth/auth-world.ts';
import { put } from '../../../support/auth/requests.ts';

describe('leases [inv 38]', () => {
  const LEASES: readonly (readonly [lease: bigint, write: boolean, read: boolean])[] = [
    [1n, true, false],
    [2n, false, true],
    [3n, false, false],
    [4n, true, true],
    [5n, true, true],
    [0n, true, true],
  ];
  const outcome = (attempt: () => void): string => {
    try {
      attempt();
      return 'done';
    } catch (error) {
      return error instanceof Error ? error.message : String(error);
    }
  };
  const denied = etcdErrors.permissionDenied().message;

  it.each(LEASES)(
    "a user's access to lease %d depends on the user's permissions for the lease's keys (write: %s, read: %s)",
    (lease, write, read) => {
      const made = world();
      const { access } = made.auth;
      const alice = as(made, 'alice');
      const [writes, reads] = [write ? 'done' : denied, read ? 'done' : denied];
      expect(outcome(() => access.checkLeaseRevoke(alice, lease))).toBe(writes);
      expect(outcome(() => access.checkLeaseRenew(alice, lease))).toBe(writes);
      expect(outcome(() => access.checkPut(alice, put('w/a', { lease })))).toBe(writes);
      expect(outcome(() => access.checkLeaseTimeToLive(alice, { ID: lease, keys: true }))).toBe(reads);
      expect(outcome(() => access.checkLeaseLeases(alice, [{ id: 4n }, { id: lease }]))).toBe(reads);
      // Without the keys, any user may read the remaining TTL.
      expect(outcome(() => access.checkLeaseTimeToLive(alice, { ID: lease, keys: false }))).toBe('done');
    },
  );

  it('root may perform all lease operations, even if it authenticated before the last change of users or roles', () => {
    const made = world();
    const { access } = made.auth;
    const root = as(made, 'root');
    made.auth.roles.add('another');
    access.checkLeaseRevoke(root, 3n);
    access.checkLeaseRenew(root, 3n);
    access.checkLeaseTimeToLive(root, { ID: 3n, keys: true });
    access.checkLeaseLeases(root, [{ id: 3n }]);
    expect(() => access.checkLeaseRevoke(as(made, 'alice'), 3n)).toThrow(etcdErrors.permissionDenied());
  });

  it('lease operations require an authenticated user', () => {
    const made = world();
    const { access } = made.auth;
    for (const check of [
      () => access.checkNamed(undefined),
      () => access.checkLeaseRenew(undefined, 4n),
      () => access.checkLeaseTimeToLive(undefined, { ID: 4n, keys: false }),
      () => access.checkLeaseLeases(undefined, []),
    ]) {
      expect(check).toThrow(etcdErrors.userEmpty());
    }
    made.auth.disable();
    access.checkNamed(undefined);
    access.checkLeaseRenew(undefined, 3n);
    access.checkLeaseTimeToLive(undefined, { ID: 3n, keys: true });
    access.checkLeaseLeases(undefined, [{ id: 3n }]);
  });

  it('the member itself may revoke an expired lease', () => {
    const made = world();
    expect(() => made.auth.access.checkLeaseRevoke(made.auth.self(), 3n)).not.toThrow();
    made.auth.disable();
    expect(made.auth.self()).toEqual(ANONYMOUS);
    expect(() => made.auth.access.checkLeaseRevoke(made.auth.self(), 3n)).not.toThrow();
  });
});

describe('what takes an admin', () => {
  it('admin operations are denied to all users without the root role', () => {
    const made = world();
    const { access } = made.auth;
    expect(() => access.checkAdmin(as(made, 'root'))).not.toThrow();
    expect(() => access.checkAdmin(as(made, 'alice'))).toThrow(etcdErrors.permissionDenied());
    expect(() => access.checkAdmin(as(made, 'gone'))).toThrow(etcdErrors.userNotFound());
    expect(() => access.checkAdmin(undefined)).toThrow(etcdErrors.userEmpty());
    expect(() => access.checkAdmin(ANONYMOUS)).toThrow(etcdErrors.userEmpty());
    made.auth.users.grantRole({ user: 'alice', role: 'root' });
    expect(() => access.checkAdmin(as(made, 'alice'))).not.toThrow();
    made.auth.users.revokeRole({ name: 'alice', role: 'root' });
    made.auth.disable();
    expect(() => access.checkAdmin(undefined)).not.toThrow();
  });

  it('users may read their own user record and their own roles', () => {
    const made = world();
    const { access } = made.auth;
    const alice = as(made, 'alice');
    access.checkUserGet(alice, 'alice');
    access.checkRoleGet(alice, 'reader');
    expect(() => access.checkUserGet(alice, 'root')).toThrow(etcdErrors.permissionDenied());
    expect(() => access.checkRoleGet(alice, 'another')).toThrow(etcdErrors.permissionDenied());
    expect(() => access.checkUserGet(ANONYMOUS, 'alice')).toThrow(etcdErrors.userEmpty());
    expect(() => access.checkRoleGet(ANONYMOUS, 'reader')).toThrow(etcdErrors.userEmpty());
    access.checkUserGet(as(made, 'root'), 'alice');
    access.checkRoleGet(as(made, 'root'), 'reader');
  });
});
