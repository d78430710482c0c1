import { hint, latin1, printable, singleKey } from '../../base/index.ts';
import type { List } from '../../base/list.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { Client } from '../../client/index.ts';
import { whyUnreadable } from '../../ecosystem/kubernetes/index.ts';
import { isApiServerObject, isInRegistry } from '../guarded-writer/index.ts';
import { type Store, storeOn } from '../history/index.ts';
import type { ReadDependencies } from '../keys/index.ts';
import { type Change } from './change.ts';
import { checkTerminating, type Deletions, type Origin, type TerminatingOptions } from './terminating.ts';
import { protectVolumes, type VolumeOptions } from './volumes.ts';

export interface GuardOptions extends VolumeOptions, TerminatingOptions {
  /** Write values even if the API server could not read them. */
  readonly allowUnreadable?: boolean;
}

/**
 * Runs all guards, and returns the changes in the order in which they have to be written.
 * @param origin the history from which the values come.
 * @throws TerminatingError; OperationError `unreadable-object`, `unsafe-volumes`
 */
export async function guardObjects(
  store: Store,
  changes: List<Change>,
  options: GuardOptions,
  origin?: Origin,
): Promise<{ ordered: List<Change>; hasObjects: boolean; warnings: string[]; deletions: Deletions | undefined }> {
  if (!options.allowUnreadable) await refuseUnreadable(changes, options);
  const deletions = await checkTerminating(store, changes, options, origin);
  return { ...(await protectVolumes(store, changes, options)), deletions };
}

/**
 * Like `guardObjects`, for values that come from no history.
 * @returns a function that gives the place of a key's change in the order of writing
 */
export async function guardWrites(
  { access, onWarning }: Pick<ReadDependencies, 'access' | 'onWarning'>,
  client: Client,
  changes: List<Change>,
  options: GuardOptions,
): Promise<(key: Uint8Array) => bigint | undefined> {
  const first = changes.at(0);
  if (first === undefined) return () => undefined;
  const store = await storeOn(client, access, singleKey(first.key));
  const { ordered, warnings, deletions } = await guardObjects(store, changes, options);
  for (const { key, problem } of deletions?.objects ?? [])
    if (problem === 'terminating') onWarning(`Kubernetes will delete ${printable(key)}, which is terminating`);
  for (const warning of warnings) onWarning(warning);
  const ranks = new Map(Array.from(ordered, ({ key }, rank) => [latin1(key), BigInt(rank)]));
  return (key) => ranks.get(latin1(key));
}

async function refuseUnreadable(changes: List<Change>, { encryption }: GuardOptions): Promise<void> {
  for (const { key, value, currentValue } of changes) {
    if (value === undefined || !(isInRegistry(key) || isApiServerObject(key, value))) continue;
    const problem = await whyUnreadable(key, value, { encryption, currentValue: async () => currentValue });
    if (problem === undefined) continue;
    throw new OperationError('unreadable-object', 'an object would be unreadable for Kubernetes: nothing was changed', {
      details: [`${printable(key)}: ${problem}`, hint`--allow-unreadable writes it, and lists of its kind then fail`],
    });
  }
}
