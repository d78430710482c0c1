/** Decides, when the work under a lock has ended, whether a second holder could have run beside it. */

/**
 * What the release of a lock has found. It is `unknown` if etcd has not answered, or if an earlier attempt of the same
 * release may have removed the lock.
 */
export type Released = 'held' | 'gone' | 'unknown';

/** A lock that a slower release finds gone may have been lost only after the work. */
export const PROMPT_RELEASE_MS = 1000;

/**
 * Releases a lock, and returns whether it was lost during the work. A holder learns of a revocation only at its next
 * renewal, and etcd may keep a lease whose renewals were overdue. So the release decides wherever it can.
 * @param seemedLost whether the holder had taken the lock for lost when the work ended
 */
export async function wasLost(seemedLost: boolean, release: () => Promise<Released>): Promise<boolean> {
  const startMs = performance.now();
  const found = await release();
  if (found === 'held') return false;
  return seemedLost || (found === 'gone' && performance.now() - startMs < PROMPT_RELEASE_MS);
}
