/**
 * auth/: users, roles and permissions, and the authentication of clients.
 *
 * The state is a function of the Raft log: `enable`, `disable`, `users` and `roles` change it when entries are applied,
 * identically on every member. Each change of users, roles or permissions increments `revision`. The checks in `access`
 * only read the state. A member calls them before it proposes a request and again when it applies the entry, with the
 * identity in the entry's header (user name and auth revision; {@link ANONYMOUS} for an anonymous request). An identity
 * with an older revision is rejected with `authOldRevision`, and the client retries.
 *
 * A request with a password first goes through `prepareUserAdd` or `preparePasswordChange`, so the proposal and the log
 * contain only the hash. Passwords and tokens never appear in errors or logs.
 *
 * To authenticate a user: call `checkPassword` (which returns the revision at which the password was valid) and
 * `newTokenPrefix`, then propose the request. Every member calls `authenticate` when it applies the entry; only the
 * member that received the request calls the returned function to get the token. If `revision` has changed since
 * `checkPassword`, start again.
 *
 * All errors are those of etcd (wire/etcd-error.ts).
 */
export type { Access } from './access.ts';
export { AuthStore, type AuthStoreOptions } from './auth-store.ts';
export type { Identity } from './identity.ts';
export { ANONYMOUS } from './identity.ts';
export { openTokenProvider } from './open-token-provider.ts';
export type { TokenProvider } from './token-provider.ts';
export type { TokenIndexes } from './simple-tokens.ts';
export { bcryptCostOr } from './passwords.ts';
