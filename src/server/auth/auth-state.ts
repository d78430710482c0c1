import type { BucketReader, Capture, Journal, Record } from '../backend/index.ts';
import { compareBytes, encodeUint64, utf8Decode, utf8Encode } from '../../base/index.ts';
import { AUTH } from '../../storage/schema/index.ts';
import { RoleRecord, UserRecord } from '../../protocol/wire/disk.ts';
import type { Role, User } from '../../protocol/wire/index.ts';
import { KeyPermissions } from './key-permissions.ts';
import { ROOT_ROLE, ROOT_USER } from './root.ts';

const ENABLED_KEY = utf8Encode(AUTH.enabled);
const REVISION_KEY = utf8Encode(AUTH.revision);

/**
 * The users, the roles, the `enabled` flag and the auth revision, as stored in the buckets `auth`, `authUsers` and
 * `authRoles`.
 */
export class AuthState {
  readonly #journal: Journal;
  readonly #users = new Map<string, User>();
  readonly #roles = new Map<string, Role>();
  /**
   * Whether authentication is on. Until it is set for the first time, it is undefined and has no record in the
   * database.
   */
  #enabled: boolean | undefined;
  #revision = 0n;
  /**
   * Each user's combined permissions, by user name. This cache is filled on demand, and cleared whenever users, roles
   * or permissions change.
   */
  readonly #permissions = new Map<string, KeyPermissions>();

  constructor(buckets: BucketReader, journal: Journal) {
    this.#journal = journal;
    for (const [key, value] of buckets.records('auth')) this.#readSwitch(key, value);
    for (const [, value] of buckets.records('authUsers')) {
      const user = UserRecord.decode(value);
      this.#users.set(utf8Decode(user.name), user);
    }
    for (const [, value] of buckets.records('authRoles')) {
      const role = RoleRecord.decode(value);
      this.#roles.set(utf8Decode(role.name), role);
    }
    // A new store starts at auth revision 1, because auth revision 0 is reserved for anonymous requests.
    if (this.#revision === 0n) this.changed();
  }

  get enabled(): boolean {
    return this.#enabled === true;
  }

  get revision(): bigint {
    return this.#revision;
  }

  /** Call this after every change of users, roles or permissions. */
  changed(): void {
    this.#revision += 1n;
    this.#permissions.clear();
    this.#journal.put('auth', REVISION_KEY, encodeUint64(this.#revision));
  }

  /**
   * Turns authentication on or off without incrementing the auth revision. To increment it, the caller also calls
   * `changed`.
   */
  setEnabled(enabled: boolean): void {
    this.#enabled = enabled;
    this.#journal.put('auth', ENABLED_KEY, switchValue(enabled));
  }

  user(name: string): User | undefined {
    return this.#users.get(name);
  }

  role(name: string): Role | undefined {
    return this.#roles.get(name);
  }

  /** Sorted by UTF-8 bytes, like the keys in the database. */
  userNames(): string[] {
    return sortedNames(this.#users.keys());
  }

  roleNames(): string[] {
    return sortedNames(this.#roles.keys());
  }

  putUser(user: User): void {
    this.#users.set(utf8Decode(user.name), user);
    this.#journal.put('authUsers', user.name, UserRecord.encode(user).finish());
  }

  deleteUser(name: string): void {
    this.#users.delete(name);
    this.#journal.delete('authUsers', utf8Encode(name));
  }

  putRole(role: Role): void {
    this.#roles.set(utf8Decode(role.name), role);
    this.#journal.put('authRoles', role.name, RoleRecord.encode(role).finish());
  }

  deleteRole(name: string): void {
    this.#roles.delete(name);
    this.#journal.delete('authRoles', utf8Encode(name));
  }

  /** Returns the combined permissions of all roles of a user; undefined if the user does not exist. */
  permissionsOf(name: string): KeyPermissions | undefined {
    const known = this.#permissions.get(name);
    if (known !== undefined) return known;
    const user = this.#users.get(name);
    if (user === undefined) return undefined;
    const granted = user.roles.flatMap((role) => this.#roles.get(role)?.keyPermission ?? []);
    const permissions = new KeyPermissions(granted);
    this.#permissions.set(name, permissions);
    return permissions;
  }

  /**
   * Captures the current state for a snapshot. Keeping references is enough, because User and Role objects are replaced
   * and never modified.
   * @param withoutRoot leaves out the user and the role root, and turns authentication off
   */
  capture(withoutRoot = false): Capture {
    const users = this.userNames().flatMap((name) =>
      withoutRoot && name === ROOT_USER ? [] : (this.#users.get(name) ?? []),
    );
    const roles = this.roleNames().flatMap((name) =>
      withoutRoot && name === ROOT_ROLE ? [] : (this.#roles.get(name) ?? []),
    );
    const switches: Record[] = [[REVISION_KEY, encodeUint64(this.#revision)]];
    if (this.#enabled !== undefined) switches.unshift([ENABLED_KEY, switchValue(this.#enabled && !withoutRoot)]);
    return new Map([
      ['auth', switches],
      ['authUsers', mapped(users, userRecord)],
      ['authRoles', mapped(roles, roleRecord)],
    ]);
  }

  #readSwitch(key: Uint8Array, value: Uint8Array): void {
    if (compareBytes(key, ENABLED_KEY) === 0) this.#enabled = value.length === 1 && value[0] === 1;
    else if (compareBytes(key, REVISION_KEY) === 0) this.#revision = Buffer.from(value).readBigUInt64BE();
  }
}

const switchValue = (on: boolean): Uint8Array => Uint8Array.of(on ? 1 : 0);

const userRecord = (user: User): Record => [user.name, UserRecord.encode(user).finish()];
const roleRecord = (role: Role): Record => [role.name, RoleRecord.encode(role).finish()];

/** Encodes each item only when the iterator reaches it, so that taking the capture is fast. */
const mapped = <T>(items: readonly T[], record: (item: T) => Record): Iterable<Record> => ({
  *[Symbol.iterator]() {
    for (const item of items) yield record(item);
  },
});

/** Sorts by UTF-8 bytes. JavaScript's string order differs from it for characters above U+FFFF. */
const sortedNames = (names: Iterable<string>): string[] =>
  [...names].sort((a, b) => compareBytes(utf8Encode(a), utf8Encode(b)));
