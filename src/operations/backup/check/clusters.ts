/** Sorts the backups of one folder by the cluster that they come from, so that each cluster is judged on its own. */
import { dirname } from 'node:path';
import { groupBy } from '../../../base/collections/group-by.ts';
import { pushAll } from '../../../base/collections/long-lists.ts';
import { isDirectory } from './ages.ts';
import { WRITING_MS } from './dates.ts';
import { COPY_WINDOW_MS, gapMsOf, type Lineages, type Relation } from './lineages.ts';
import { formOf, jobKeyOf, jobOf } from './names.ts';
import type { CheckedBackup } from './results.ts';

/** Backups that are expected to continue each other, the newest first. */
export type Chain = readonly CheckedBackup[];

export interface Cluster {
  readonly newest: CheckedBackup;
  /** One chain for each job that saves this cluster. The first chain starts with `newest`. */
  readonly chains: Chain[];
  /** False if these backups share no key with those of the other clusters, but do not contradict them either. */
  readonly isProven: boolean;
}

const folderFormOf = ({ path }: CheckedBackup): string => formOf(dirname(jobOf(path)));

/**
 * @param backups the newest first
 * @param isRecent whether a backup is known to be recent enough
 * @returns the cluster of the newest backup first
 */
export async function splitIntoClusters(
  backups: readonly CheckedBackup[],
  isRecent: (backup: CheckedBackup) => boolean,
  lineages: Lineages,
): Promise<Cluster[]> {
  // A data directory from before the oldest snapshot may be left from a trial restore, which has a history of its own.
  const oldestSnapshotAt = backups.findLastIndex((backup) => !isDirectory(backup));
  const compared = oldestSnapshotAt < 0 ? backups : backups.slice(0, oldestSnapshotAt + 1);
  const chains: Chain[] = [];
  for (const chain of splitByJob(compared, isRecent)) pushAll(chains, await splitAlternating(chain, lineages));
  const clusters: Cluster[] = [];
  for (const newest of backups) {
    const chain = chains.find(([first]) => first === newest);
    if (chain === undefined) continue;
    const relations: Relation[] = [];
    for (const cluster of clusters) relations.push(await relationTo(cluster, newest, lineages));
    const own = clusters[relations.indexOf('same')] ?? clusters[relations.indexOf('possible')];
    if (own) own.chains.push(chain);
    else clusters.push({ newest, chains: [chain], isProven: !relations.includes('unrelated') });
  }
  return clusters;
}

/**
 * Returns a chain for each job that ran at the same time as the newest job. A job that ended before the newest job began
 * was probably replaced by it, so the backups of both jobs form one chain. The order in which files were copied does
 * not show that.
 */
function splitByJob(backups: readonly CheckedBackup[], isRecent: (backup: CheckedBackup) => boolean): Chain[] {
  const [job = [], ...others] = groupBy(backups, jobKeyOf).values();
  const first = job.at(-1);
  const concurrent = others.filter((other) => {
    const [last] = other;
    if (last === undefined || first === undefined) return false;
    if (gapMsOf(first, last) > 0 || (isRecent(last) && folderFormOf(last) !== folderFormOf(first))) return true;
    return job.length > 1 && other.length > 1 && haveOnlyTimesOfCopying([...job, ...other]);
  });
  const separate = new Set(concurrent.flat());
  return [backups.filter((backup) => !separate.has(backup)), ...concurrent];
}

/** Whether backups have no dates in their names, and were written one right after the other. */
const haveOnlyTimesOfCopying = (backups: readonly CheckedBackup[]): boolean =>
  backups.every((backup, at) => !backup.nameTime && gapMsOf(backup, backups[at - 1] ?? backup) < COPY_WINDOW_MS);

/** Separates the backups of clusters that are saved in turn under names of the same form. */
async function splitAlternating(chain: Chain, lineages: Lineages): Promise<Chain[]> {
  const histories = await lineages.histories(await lineages.runs(chain.filter(({ state }) => state === 'sound')));
  const others = histories
    .filter((runs) => runs.length > 1)
    .slice(1)
    .map((runs) => runs.flat());
  const separate = new Set(others.flat());
  return [chain.filter((backup) => !separate.has(backup)), ...others];
}

/** Compares a backup with the backups of a cluster that were saved just before and just after it. */
async function relationTo({ chains }: Cluster, backup: CheckedBackup, lineages: Lineages): Promise<Relation> {
  const sorted = chains
    .flat()
    .filter(({ state }) => state === 'sound')
    .toSorted((a, b) => gapMsOf(b, a));
  const before = sorted.findLast((each) => gapMsOf(each, backup) > 0);
  const after = sorted.find((each) => gapMsOf(each, backup) <= 0);
  const relations: Relation[] = [];
  for (const [earlier, later] of [
    [before, backup],
    [backup, after],
  ]) {
    if (earlier === undefined || later === undefined) continue;
    const relation = await lineages.relation(earlier, later);
    // The jobs of several members start at the same time, so their snapshots can be taken in any order.
    const mayBeSwapped = relation === 'contradicts' && gapMsOf(earlier, later) < WRITING_MS;
    relations.push(mayBeSwapped ? await lineages.relation(later, earlier) : relation);
  }
  return (['same', 'contradicts', 'unrelated'] as const).find((each) => relations.includes(each)) ?? 'possible';
}
