/**
 * lease/: leases, the keys attached to them, and their expiry.
 *
 * Every member calls `grant`, `revoke`, `checkpoint`, `attach` and `detach` when it applies log entries. The lease
 * records and attached keys that result do not depend on the clock.
 *
 * Leases expire only on the primary lessor, which is the raft leader's lessor. Call `promote` when the member becomes
 * leader and `demote` when it loses leadership. While primary, poll `takeExpired` and `takeDueCheckpoints` every 500 ms
 * and propose what they return. A lease ends only when a revoke is applied from the log, so a member that wrongly
 * believes it is the leader cannot end a lease. On other members a lease has no expiry: `renew` throws, and
 * `remainingSeconds` returns undefined.
 *
 * Errors are etcd's (`etcdErrors.lease…`, `etcdErrors.notPrimary`).
 */
export type { LeaseCheckpoint } from './deadlines.ts';
export { Lessor, type LessorOptions } from './lessor.ts';
