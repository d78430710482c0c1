/**
 * Kubernetes erases a volume with the reclaim policy Delete or Recycle as soon as it sees that the volume's claim is
 * gone. So a write of several keys must keep every such volume together with its claim, even between two transactions.
 */
import { hint, latin1, printable, type Warning, warning } from '../../base/index.ts';
import { pushAll } from '../../base/collections/long-lists.ts';
import type { List } from '../../base/collections/list.ts';
import { valueAt } from '../../ecosystem/kubernetes/fields.ts';
import { type EncryptionConfig, isTerminating, textAt } from '../../ecosystem/kubernetes/index.ts';
import { isDenied, requestFailure } from '../cluster/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { Store } from '../history/index.ts';
import { type Change } from './change.ts';
import { decodeObject, ownerKeys, Registry, type StoredObject } from './registry.ts';

export interface VolumeOptions {
  /** Report volumes at risk as warnings, instead of refusing the changes. */
  readonly allowVolumeDeletion?: boolean;
  /** Whether the changes come from a whole registry, which is a state that Kubernetes has been in. */
  readonly isWholeRegistry?: boolean;
  readonly encryption?: EncryptionConfig | undefined;
}

/**
 * Matches the API server's `--etcd-prefix`: the text before `persistentvolumes/` or `persistentvolumeclaims/`, or
 * `/registry/`.
 */
const ROOT = /^.*?\/(?=persistentvolume(?:claim)?s\/)|^\/registry\//;
const PHASE = { disarm: 0n, other: 1n, claim: 2n, volume: 3n };

/** Returns the API server's prefix if the key may belong to Kubernetes. */
export const rootOf = (key: Uint8Array): string | undefined => ROOT.exec(latin1(key))?.[0];

/**
 * Orders the changes so that no volume is erased. Within each phase, writes come before deletions, because the key to
 * delete may have the only copy of a value that is still to be written, as in the undo of a `mv`.
 * @throws OperationError `unsafe-volumes` if a volume remains at risk
 */
export async function protectVolumes(
  store: Store,
  changes: List<Change>,
  { allowVolumeDeletion, isWholeRegistry = false, encryption }: VolumeOptions,
): Promise<{ ordered: List<Change>; hasObjects: boolean; warnings: Warning[] }> {
  const roots = await objectRoots(changes, encryption);
  if (roots.size === 0) return { ordered: writesFirst(changes), hasObjects: false, warnings: [] };
  const phases = new Map<string, bigint>();
  const risks: string[] = [];
  let fix = 'write claims and their owners first, or set the reclaim policy to Retain';
  for (const root of roots) {
    const registry = new Registry(store, root, changes, encryption);
    const claims = registry.changesUnder('persistentvolumeclaims/');
    for (const [key] of claims) phases.set(root + key, PHASE.claim);
    for (const [key, change] of registry.changesUnder('persistentvolumes/')) {
      const isDisarmed = change.modRevision > 0n && !isErasable(await registry.after(key));
      phases.set(root + key, isDisarmed ? PHASE.disarm : PHASE.volume);
    }
    try {
      pushAll(risks, await risksIn(registry, root, { changesClaims: claims.length > 0, isWholeRegistry }));
    } catch (error) {
      if (!isDenied(requestFailure(error))) throw error;
      risks.push(printable(`volumes were not checked: this user may not read all objects under ${root}`));
      fix = 'run the command as a user who may read those objects';
    }
  }
  if (risks.length > 0 && !allowVolumeDeletion) {
    throw new OperationError('unsafe-volumes', 'Kubernetes could delete the data of volumes: nothing was changed', {
      details: [...risks, hint`${fix}; --allow-volume-deletion accepts the risk`],
    });
  }
  const phaseOf = ({ key }: Change): bigint => phases.get(latin1(key)) ?? PHASE.other;
  // Namespaces and owners are usually older than the objects that depend on them.
  const ordered = writesFirst(changes.sortedByInt64(({ createRevision }) => createRevision)).sortedByInt64(phaseOf);
  const advice = 'stop kube-controller-manager until all keys are written: it deletes objects whose owner is missing';
  const texts = changes.length > 1 ? [...risks, advice] : risks;
  return { ordered, hasObjects: true, warnings: texts.map((text) => warning`${text}`) };
}

const writesFirst = (changes: List<Change>): List<Change> => changes.sortedByInt64(({ value }) => (value ? 0n : 1n));

