/** Explains why the database will fill up again, because resolving the alarm only removes the symptom. */
import { advice, etcdctl } from '../../base/index.ts';
import { type AnsweringMember, findMetrics, type MetricsDependencies, withMetrics } from '../cluster/index.ts';
import { compactionFix, explainGrowth, type Growth, writerFix, writerText } from '../growth/index.ts';
import type { Outlook } from './report.ts';

/**
 * Finds out why the database filled up. Call it before the compaction, which removes the evidence.
 * @returns undefined if the evidence cannot be read, so that the alarm can still be resolved
 */
export async function findOutlook(
  deps: MetricsDependencies,
  states: readonly AnsweringMember[],
): Promise<Outlook | undefined> {
  const voters = states.filter(({ member }) => !member.isLearner);
  const [state] = voters.toSorted((a, b) => Number(b.status.dbSize - a.status.dbSize));
  if (state === undefined) return undefined;
  const { samples = [] } = await findMetrics(deps, state);
  const { dbSize, dbSizeInUse = dbSize } = withMetrics(state.status, samples);
  const growth = await explainGrowth(deps, state, samples, new Date()).catch(() => undefined);
  return growth && outlookOf(growth, dbSize, dbSize - dbSizeInUse);
}

function outlookOf(growth: Growth, size: bigint, free: bigint): Outlook {
  const { holds, compaction, revisions, keys } = growth;
  const isMostlyFree = holds === 'freed-pages' || free * 2n > size;
  if (holds === 'keys' && !isMostlyFree) {
    const text = `the ${keys} current keys take much of the quota${writerText(growth)}`;
    return { code: 'keys-fill-quota', text, fix: 'delete keys, or raise --quota-backend-bytes=BYTES on the servers' };
  }
  if (!compaction.isAutomatic) {
    const why =
      compaction.revision === 0n ? 'its history had never been compacted' : 'no automatic compaction was found';
    return { code: 'no-auto-compaction', text: `${why}${writerText(growth)}`, fix: compactionFix(growth) };
  }
  if (isMostlyFree) {
    const text = 'most of the file was free space, and a compaction does not shrink the file';
    const fix = advice`run this every night (it pauses each member in turn): ${etcdctl`defrag --cluster --min-free=20MB,45%`}`;
    return { code: 'space-reclaimable', text, fix };
  }
  const text = `compaction is on, but the last ${revisions} revisions filled the database${writerText(growth)}`;
  return { code: 'runaway-writer', text, fix: writerFix(growth, 'removed') };
}
