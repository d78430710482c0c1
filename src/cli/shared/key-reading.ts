/** What the commands that read all keys of a prefix share. */
import type { ReadDependencies } from '../../operations/keys/index.ts';
import { clusterAccess } from './cluster-access.ts';
import type { Context } from '../program/context.ts';
import { badFeature } from '../errors/errors.ts';
import { string } from '../flags/index.ts';
import { type ProgressBar, progressBar } from '../io/progress.ts';
import { pageLimits } from './page-limits.ts';

export const consistencyFlag = {
  consistency: string('l', 'if no member has a quorum: fail (l), or read what one has (s)', { values: ['l', 's'] }),
} as const;

/** @throws {CliError} exit code 4 */
export function allowsStale(consistency: string): boolean {
  if (consistency !== 'l' && consistency !== 's') throw badFeature(`unknown consistency flag "${consistency}"`);
  return consistency === 's';
}

export const readDependencies = (context: Context): ReadDependencies => ({
  access: clusterAccess(context),
  pageLimits: pageLimits(context.settings.client),
  onWarning: (text) => context.note(`Warning: ${text}`),
});

/** Runs an operation with a progress bar. */
export async function readWithProgress<T>(
  context: Context,
  work: (dependencies: ReadDependencies) => Promise<T>,
  bar: ProgressBar = progressBar(context.io, 'keys'),
): Promise<T> {
  try {
    return await work({ ...readDependencies(context), onProgress: (done, total) => bar.update(done, total) });
  } finally {
    bar.clear();
  }
}
