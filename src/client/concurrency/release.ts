/** Releases a lock or a leadership. The commands and the library both do that here. */
import { rawTextBytes } from '../../base/index.ts';
import { Compare_CompareResult, Compare_CompareTarget } from '../../protocol/wire/index.ts';
import type { CallBounds } from '../api.ts';
import { ClientError } from '../errors.ts';
import { isTransient, mayHaveBeenApplied } from '../outcome.ts';
import { isLeaseGone } from '../reasons.ts';
import { isCreatedAt } from './queue.ts';
import type { ConcurrencyClient, Session } from './session.ts';
import { firstAnswer } from './until-answered.ts';

/** A process that takes locks over one connection. */
export interface Owner {
  readonly client: ConcurrencyClient;
  /** The leases that could not be revoked. The next acquisition revokes them. */
  readonly abandonedLeases: Set<bigint>;
  /** Fires when the connection is closed. */
  readonly closed: AbortSignal;
  /** Returns the bounds of one request. */
  bounds(): CallBounds;
}

/** A key that stands for a held lock or leadership. */
export interface Claim {
  readonly key: string;
  /** The key's create revision, which stays the same if the holder rewrites the key. */
  readonly revision: bigint;
}

/**
 * What the release of a lock has found. It is `unknown` if etcd has not answered, or if an earlier attempt of the same
 * release may have removed the lock.
 */
export type Released = 'held' | 'gone' | 'unknown';

/**
 * Revokes the session's lease, and deletes its keys. It retries through an outage until the bounds end.
 * @param claims the session's keys, if it holds the lock
 * @throws ClientError if etcd does not answer, or refuses both the revocation and the deletion of the keys
 */
export async function release(
  owner: Owner,
  session: Session,
  claims: readonly Claim[],
  bounds: CallBounds = owner.bounds(),
): Promise<Released> {
  // A job that has rewritten its key has taken it off the lease, and the revocation would leave that key for ever.
  const detached = Promise.allSettled(claims.map((claim) => deleteOwn(session, claim, 'if-detached', bounds)));
  try {
    const found = await revoke(session, bounds).catch(async (error: unknown): Promise<Released> => {
      // After a failed attempt to lock, a key that may have been created is left to the next acquisition.
      if (isTransient(error) || claims.length === 0) throw error;
      // Somebody has attached a key to the lease that this user may not delete. Delete only our own keys instead.
      for (const claim of claims) await deleteOwn(session, claim, 'always', owner.bounds());
      return 'held';
    });
    await detached;
    return found;
  } catch (error) {
    owner.abandonedLeases.add(session.lease);
    throw error;
  }
}

async function revoke(session: Session, bounds: CallBounds): Promise<Released> {
  let attempts = 0;
  const send = (own: CallBounds): Promise<void> => {
    attempts += 1;
    return session.close(own);
  };
  try {
    await firstAnswer(send, session.ttlSeconds, bounds);
    return 'held';
  } catch (error) {
    if (!isLeaseGone(error)) throw error;
    return attempts > 1 || (error instanceof ClientError && mayHaveBeenApplied(error)) ? 'unknown' : 'gone';
  }
}

async function deleteOwn(
  { client, lease, ttlSeconds }: Session,
  claim: Claim,
  when: 'always' | 'if-detached',
  bounds: CallBounds,
): Promise<void> {
  const key = rawTextBytes(claim.key);
  const isDetached = { key, result: Compare_CompareResult.NOT_EQUAL, target: Compare_CompareTarget.LEASE, lease };
  const compare = [isCreatedAt(key, claim.revision), ...(when === 'if-detached' ? [isDetached] : [])];
  const txn = { compare, success: [{ request_delete_range: { key } }] };
  await firstAnswer((own) => client.kv.txn(txn, own), ttlSeconds, bounds);
}
