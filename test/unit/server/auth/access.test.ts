import { describe, expect, it } from 'vitest';
import { type Access, type Identity, ANONYMOUS } from '../../../../src/server/auth/index.ts';
import { etcdErrors } from '../../../../src/protocol/wire/etcd-error.ts';
import type { RequestOp, TxnRequest } from '../../../../src/protocol/wire/index.ts';
import { policyWorld as world } from './access-world.ts';
import { addRole, addUser, as, bytes, permission } from '../../../support/auth/auth-world.ts';
import { compare, del, get, put, txn } from '../../../support/auth/requests.ts';

type Check = (access: Access, identity: Identity) => void;

const checks: { readonly [kind: string]: (key: string, end?: string) => Check } = {
  range: (key, end) => (access, who) => access.checkRange(who, get(key, end)),
  put: (key) => (access, who) => access.checkPut(who, put(key)),
  'put with prev_kv': (key) => (access, who) => access.checkPut(who, put(key, { prev_kv: true })),
  delete: (key, end) => (access, who) => access.checkDeleteRange(who, del(key, end)),
  'delete with prev_kv': (key, end) => (access, who) => access.checkDeleteRange(who, del(key, end, true)),
  watch: (key, end) => (access, who) => access.checkWatch(who, get(key, end)),
};

/** Alice's expected permissions: the kind of request, the key, the range end, and whether it is allowed. */
const ALICE: readonly (readonly [kind: keyof typeof checks, key: string, end: string, may: boolean])[] = [
  ['range', 'r/a', '', true],
  ['range', 'r/', 'r0', true],
  ['range', 'r/', 'r1', false],
  ['range', 'r/', '\0', false],
  ['range', '\0', '\0', false],
  ['range', 'w/a', '', false],
  ['range', 'b/a', 'b/b', true],
  ['put', 'w/a', '', true],
  ['put', 'r/a', '', false],
  ['put', 'b/a', '', true],
  ['put', 'x', '', false],
  ['put with prev_kv', 'w/a', '', false],
  ['put with prev_kv', 'b/a', '', true],
  ['delete', 'w/', 'w0', true],
  ['delete', 'w/', '\0', false],
  ['delete', 'r/a', '', false],
  ['delete with prev_kv', 'w/', 'w0', false],
  ['delete with prev_kv', 'w/a', '', false],
  ['delete with prev_kv', 'b/', 'b0', true],
  ['watch', 'r/', 'r0', true],
  ['watch', 'r/a', '', true],
  ['watch', 'r/', '\0', false],
  ['watch', '', '', false],
  ['watch', 'w/a', '', false],
];

describe('requests on keys [inv 38]', () => {
  it.each(ALICE)(
    "a user's permissions decide whether a request (%s) for the keys from %j to %j is allowed: %s",
    (kind, key, end, may) => {
      const made = world();
      const check = checks[kind]?.(key, end);
      const attempt = (): void => check?.(made.auth.access, as(made, 'alice'));
      if (may) expect(attempt).not.toThrow();
      else expect(attempt).toThrow(etcdErrors.permissionDenied());
    },
  );

  const kinds = Object.entries(checks).map(([kind, check]) => [kind, check('b/a')] as const);

  it.each(kinds)('%s is allowed for root, whatever its roles grant', (_kind, check) => {
    const made = world();
    expect(() => check(made.auth.access, as(made, 'root'))).not.toThrow();
  });

  it.each(kinds)('%s is denied to an anonymous caller', (_kind, check) => {
    const made = world();
    expect(() => check(made.auth.access, ANONYMOUS)).toThrow(etcdErrors.userEmpty());
  });

  it.each(kinds)('%s is denied to a user without roles and to a deleted user', (_kind, check) => {
    const made = world();
    for (const name of ['none', 'gone']) {
      expect(() => check(made.auth.access, as(made, name))).toThrow(etcdErrors.permissionDenied());
    }
  });

  it.each(kinds)(
    'after a change of users or roles, %s requires every user, even root, to authenticate again [inv 37]',
    (_kind, check) => {
      const made = world();
      const before = [as(made, 'alice'), as(made, 'root')];
      made.auth.roles.add('another');
      for (const identity of before)
        expect(() => check(made.auth.access, identity)).toThrow(etcdErrors.authOldRevision());
      for (const { name } of before) expect(() => check(made.auth.access, as(made, name))).not.toThrow();
    },
  );

  it.each(kinds)('%s is allowed for everyone while authentication is off', (_kind, check) => {
    const made = world();
    made.auth.disable();
    for (const identity of [ANONYMOUS, { name: 'gone', revision: 1n }]) {
      expect(() => check(made.auth.access, identity)).not.toThrow();
    }
  });

  it('a watch cannot bypass the permission check with an empty key or with a zero byte as its range end', () => {
    const made = world();
    addRole(made, 'all', permission('READ', '\0', '\0'));
    made.auth.users.grantRole({ user: 'none', role: 'all' });
    for (const end of ['', '\0']) {
      expect(() => made.auth.access.checkWatch(as(made, 'none'), get('', end))).not.toThrow();
      expect(() => made.auth.access.checkWatch(as(made, 'alice'), get('', end))).toThrow(etcdErrors.permissionDenied());
    }
    // A user who may read one key must not get all later keys by sending a zero byte as the range end.
    addRole(made, 'one', permission('READ', 'k'));
    addUser(made, 'bob', 'one');
    expect(() => made.auth.access.checkWatch(as(made, 'bob'), get('k'))).not.toThrow();
    expect(() => made.auth.access.checkWatch(as(made, 'bob'), get('k', '\0'))).toThrow(etcdErrors.permissionDenied());
    expect(() => made.auth.access.checkWatch(undefined, get('k'))).toThrow(etcdErrors.userEmpty());
  });

  it('permission checks reflect every change of roles and users at once', () => {
    const made = world();
    const may = (): boolean => {
      try {
        made.auth.access.checkPut(as(made, 'none'), put('n'));
        return true;
      } catch {
        return false;
      }
    };
    expect(may()).toBe(false);
    addRole(made, 'n', permission('WRITE', 'n'));
    made.auth.users.grantRole({ user: 'none', role: 'n' });
    expect(may()).toBe(true);
    made.auth.roles.grantPermission({ name: 'n', perm: permission('READ', 'n') });
    expect(may()).toBe(false);
    made.auth.roles.grantPermission({ name: 'n', perm: permission('READWRITE', 'n') });
    expect(may()).toBe(true);
    made.auth.roles.revokePermission({ role: 'n', key: bytes('n'), range_end: bytes('') });
    expect(may()).toBe(false);
    made.auth.roles.grantPermission({ name: 'n', perm: permission('WRITE', 'm', 'o') });
    expect(may()).toBe(true);
    made.auth.roles.delete('n');
    expect(may()).toBe(false);
  });
});

