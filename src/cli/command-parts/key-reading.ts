/** Flags and helpers for the commands that read all keys of a prefix. */
import type { ReadDependencies } from '../../operations/keys/index.ts';
import type { Grouping } from '../../operations/usage/index.ts';
import type { Arguments } from '../program/command.ts';
import { clusterAccess } from './cluster-access.ts';
import type { Context } from '../program/context.ts';
import { badArgs } from '../errors/errors.ts';
import { freeText, int64, string } from '../flags/index.ts';
import { type ProgressBar, progressBar } from '../io/progress.ts';

export const consistencyFlag = {
  consistency: string('l', 'with l (linearizable), a read needs a quorum; with s (serializable), it may be stale', {
    values: ['l', 's'],
    empty: 'invalid',
  }),
} as const;

export const readDependencies = (context: Context): ReadDependencies => ({
  access: clusterAccess(context),
  onWarning: (message) => context.report(message),
});

/** Runs an operation with a progress bar. */
export async function readWithProgress<T>(
  context: Context,
  work: (dependencies: ReadDependencies) => Promise<T>,
  bar: ProgressBar = progressBar(context, 'keys'),
): Promise<T> {
  using _bar = bar;
  return await work({ ...readDependencies(context), onProgress: (done, total) => bar.update(done, total) });
}

const groupings = ['prefix', 'namespace', 'kind'] as const;

/** The flags of commands that group keys, to list the groups or to total their sizes. */
export const groupFlags = {
  by: string('prefix', 'group keys by prefix, by Kubernetes namespace or by Kubernetes kind', {
    values: groupings,
    empty: 'invalid',
  }),
  delimiter: freeText('/', 'separator between the levels of a key', { empty: 'meaningful' }),
  rev: int64(0n, 'read the keys as of this revision'),
  ...consistencyFlag,
} as const;

/**
 * @param prefixFlags the command's flags that are only for `--by=prefix`
 * @throws {CliError} exit code 128
 */
export function groupingOf(by: string, { given }: Arguments, prefixFlags: readonly string[]): Grouping {
  const grouping = groupings.find((name) => name === by);
  if (grouping === undefined) throw badArgs(`unknown --by "${by}": must be prefix, namespace or kind`);
  const surplus = prefixFlags.find((name) => given.has(name));
  if (grouping !== 'prefix' && surplus !== undefined)
    throw badArgs(`--${surplus} only works with --by=prefix, not with --by=${by}`);
  return grouping;
}
