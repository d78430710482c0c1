import { hint, printable, type Warning } from '../../base/index.ts';
import type { List } from '../../base/collections/list.ts';
import { OperationError } from '../../base/operation-error.ts';
import { parseRegistryKey, textAt, whyUnreadable } from '../../ecosystem/kubernetes/index.ts';
import { isApiServerObject, isInRegistry, Tally } from '../guarded-writer/index.ts';
import type { Store } from '../history/index.ts';
import type { Renaming } from '../keys/index.ts';
import { type Change } from './change.ts';
import { decodeObject } from './registry.ts';
import { checkTerminating, type Deletions, type Origin, type TerminatingOptions } from './terminating.ts';
import { protectVolumes, type VolumeOptions } from './volumes.ts';

export interface GuardOptions extends VolumeOptions, TerminatingOptions {
  /** Write values even if the API server could not read them. */
  readonly allowUnreadable?: boolean;
}

export interface GuardedObjects {
  /** The changes, in the order in which they have to be written. */
  readonly ordered: List<Change>;
  readonly hasObjects: boolean;
  readonly warnings: readonly Warning[];
  readonly deletions: Deletions | undefined;
}

/**
 * Runs the guards that refuse a write.
 * @param origin the history from which the values come.
 * @throws TerminatingError; OperationError `unreadable-object`, `unsafe-volumes`
 */
export async function guardObjects(
  store: Store,
  changes: List<Change>,
  options: GuardOptions,
  origin?: Origin,
): Promise<GuardedObjects> {
  if (!options.allowUnreadable) await refuseUnreadable(changes, options);
  const deletions = await checkTerminating(store, changes, options, origin);
  return { ...(await protectVolumes(store, changes, options)), deletions };
}

/** Returns a warning if objects would be stored under the key of another object. */
export async function misplacedObjects(
  changes: List<Change>,
  renaming: Renaming | undefined,
  { encryption }: GuardOptions,
): Promise<string | undefined> {
  const misplaced = new Tally();
  for (const { key, value } of changes) {
    const place = parseRegistryKey(Buffer.from(key).toString());
    if (place === undefined || value === undefined || !isApiServerObject(key, value)) continue;
    const old = renaming && parseRegistryKey(Buffer.from(renaming.oldName(key)).toString());
    const object = await decodeObject(key, value, encryption);
    // The old key is the only evidence about an encrypted object. Some records of the API server have no name.
    const agrees = (field: 'name' | 'namespace'): boolean => {
      const own = typeof object === 'object' ? textAt(object, 'metadata', field) : old?.[field];
      return !own || own === (place[field] ?? own);
    };
    if (!agrees('name') || !agrees('namespace') || (old ?? place).kind !== place.kind) misplaced.add(key);
  }
  if (misplaced.count === 0) return undefined;
  const heading = 'objects that Kubernetes would find under the key of another object, and may lose or fail to read';
  return misplaced.lines(heading).join('\n');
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