/** Operations that alice may perform only if `ok` is true. */
const OPS: readonly (readonly [what: string, op: (ok: boolean) => RequestOp])[] = [
  ['a range', (ok) => ({ request_range: get(ok ? 'r/a' : 'w/a') })],
  ['a wide range', (ok) => ({ request_range: get('r/', ok ? 'r0' : '\0') })],
  ['a put', (ok) => ({ request_put: put(ok ? 'w/a' : 'r/a') })],
  ['a put with prev_kv', (ok) => ({ request_put: put(ok ? 'b/a' : 'w/a', { prev_kv: true }) })],
  ['a put with a lease', (ok) => ({ request_put: put('w/a', { lease: ok ? 1n : 2n }) })],
  ['a delete', (ok) => ({ request_delete_range: del(ok ? 'w/a' : 'r/a') })],
  ['a delete with prev_kv', (ok) => ({ request_delete_range: del(ok ? 'b/' : 'w/', ok ? 'b0' : 'w0', true) })],
];

/** The positions that an operation can have in a transaction. */
const PLACES: readonly (readonly [where: string, place: (op: RequestOp) => TxnRequest])[] = [
  ['in success', (op) => txn({ success: [op] })],
  ['in failure', (op) => txn({ failure: [op] })],
  ['behind others', (op) => txn({ success: [{ request_range: get('r/a') }, { request_put: put('w/b') }, op] })],
  ['nested', (op) => txn({ success: [{ request_txn: txn({ failure: [op] }) }] })],
  [
    'nested twice',
    (op) => txn({ failure: [{ request_txn: txn({ success: [{ request_txn: txn({ success: [op] }) }] }) }] }),
  ],
];

describe('transactions [inv 38]', () => {
  const cases = PLACES.flatMap(([where, place]) => OPS.map(([what, op]) => [what, where, place, op] as const));

  it.each(cases)('in a transaction, permissions are checked for %s %s', (_what, _where, place, op) => {
    const made = world();
    const { access } = made.auth;
    expect(() => access.checkTxn(as(made, 'alice'), place(op(true)))).not.toThrow();
    expect(() => access.checkTxn(as(made, 'alice'), place(op(false)))).toThrow(etcdErrors.permissionDenied());
    expect(() => access.checkTxn(as(made, 'root'), place(op(false)))).not.toThrow();
    expect(() => access.checkTxn(ANONYMOUS, place(op(true)))).toThrow(etcdErrors.userEmpty());
  });

  it.each([
    ['at the top', (key: string, end?: string) => txn({ compare: [compare(key, end)] })],
    [
      'nested',
      (key: string, end?: string) => txn({ success: [{ request_txn: txn({ compare: [compare(key, end)] }) }] }),
    ],
  ])(
    "a transaction's compare (%s) requires read permission, because it reveals information about the key",
    (_where, request) => {
      const made = world();
      const check = (key: string, end?: string): (() => void) => {
        return () => made.auth.access.checkTxn(as(made, 'alice'), request(key, end));
      };
      expect(check('r/a')).not.toThrow();
      expect(check('r/', 'r0')).not.toThrow();
      for (const [key, end] of [['w/a'], ['r/', '\0'], ['q', 'r/a']] as const) {
        expect(check(key, end)).toThrow(etcdErrors.permissionDenied());
      }
    },
  );

  it('any user may run an empty transaction or a transaction with an empty operation', () => {
    const made = world();
    for (const request of [txn({}), txn({ success: [{}] })]) {
      expect(() => made.auth.access.checkTxn(ANONYMOUS, request)).not.toThrow();
    }
  });
});
