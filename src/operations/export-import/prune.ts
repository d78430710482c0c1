/** Finds the keys that `import --prune` deletes. */
import { hasPrefix, hint, latin1, prefixRange, printable, quote } from '../../base/index.ts';
import type { List } from '../../base/collections/list.ts';
import { OperationError } from '../../base/operation-error.ts';
import { eachKey, readPages } from '../../client/pages/pages.ts';
import { type GuardedChange, isApiServerObject, isInRegistry, type WriteStore } from '../guarded-writer/index.ts';
import type { Entry } from './format.ts';
import type { KeepValue, Replacing } from './replaced-values.ts';

const refusal = (problem: string, advice: string): OperationError =>
  new OperationError('invalid-prefix', `${problem}: nothing was changed`, { details: [hint`${advice}`] });

/**
 * Returns the deletions of the keys below the prefixes that the input lacks. A key with a lease has an owner, and stays.
 * @param entries all keys of the input under their new names, also those that are not written
 * @throws OperationError `invalid-prefix`
 */
export async function planPruning(
  store: WriteStore,
  entries: List<Entry>,
  prefixes: readonly Uint8Array[],
  keep: KeepValue,
): Promise<(GuardedChange & Replacing)[]> {
  // This set also takes the deleted keys, because one prefix may lie within another.
  const settled = new Set<string>();
  for (const prefix of prefixes) {
    const below = entries.filter(({ key }) => hasPrefix(key, prefix));
    const advice = '--prune names the keys as they are written, after --to-prefix';
    if (below.length === 0)
      throw refusal(`the input has no key below ${quote(prefix)}, so --prune would delete all keys there`, advice);
    for (const { key } of below) settled.add(latin1(key));
  }
  const deletions: (GuardedChange & Replacing)[] = [];
  for (const prefix of prefixes) {
    const { pages } = await readPages((page) => store.client.kv.packedRange(page, store.bounds()), prefixRange(prefix));
    for await (const { key, value, lease, mod_revision: modRevision } of eachKey(pages)) {
      const stays = lease !== 0n || settled.has(latin1(key));
      // Outside the registry, an object that stays is the user's own copy.
      if ((!stays || isInRegistry(key)) && isApiServerObject(key, value)) {
        const advice = 'delete the objects of Kubernetes with kubectl, and prune only a prefix of your own keys';
        throw refusal(`${printable(key)} is an object of Kubernetes`, advice);
      }
      if (stays) continue;
      settled.add(latin1(key));
      const readCurrent = keep({ key, value });
      deletions.push({ key: Buffer.from(key), value: undefined, modRevision, currentLease: 0n, readCurrent });
    }
  }
  return deletions;
}