/**
 * Returns the prefixes under which a Kubernetes object is written or replaced. The prefix alone proves nothing, because
 * other programs use `/registry/` too.
 */
async function objectRoots(changes: List<Change>, encryption: VolumeOptions['encryption']): Promise<Set<string>> {
  const roots = new Set<string>();
  for (const { key, value, currentValue } of changes) {
    const root = rootOf(key);
    if (root === undefined || roots.has(root)) continue;
    if ((await decodeObject(key, value, encryption)) ?? (await decodeObject(key, currentValue, encryption)))
      roots.add(root);
  }
  return roots;
}

async function risksIn(
  registry: Registry,
  root: string,
  { changesClaims, isWholeRegistry }: Record<'changesClaims' | 'isWholeRegistry', boolean>,
): Promise<string[]> {
  const risks: string[] = [];
  const volumes = await registry.list('persistentvolumes/');
  if (volumes.length > 0) await registry.list('persistentvolumeclaims/'); // one read instead of one for each claim
  for (const key of volumes) {
    const volume = await registry.after(key);
    // The source had lost the claim already. A volume that exists here may still be in use, so it is checked.
    if (isWholeRegistry && registry.change(key)?.modRevision === 0n && isUnbound(volume)) continue;
    const isUnknown = volume === 'unreadable' && (registry.change(key) !== undefined || changesClaims);
    const risk = isUnknown ? 'it cannot be decoded (see --encryption-config)' : await riskOf(registry, key, volume);
    if (risk !== undefined) risks.push(printable(`${root}${key}: ${risk}`));
  }
  return risks;
}

const claimUid = (volume: StoredObject): string => textAt(volume, 'spec', 'claimRef', 'uid');
const isUnbound = (volume: StoredObject): boolean => ['Released', 'Failed'].includes(textAt(volume, 'status', 'phase'));
const isErasable = (volume: StoredObject): boolean =>
  claimUid(volume) !== '' && ['Delete', 'Recycle'].includes(textAt(volume, 'spec', 'persistentVolumeReclaimPolicy'));

async function riskOf(registry: Registry, key: string, volume: StoredObject): Promise<string | undefined> {
  if (!isErasable(volume)) return undefined;
  const namespace = textAt(volume, 'spec', 'claimRef', 'namespace');
  const claim = `persistentvolumeclaims/${namespace}/${textAt(volume, 'spec', 'claimRef', 'name')}`;
  const isWritten = registry.change(key) !== undefined;
  if (isWritten && textAt(volume, 'status', 'phase') === 'Released') return 'it would be Released';
  const current = await registry.before(key);
  if (isErasable(current) && claimUid(current) !== claimUid(volume)) return 'it is bound to another claim now';
  const namespaceKey = `namespaces/${namespace}`;
  if (
    [key, claim, namespaceKey].some((each) => registry.change(each)) &&
    isTerminating(await registry.after(namespaceKey))
  ) {
    return `the namespace ${namespace} of its claim would be terminating`;
  }
  const lost = await findLost(
    registry,
    namespace,
    { keys: [claim], uid: claimUid(volume), isAffected: isWritten },
    new Set(),
  );
  return lost && `it depends on ${lost}, which would be missing, terminating or unreadable`;
}

interface Reference {
  /** Where the object may be stored. */
  readonly keys: readonly string[];
  readonly uid: string;
  /** Whether the changes write an object that depends on this one. */
  readonly isAffected: boolean;
}

/**
 * Checks that a claim and its chain of owners exist after the changes, because Kubernetes' garbage collector deletes
 * an object whose owner is gone.
 */
async function findLost(
  registry: Registry,
  namespace: string,
  reference: Reference,
  seen: Set<string>,
): Promise<string | undefined> {
  const { keys, uid } = reference;
  if (seen.has(uid)) return undefined;
  seen.add(uid);
  const isAffected = reference.isAffected || keys.some((key) => registry.change(key));
  const candidates = await Promise.all(keys.map((key) => registry.after(key)));
  const object = candidates.find((each) => textAt(each, 'metadata', 'uid') === uid);
  if (object === undefined || isTerminating(object)) return isAffected ? keys[0] : undefined;
  const owners = valueAt(object, 'metadata', 'ownerReferences');
  for (const owner of Array.isArray(owners) ? owners : []) {
    const next = { keys: ownerKeys(owner, namespace), uid: textAt(owner, 'uid'), isAffected };
    const lost = await findLost(registry, namespace, next, seen);
    if (lost !== undefined) return lost;
  }
  return undefined;
}
