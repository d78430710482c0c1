/** Finds the keys that `import --prune` deletes. */
import { hasPrefix, hint, latin1, prefixRange, printable, quote } from '../../base/index.ts';
import type { List } from '../../base/list.ts';
import { OperationError } from '../../base/operation-error.ts';
import { eachKey, readPages } from '../../client/pages/pages.ts';
import { type GuardedChange, isApiServerObject, overlapsRegistry, type WriteStore } from '../guarded-writer/index.ts';
import type { Entry } from './format.ts';

const refusal = (problem: string, advice: string): OperationError =>
  new OperationError('invalid-prefix', `${problem}: nothing was changed`, { details: [hint`${advice}`] });

const ofKubernetes = (problem: string): OperationError =>
  refusal(problem, 'delete the objects of Kubernetes with kubectl, and prune only a prefix of your own keys');

/**
 * Returns the deletions of the keys below a prefix that the input lacks. A key with a lease has an owner, and stays.
 * @param entries all keys of the input under their new names, also those that are not written
 * @throws OperationError `invalid-prefix`
 */
export async function planPruning(
  store: WriteStore,
  entries: List<Entry>,
  prefix: Uint8Array,
): Promise<GuardedChange[]> {
  if (overlapsRegistry(prefix)) throw ofKubernetes(`the prefix ${quote(prefix)} overlaps Kubernetes' registry`);
  const kept = new Set<string>();
  for (const { key } of entries) if (hasPrefix(key, prefix)) kept.add(latin1(key));
  if (kept.size === 0) {
    const advice = '--prune names the keys as they are written, after --to-prefix';
    throw refusal(`the input has no key below ${quote(prefix)}, so --prune would delete all keys there`, advice);
  }
  const { pages } = await readPages((page) => store.client.kv.packedRange(page, store.bounds()), prefixRange(prefix));
  const deletions: GuardedChange[] = [];
  for await (const { key, value, lease, mod_revision: modRevision } of eachKey(pages)) {
    if (lease !== 0n || kept.has(latin1(key))) continue;
    if (isApiServerObject(key, value)) throw ofKubernetes(`${printable(key)} is an object of Kubernetes`);
    deletions.push({ key: Buffer.from(key), value: undefined, modRevision, currentLease: 0n });
  }
  return deletions;
}
