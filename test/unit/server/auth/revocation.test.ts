import { expect, it } from 'vitest';
import { policyWorld } from './access-world.ts';
import { as, type AuthWorld, bytes } from '../../../support/auth/auth-world.ts';

it.each<[string, (world: AuthWorld, name: string) => void]>([
  ['revoked', ({ auth }, name) => auth.users.revokeRole({ name, role: 'reader' })],
  ['deleted', ({ auth }) => auth.roles.delete('reader')],
])('a role that is %s gives no more access, and its user keeps the other roles', (_, remove) => {
  const world = policyWorld();
  remove(world, 'alice');
  expect(world.auth.users.rolesOf('alice')).toEqual(['writer']);
  expect(() => world.auth.access.checkRange(as(world, 'alice'), { key: bytes('r/1'), range_end: bytes('') })).toThrow(
    'permission denied',
  );

  const other = policyWorld();
  other.auth.users.grantRole({ user: 'root', role: 'reader' });
  remove(other, 'root');
  expect(other.auth.users.rolesOf('root')).toEqual(['root']);
});
