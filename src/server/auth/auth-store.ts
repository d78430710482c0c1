import { createHash } from 'node:crypto';
import type { BucketReader, Capture, Journal } from '../backend/index.ts';
import type { LogSink } from '../../base/index.ts';
import { etcdErrors } from '../../protocol/wire/etcd-error.ts';
import type { AuthUserAddRequest, AuthUserChangePasswordRequest } from '../../protocol/wire/index.ts';
import { Access, type LeaseKeys } from './access.ts';
import { AuthState } from './auth-state.ts';
import { type AuthCaller, type Identity, ANONYMOUS } from './identity.ts';
import { bcryptCostOr, hashPassword, isPassword } from './passwords.ts';
import { Roles } from './roles.ts';
import { ROOT_ROLE, ROOT_USER } from './root.ts';
import type { TokenProvider } from './token-provider.ts';
import { Users } from './users.ts';

export interface AuthStoreOptions {
  readonly journal: Journal;
  /** The token provider. It is reused when a snapshot replaces the auth store, so that tokens stay valid. */
  readonly tokens: TokenProvider;
  /** Looks up the keys of a lease, for the permission checks on lease requests. */
  readonly leases: LeaseKeys;
  /** The bcrypt cost, 4 to 31; any other value means 10. */
  readonly bcryptCost?: number | undefined;
  readonly logger?: LogSink | undefined;
}

/** The users, roles and permissions of a member. index.ts describes how to use it. */
export class AuthStore {
  /** Reads users, and changes them when log entries are applied. */
  readonly users: Users;
  readonly roles: Roles;
  /** The permission checks. Call them before proposing a request, and again when applying it. */
  readonly access: Access;
  readonly #state: AuthState;
  readonly #tokens: TokenProvider;
  readonly #bcryptCost: number;
  readonly #log: LogSink;

