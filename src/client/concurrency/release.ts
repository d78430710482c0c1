/** Releases a lock or a leadership. The commands and the library both do that here. */
import { rawTextBytes } from '../../base/index.ts';
import { Compare_CompareResult, Compare_CompareTarget } from '../../protocol/wire/index.ts';
import type { CallBounds } from '../api.ts';
import { ClientError } from '../errors.ts';
import { isTransient, mayHaveBeenApplied } from '../outcome.ts';
import { isLeaseGone } from '../reasons.ts';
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

/**
 * What the release of a lock has found. It is `unknown` if etcd has not answered, or if an earlier attempt of the same
 * release may have removed the lock.
 */
export type Released = 'held' | 'gone' | 'unknown';

/**
 * Revokes the session's lease, which deletes all its keys. It retries through an outage until the bounds end.
 * @param claims the session's keys, if it holds the lock
 * @throws ClientError if etcd does not answer, or refuses both the revocation and the deletion of the keys
 */
export async function release(
  owner: Owner,
  session: Session,
  claims: readonly { readonly key: string }[],
  bounds: CallBounds = owner.bounds(),
): Promise<Released> {
  try {
    return await revoke(session, bounds).catch(async (error: unknown): Promise<Released> => {
      // After a failed attempt to lock, a key that may have been created is left to the next acquisition.
      if (isTransient(error) || claims.length === 0) throw error;
      // Somebody has attached a key to the lease that this user may not delete. Delete only our own keys instead.
      for (const { key } of claims) await deleteOwn(session, rawTextBytes(key), owner.bounds());
      return 'held';
    });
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

async function deleteOwn({ client, lease }: Session, key: Uint8Array, bounds: CallBounds): Promise<void> {
  const compare = [{ key, result: Compare_CompareResult.EQUAL, target: Compare_CompareTarget.LEASE, lease }];
  await client.kv.txn({ compare, success: [{ request_delete_range: { key } }] }, bounds);
}
