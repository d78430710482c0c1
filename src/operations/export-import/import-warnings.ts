/** Warnings about an import that is carried out, but may not do what the user intends. */
import { quote } from '../../base/index.ts';
import { isKubernetes } from '../../ecosystem/kubernetes/index.ts';
import { isInRegistry } from '../guarded-writer/index.ts';
import type { Entry } from './format.ts';
import { latin1 } from './leases.ts';

/**
 * Locks and elections name their keys after a lease ID, in hex or decimal. An export has no ID for a lease with a TTL,
 * so this test can match ordinary keys too. Matching keys therefore cause a warning, but are still imported.
 */
export const looksLikeLock = ({ key, ttl }: Entry): boolean =>
  ttl !== undefined && /\/([\da-f]{14,16}|\d{17,19})$/.test(latin1(key));

export function lockWarning(changes: Iterable<Entry>): string | undefined {
  let longest: Entry | undefined;
  let count = 0;
  for (const change of changes) {
    // No warning is needed if the key keeps its existing lease, because the lock then still has its owner.
    if (change.lease !== undefined || !looksLikeLock(change)) continue;
    count++;
    if ((change.ttl ?? 0n) > (longest?.ttl ?? 0n)) longest = change;
  }
  if (longest === undefined) return undefined;
  return (
    `keys that seem to belong to locks or elections: ${count}, such as ${quote(longest.key)}. ` +
    `Once imported, they have no owner and block other clients for up to ${longest.ttl} s, unless you delete them`
  );
}

/** Other programs use `/registry/` too, and a manifest can be stored under any key. So both have to match. */
export const isKubernetesObject = ({ key, value }: Entry): boolean => isKubernetes(value) && isInRegistry(key);

export function kubernetesWarning(changes: Iterable<Entry>): string | undefined {
  let count = 0;
  for (const change of changes) if (isKubernetesObject(change)) count++;
  if (count === 0) return undefined;
  return (
    `Kubernetes objects: ${count}. Kubernetes deletes an object that is terminating or whose owner is missing, and may erase a volume whose claim is missing. ` +
    'Unlike rollback, import does not check for that. Stop kube-controller-manager until all objects are written'
  );
}
