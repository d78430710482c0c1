import { type KeyRange, NO_BYTES } from '../../base/index.ts';
import { etcdErrors } from '../../protocol/wire/etcd-error.ts';
import type { PutRequest, RequestOp, TxnRequest } from '../../protocol/wire/index.ts';
import type { AuthState } from './auth-state.ts';
import { type Identity, ANONYMOUS } from './identity.ts';
import { ROOT_ROLE } from './root.ts';

/** Returns the keys that are attached to a lease. */
export interface LeaseKeys {
  keysOf(id: bigint): readonly Uint8Array[];
}

/** If a watch request has no key, permissions are checked for this key, which is the smallest possible key. */
const FIRST_KEY = Uint8Array.of(0);

/**
 * Permission checks. Each check returns normally if the operation is permitted or authentication is off. Otherwise it
 * throws userEmpty (for an anonymous request), authOldRevision or permissionDenied.
 *
 * Pass key ranges exactly as the client sent them. The checks would misread a normalised range and permit too much.
 */
export class Access {
  readonly #state: AuthState;
  readonly #leases: LeaseKeys;

  constructor(state: AuthState, leases: LeaseKeys) {
    this.#state = state;
    this.#leases = leases;
  }

  /**
   * Requires an authenticated user but no particular permission. This check is used for lease requests (grant, revoke,
   * read), the member list, status and alarms.
   */
  checkNamed(identity: Identity | undefined): void {
    if (this.#state.enabled && identity === undefined) throw etcdErrors.userEmpty();
  }

  /**
   * Requires the role root: for maintenance, compaction, and changes of members, users and roles.
   * @throws userEmpty, userNotFound, permissionDenied
   */
  checkAdmin(identity: Identity | undefined): void {
    if (!this.#state.enabled) return;
    if (identity === undefined || identity.name === '') throw etcdErrors.userEmpty();
    const user = this.#state.user(identity.name);
    if (user === undefined) throw etcdErrors.userNotFound();
    if (!user.roles.includes(ROOT_ROLE)) throw etcdErrors.permissionDenied();
  }

  checkRange(identity: Identity, range: KeyRange): void {
    this.#check(identity, range.key, range.range_end, 'read');
  }

  checkDeleteRange(identity: Identity, request: KeyRange & { readonly prev_kv: boolean }): void {
    this.#check(identity, request.key, request.range_end, 'write');
    if (request.prev_kv) this.#check(identity, request.key, request.range_end, 'read');
  }

  /**
   * Checks the permissions for a put. A put with a lease also requires write permission for all keys already attached
   * to that lease. Otherwise a user could attach a key to a lease that the user may not revoke.
   */
  checkPut(identity: Identity, request: Pick<PutRequest, 'key' | 'lease' | 'prev_kv'>): void {
    this.#check(identity, request.key, NO_BYTES, 'write');
    this.checkLeaseRevoke(identity, request.lease);
    if (request.prev_kv) this.#check(identity, request.key, NO_BYTES, 'read');
  }

  /**
   * Checks the permissions for the comparisons and for both branches, including nested transactions. It does not matter
   * which branch will be executed.
   */
  checkTxn(identity: Identity, request: TxnRequest): void {
    for (const compare of request.compare) this.checkRange(identity, compare);
    for (const op of request.success) this.#checkOp(identity, op);
    for (const op of request.failure) this.#checkOp(identity, op);
  }

  checkWatch(identity: Identity | undefined, range: KeyRange): void {
    const key = range.key.length === 0 ? FIRST_KEY : range.key;
    this.#check(identity ?? ANONYMOUS, key, range.range_end, 'read');
  }

  /**
   * Checks the permission to revoke a lease. The same check runs for a put that attaches a key to the lease. Every user
   * may revoke a lease that does not exist or has no keys.
   */
  checkLeaseRevoke(identity: Identity, leaseId: bigint): void {
    if (leaseId !== 0n) this.#checkLeaseKeys(identity, leaseId, 'write');
  }

  checkLeaseRenew(identity: Identity | undefined, leaseId: bigint): void {
    this.checkNamed(identity);
    if (identity !== undefined) this.#checkLeaseKeys(identity, leaseId, 'write');
  }

  /**
   * Requires read permission for the lease's keys if the request asks for them. Permissions can change while the
   * response is being built, so the caller must verify afterwards that the auth revision is still the same.
   */
  checkLeaseTimeToLive(identity: Identity | undefined, request: { readonly ID: bigint; readonly keys: boolean }): void {
    this.checkNamed(identity);
    if (identity !== undefined && request.keys) this.#checkLeaseKeys(identity, request.ID, 'read');
  }

  checkLeaseLeases(identity: Identity | undefined, leases: Iterable<{ readonly id: bigint }>): void {
    this.checkNamed(identity);
    if (identity === undefined || this.#isAdmin(identity)) return;
    for (const { id } of leases) this.#checkLeaseKeys(identity, id, 'read');
  }

  /** A user may read their own user record without being an administrator. */
  checkUserGet(identity: Identity, name: string): void {
    if (name !== identity.name) this.checkAdmin(identity);
  }

  /** A user may read their own roles without being an administrator. */
  checkRoleGet(identity: Identity, role: string): void {
    if (this.#state.user(identity.name)?.roles.includes(role) !== true) this.checkAdmin(identity);
  }

  #checkOp(identity: Identity, op: RequestOp): void {
    if (op.request_range !== undefined) this.checkRange(identity, op.request_range);
    if (op.request_put !== undefined) this.checkPut(identity, op.request_put);
    if (op.request_delete_range !== undefined) this.checkDeleteRange(identity, op.request_delete_range);
    if (op.request_txn !== undefined) this.checkTxn(identity, op.request_txn);
  }

  #checkLeaseKeys(identity: Identity, leaseId: bigint, access: 'read' | 'write'): void {
    if (this.#isAdmin(identity)) return;
    for (const key of this.#leases.keysOf(leaseId)) this.#check(identity, key, NO_BYTES, access);
  }

  #isAdmin(identity: Identity): boolean {
    return !this.#state.enabled || this.#state.user(identity.name)?.roles.includes(ROOT_ROLE) === true;
  }

  #check(identity: Identity, key: Uint8Array, rangeEnd: Uint8Array, access: 'read' | 'write'): void {
    if (!this.#state.enabled) return;
    if (identity.revision === 0n) throw etcdErrors.userEmpty();
    if (identity.revision < this.#state.revision) throw etcdErrors.authOldRevision();
    if (this.#isAdmin(identity)) return;
    const permissions = this.#state.permissionsOf(identity.name);
    if (permissions?.[access].covers(key, rangeEnd) !== true) throw etcdErrors.permissionDenied();
  }
}
