/**
 * concurrency/: sessions, locks and elections, built on the KV, Lease and Watch RPCs. They use etcd's key layout
 * (`NAME/LEASE`, with the lease ID in hex), so locks and elections also work between Go's clients and this one. Works
 * with any Client. Loaded only by the commands lock and elect.
 */
export { Election } from './election.ts';
export { ConcurrencyError, isExpired } from './errors.ts';
export { PROMPT_RELEASE_MS, type Released, wasLost } from './loss.ts';
export { Mutex } from './mutex.ts';
export { observe } from './observe.ts';
export { directoryOf, isCreatedAt, oldest, untilDeleted, withoutValue } from './queue.ts';
export { type ConcurrencyClient, openSession, type Session } from './session.ts';
export { untilAnswered } from './until-answered.ts';
