import { addRole, addUser, type AuthWorld, bytes, enabledWorld, permission } from '../../../support/auth/auth-world.ts';

/**
 * Authentication is on. `reader` may read r/…, `writer` may write w/…, and `both` may read and write b/…. Lease 1 has a
 * key in w/, lease 2 has a key in r/, lease 3 has a key in each, lease 4 has no keys, and lease 5 does not exist.
 */
export function policyWorld(): AuthWorld {
  const made = enabledWorld();
  addRole(made, 'reader', permission('READ', 'r/', 'r0'), permission('READWRITE', 'b/', 'b0'));
  addRole(made, 'writer', permission('WRITE', 'w/', 'w0'), permission('READWRITE', 'b/', 'b0'));
  addUser(made, 'alice', 'reader', 'writer');
  addUser(made, 'none');
  const keys = { 1: ['w/1'], 2: ['r/1'], 3: ['w/1', 'r/1'], 4: [] };
  for (const [id, held] of Object.entries(keys)) made.leases.set(BigInt(id), held.map(bytes));
  return made;
}
