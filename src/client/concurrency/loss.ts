/** Decides, when the work under a lock has ended, whether a second holder could have run beside it. */
import { childController, Deadline, rawTextBytes } from '../../base/index.ts';
import type { CallBounds } from '../api.ts';
import { ClientError } from '../errors.ts';
import { within } from '../pause.ts';
import { withoutValue } from './queue.ts';
import type { Claim, Released } from './release.ts';
import type { Session } from './session.ts';
import { firstAnswer } from './until-answered.ts';

/** A lock that a slower release finds gone may have been lost only after the work. */
const PROMPT_RELEASE_MS = 1000;

/** Whether one of the holder's keys was deleted. A job may rewrite its key. @throws ClientError, GrpcError */
export async function isAnyGone(session: Session, claims: readonly Claim[], bounds: CallBounds): Promise<boolean> {
  const { client, ttlSeconds } = session;
  const stop = childController(bounds.signal);
  const reads = claims.map(async ({ key, revision }) => {
    const read = (own: CallBounds) => client.kv.range(withoutValue(rawTextBytes(key)), own);
    const { kvs } = await firstAnswer(read, ttlSeconds, { signal: stop.signal });
    return kvs[0]?.create_revision !== revision;
  });
  return (await within(Promise.all(reads), bounds).finally(() => stop.abort())).includes(true);
}

interface Ending {
  /** Limits the read of the keys, which waits through an outage as long as the release would. */
  readonly bounds: CallBounds;
  /**
   * Releases the lock, and reports its own failures.
   * @param isOutage whether the read has just waited in vain, so that the release need not wait as long again
   */
  readonly release: (isOutage: boolean) => Promise<Released>;
  /** Whether the holder had a reason of its own to take the lock for lost, such as a broken watch. */
  readonly seemedLost?: boolean;
  /** Called if etcd refuses the read of the keys. An outage is not reported. */
  readonly onRefusal?: (error: ClientError) => void;
}

/**
 * Releases a lock at the end of its work, and returns whether it was lost during the work. A holder learns of a
 * revocation only at its next renewal, and etcd may keep a lease whose renewals were overdue. So etcd's answer decides
 * wherever it can. Without an answer, the lock was held if a confirmed renewal covers the end of the work.
 */
export async function wasLost(session: Session, claims: readonly Claim[], ending: Ending): Promise<boolean> {
  const { bounds } = ending;
  const seemedLost = ending.seemedLost === true || !session.isCovered;
  // Revoking the lease also succeeds if the key was deleted, so the keys are read first.
  let isOutage = false;
  const isKeyGone = await isAnyGone(session, claims, bounds).catch((error: unknown) => {
    if (bounds.signal?.aborted) return undefined;
    if (error instanceof ClientError) ending.onRefusal?.(error);
    else isOutage = true;
    return undefined;
  });
  const prompt = Deadline.after(PROMPT_RELEASE_MS);
  const found = await ending.release(isOutage);
  const wasGoneAtOnce = found === 'gone' && !isOutage && !prompt.hasPassed;
  return isKeyGone ?? (found !== 'held' && (seemedLost || wasGoneAtOnce));
}
