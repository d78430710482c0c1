/** Decides whether the check `hash` runs although nobody has asked for it. */
import { formatSize } from '../../base/index.ts';
import { answeringVoters, type Facts } from './evidence/facts.ts';
import type { Found } from './ranking.ts';

/**
 * A member of etcd 3.3 applies no write while it hashes, and the smallest keys take longest. With such keys, writes to
 * etcd 3.3.15 on two cores waited up to 193 ms at this size, and up to 316 ms at 16 MB.
 */
const MAX_BYTES = 12_000_000;

const showsStrain = ({ level, check }: Found): boolean => level === 'fail' || check === 'lag';

/** @param found the findings of the other checks */
export async function reasonNotToHash(facts: Facts, found: readonly Found[]): Promise<string | undefined> {
  const sizes = answeringVoters(await facts.states()).map(({ status }) => Number(status.dbSize));
  if (found.some(showsStrain)) return 'the cluster has a failure, or a member lags';
  if (sizes.length < 2) return 'fewer than two voting members answer';
  return Math.max(...sizes) > MAX_BYTES ? `a database is larger than ${formatSize(MAX_BYTES)}` : undefined;
}
