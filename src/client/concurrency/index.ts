/**
 * concurrency/: sessions, locks and elections, built on the KV, Lease and Watch RPCs. They use etcd's key layout
 * (`NAME/LEASE`, with the lease ID in hex), so locks and elections also work between Go's clients and this one. Works
 * with any Client. The commands lock and elect and the library share one acquisition and one release.
 */
export { acquire } from './acquire.ts';
export { Election } from './election.ts';
export { ConcurrencyError } from './errors.ts';
export { isAnyGone, wasLost } from './loss.ts';
export { Mutex } from './mutex.ts';
export { observe } from './observe.ts';
export { directoryOf, isCreatedAt, isReadable, oldest, untilDeleted } from './queue.ts';
export { type Claim, type Owner, release, type Released } from './release.ts';
export { type ConcurrencyClient, openSession, type Session } from './session.ts';
export { firstAnswer, untilAnswered } from './until-answered.ts';
