/** Recognises a backup job that saved the wrong cluster for a while, and has recovered since. */
import type { Lineages } from './lineages.ts';
import type { CheckedBackup } from './results.ts';

export const STRAY_DETAIL = 'from another history; later backups continue the earlier history again';

/** A job has left out a run if two backups are this many times further apart than usual. */
const MISSED_RUN = 1.5;

/** A copied file can be younger than the end of the day in its name, which would distort the intervals. */
const scheduledMsOf = ({ nameTime, savedAtMs = 0 }: CheckedBackup): number => nameTime?.latestMs ?? savedAtMs;

/**
 * Returns the backups that interrupt the history of a job, if the job is known to have recovered. That takes three facts:
 * - The oldest and the newest backup belong to one history, and their data confirms that.
 * - Most backups belong to that history. Otherwise the interruption may be the only time at which the job worked.
 * - The other backups took the place of runs of the job. Otherwise they may come from a second job that has stopped.
 *
 * Returns no backups if a fact is missing.
 * @param sound the sound backups of the job, the newest first
 * @throws if a file has changed since it was examined; the signal's reason
 */
export async function findStrays(sound: readonly CheckedBackup[], lineages: Lineages): Promise<CheckedBackup[]> {
  let own = [...sound];
  for (let runs = await lineages.runs(own); runs.length > 1; runs = await lineages.runs(own)) {
    const breakAt = own.findIndex((backup) => backup === runs.at(-1)?.[0]);
    const resumedAt = await findResumption(own, breakAt, lineages);
    if (resumedAt === undefined) return [];
    own = own.toSpliced(resumedAt + 1, breakAt - resumedAt - 1);
    if (own.length <= sound.length / 2) return [];
  }
  return hasMissedRuns(own, sound) ? sound.filter((backup) => !own.includes(backup)) : [];
}

/** Returns the index of the first backup after a break that continues `backups[breakAt]`, the last before the break. */
async function findResumption(
  backups: readonly CheckedBackup[],
  breakAt: number,
  lineages: Lineages,
): Promise<number | undefined> {
  const before = backups[breakAt];
  // Every backup can follow a cluster that was never written to, so such a cluster proves nothing.
  if (before === undefined || (before.revision ?? 0n) <= 1n) return undefined;
  for (let at = breakAt - 2; at >= 0; at--) {
    const later = backups[at];
    if (later && (await lineages.relation(before, later)) === 'same') return at;
  }
  return undefined;
}

/** Whether the backups in `own` are further apart than usual wherever other backups lie between them. */
function hasMissedRuns(own: readonly CheckedBackup[], all: readonly CheckedBackup[]): boolean {
  const usual: number[] = [];
  const interrupted: number[] = [];
  for (const [at, earlier] of own.entries()) {
    const later = own[at - 1];
    if (later === undefined) continue;
    const isAdjacent = all.indexOf(earlier) === all.indexOf(later) + 1;
    (isAdjacent ? usual : interrupted).push(scheduledMsOf(later) - scheduledMsOf(earlier));
  }
  const medianMs = usual.toSorted((a, b) => a - b)[usual.length >> 1] ?? Infinity;
  return interrupted.every((gapMs) => gapMs > MISSED_RUN * medianMs);
}
