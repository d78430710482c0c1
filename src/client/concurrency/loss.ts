/** Decides, when the work under a lock has ended, whether a second holder could have run beside it. */
import { childController, Deadline, rawTextBytes } from '../../base/index.ts';
import { ClientError } from '../errors.ts';
import { within } from '../pause.ts';
import { withoutValue } from './queue.ts';
import type { Released } from './release.ts';
import type { Session } from './session.ts';
import { firstAnswer } from './until-answered.ts';

/** A lock that a slower release finds gone may have been lost only after the work. */
const PROMPT_RELEASE_MS = 1000;

type Claims = readonly { readonly key: string }[];

/** Whether one of the holder's keys was deleted or replaced. @throws ClientError, or GrpcError after one TTL */
export async function isAnyGone(session: Session, claims: Claims, signal: AbortSignal): Promise<boolean> {
  const { client, lease, ttlSeconds } = session;
  const stop = childController(signal);
  const reads = claims.map(({ key }) =>
    firstAnswer((own) => client.kv.range(withoutValue(rawTextBytes(key)), own), ttlSeconds, { signal: stop.signal }),
  );
  const deadline = Deadline.after(ttlSeconds * 1000);
  const responses = await within(Promise.all(reads), { deadline }).finally(() => stop.abort());
  return responses.some(({ kvs }) => kvs[0]?.lease !== lease);
}

interface Ending {
  /** Releases the lock, and reports its own failures. */
  readonly release: () => Promise<Released>;
  /** Whether the holder had a reason of its own to take the lock for lost, such as a broken watch. */
  readonly seemedLost?: boolean;
  /** Each of these signals cancels the read of the keys. */
  readonly signals?: readonly (AbortSignal | undefined)[];
  /** Called if etcd refuses the read of the keys. An outage is not reported. */
  readonly onRefusal?: (error: ClientError) => void;
}

/**
 * Releases a lock at the end of its work, and returns whether it was lost during the work. A holder learns of a
 * revocation only at its next renewal, and etcd may keep a lease whose renewals were overdue. So etcd's answer decides
 * wherever it can. Without an answer, the lock was held if a confirmed renewal covers the end of the work.
 */
export async function wasLost(session: Session, claims: Claims, ending: Ending): Promise<boolean> {
  const seemedLost = ending.seemedLost === true || !session.isCovered;
  // Revoking the lease also succeeds if the key was deleted, so the keys are read first.
  const stop = childController(...(ending.signals ?? []));
  const deadline = Deadline.after(PROMPT_RELEASE_MS);
  const isKeyGone = await within(isAnyGone(session, claims, stop.signal), { deadline }).catch((error) => {
    if (error instanceof ClientError && !stop.signal.aborted) ending.onRefusal?.(error);
    return false;
  });
  stop.abort();
  const prompt = Deadline.after(PROMPT_RELEASE_MS);
  const found = await ending.release();
  return isKeyGone || (found !== 'held' && (seemedLost || (found === 'gone' && !prompt.hasPassed)));
}