  private constructor(state: AuthState, options: AuthStoreOptions) {
    this.#state = state;
    this.#tokens = options.tokens;
    this.#bcryptCost = bcryptCostOr(options.bcryptCost);
    this.#log = options.logger ?? (() => {});
    this.users = new Users(state, options.tokens, this.#bcryptCost);
    this.roles = new Roles(state);
    this.access = new Access(state, options.leases);
  }

  /** Reads the buckets `auth`, `authUsers` and `authRoles`. A new store starts at revision 1. */
  static open(buckets: BucketReader, options: AuthStoreOptions): AuthStore {
    const state = new AuthState(buckets, options.journal);
    if (state.enabled) options.tokens.enable();
    else options.tokens.disable();
    return new AuthStore(state, options);
  }

  get enabled(): boolean {
    return this.#state.enabled;
  }

  /**
   * The auth revision, which is sent with every request and incremented by every change of users, roles or permissions.
   */
  get revision(): bigint {
    return this.#state.revision;
  }

  /**
   * Turns authentication on when the log entry is applied. Does nothing if it is on already. @throws rootUserNotExist,
   * rootRoleNotExist
   */
  enable(): void {
    if (this.#state.enabled) return;
    const root = this.#state.user(ROOT_USER);
    if (root === undefined) throw etcdErrors.rootUserNotExist();
    if (!root.roles.includes(ROOT_ROLE)) throw etcdErrors.rootRoleNotExist();
    this.#state.setEnabled(true);
    this.#tokens.enable();
    this.#log({ level: 'info', message: 'enabled authentication', fields: {} });
  }

  /**
   * Turns authentication off when the log entry is applied, and increments the auth revision. Does nothing if it is off
   * already.
   */
  disable(): void {
    if (!this.#state.enabled) return;
    this.#state.setEnabled(false);
    this.#state.changed();
    this.#tokens.disable();
    this.#log({ level: 'info', message: 'disabled authentication', fields: {} });
  }

  /**
   * Issues a token to a user whose password has been checked. Call it when the log entry is applied.
   * @returns a function that returns the token. That function may reject with `verifyOnlyKey`.
   * @throws authNotEnabled, authFailed
   */
  authenticate(name: string, tokenPrefix: string, index: bigint): () => Promise<string> {
    if (!this.#state.enabled) throw etcdErrors.authNotEnabled();
    const user = this.#state.user(name);
    if (user === undefined || user.options?.no_password === true) throw etcdErrors.authFailed();
    return this.#tokens.assign(name, this.#state.revision, tokenPrefix, index);
  }

  /**
   * Returns the random part of a new token. Call it before proposing the Authenticate request, which carries this part
   * to all members.
   */
  newTokenPrefix(): string {
    return this.#tokens.newPrefix();
  }

  /**
   * @returns the auth revision at which the password was valid
   * @throws authNotEnabled, authFailed, noPasswordUser
   */
  async checkPassword(name: string, password: string): Promise<bigint> {
    if (!this.#state.enabled) throw etcdErrors.authNotEnabled();
    const user = this.#state.user(name);
    if (user === undefined) throw etcdErrors.authFailed();
    if (user.options?.no_password === true) throw etcdErrors.noPasswordUser();
    const revision = this.#state.revision;
    if (await isPassword(password, user.password)) return revision;
    this.#log({ level: 'info', message: 'invalid password', fields: { 'user-name': name } });
    throw etcdErrors.authFailed();
  }

  /** Whether root has this password, and no other user has the role root. It also works while authentication is off. */
  async isOnlyAdminPassword(password: string): Promise<boolean> {
    const root = this.#state.user(ROOT_USER);
    const admins = this.#state.userNames().filter((name) => this.#state.user(name)?.roles.includes(ROOT_ROLE));
    return root !== undefined && admins.length === 1 && (await isPassword(password, root.password));
  }

  /** Returns the request to propose for a new user, with a hash instead of the password. @throws passwordTooLong */
  async prepareUserAdd(request: AuthUserAddRequest): Promise<AuthUserAddRequest> {
    if (request.options?.no_password === true) return { ...request, password: '' };
    return { ...request, password: '', hashedPassword: await hashPassword(request.password, this.#bcryptCost) };
  }

  /**
   * Returns the request to propose for a password change, with a hash instead of the password. If the new password is
   * empty, the user can no longer log in with any password.
   * @throws passwordTooLong
   */
  async preparePasswordChange(request: AuthUserChangePasswordRequest): Promise<AuthUserChangePasswordRequest> {
    if (request.password === '') return request;
    return { ...request, password: '', hashedPassword: await hashPassword(request.password, this.#bcryptCost) };
  }

  /**
   * Identifies the sender of a request by its token, or without a token by the CN of its client certificate.
   * @returns undefined for an anonymous request
   * @throws invalidAuthToken
   */
  async identify(caller: AuthCaller): Promise<Identity | undefined> {
    const token = this.#tokenOf(caller);
    if (token === undefined) return this.#named(caller);
    return this.#known(token, await this.#tokens.identify(token, this.#state.revision, caller.signal));
  }

  /**
   * A synchronous form of `identify`, for a further request on a stream whose caller was already identified. Since
   * then, the token may have expired or been invalidated, and the auth revision may have changed.
   * @throws invalidAuthToken
   */
  identifyAgain(caller: AuthCaller): Identity | undefined {
    const token = this.#tokenOf(caller);
    if (token === undefined) return this.#named(caller);
    return this.#known(token, this.#tokens.recall(token, this.#state.revision));
  }

  /** The identity for the member's own requests, such as revoking expired leases. */
  self(): Identity {
    return this.#state.enabled ? { name: ROOT_USER, revision: this.#state.revision } : ANONYMOUS;
  }

  capture(withoutRoot = false): Capture {
    return this.#state.capture(withoutRoot);
  }

  #tokenOf({ token }: AuthCaller): string | undefined {
    return this.#state.enabled ? token?.replace(/^Bearer /, '') : undefined;
  }

  #named({ commonName }: AuthCaller): Identity | undefined {
    return commonName === undefined ? undefined : { name: commonName, revision: this.#state.revision };
  }

  #known(token: string, identity: Identity | undefined): Identity {
    if (identity !== undefined) return identity;
    const fingerprint = createHash('sha256').update(token).digest('hex').slice(0, 12);
    this.#log({ level: 'warn', message: 'invalid auth token', fields: { 'token-fingerprint': fingerprint } });
    throw etcdErrors.invalidAuthToken();
  }
}
