/**
 * Kubernetes deletes a namespace, and any object with a finalizer or a grace period, in several writes. It sets
 * `deletionTimestamp`, deletes the dependent objects, and removes the key last. So the last version before the key was
 * removed is terminating, and Kubernetes would delete it again. Such an object must be restored from its manifest,
 * taken at the revision before the first of these writes.
 */
import { type KeyRange, prefixRange, printable, rawText, singleKey, utf8Encode, hint } from '../../base/index.ts';
import type { List } from '../../base/collections/list.ts';
import { OperationError } from '../../base/operation-error.ts';
import { ClientError } from '../../client/index.ts';
import {
  type EncryptionConfig,
  encryptedBy,
  isKubernetes,
  isTerminating,
  parseRegistryKey,
  rootOf,
  type KubernetesRelease,
} from '../../ecosystem/kubernetes/index.ts';
import { isDenied } from '../cluster/index.ts';
import type { ReadVersions, Store } from '../history/index.ts';
import {
  type ClaimedVolume,
  claimedVolumeOf,
  clusterUid,
  type DeletedObjects,
  findDeletedNamespace,
  orUnreadable,
  storedRelease,
} from '../objects/index.ts';
import type { Change, Version } from './change.ts';
import { decodeObject } from './registry.ts';

/** The history is searched for at most this many objects, because each object takes several reads. */
const MAX_DESCRIBED = 10;

export interface DeletedObject {
  readonly key: string;
  /** The resource and the name; undefined under a custom `--etcd-prefix`. */
  readonly place: { readonly kind: string; readonly name: string } | undefined;
  /**
   * `terminating`: after the changes, the object would be terminating.
   * `missing`: it is a namespace that would be missing, although objects in it are written.
   * `empty`: it is a namespace that is written without any object in it.
   */
  readonly problem: 'terminating' | 'missing' | 'empty';
  /** The last revision before its deletion began; undefined if the history does not reach back to it. */
  readonly intactRevision: bigint | undefined;
  /** Whether the object's key still exists in the cluster because its deletion has not finished. */
  readonly isStillTerminating: boolean;
  /** Whether the object is a namespace that has encrypted Secrets. */
  readonly hasEncryptedSecrets: boolean;
  /** For a namespace, the objects that were deleted shortly before it, which `intactRevision` lacks. */
  readonly deletedBefore: DeletedObjects | 'unreadable' | undefined;
  /** For a claim, the volume that it had. */
  readonly volume: ClaimedVolume | undefined;
}

export interface Deletions {
  readonly objects: readonly DeletedObject[];
  /** The number of objects with a problem that are not listed. */
  readonly more: number;
  /** The UID of the namespace kube-system; empty if it is not known. */
  readonly clusterUid: string;
  /** Undefined if the cluster's release of Kubernetes is not known. */
  readonly release: KubernetesRelease | undefined;
}

export class TerminatingError extends OperationError<'terminating'> {
  static readonly hint = hint`--allow-terminating writes the stored versions anyway`;
  readonly deletions: Deletions;

  constructor(deletions: Deletions) {
    const doomed = deletions.objects.filter(({ problem }) => problem === 'terminating');
    const details = [...doomed.map(({ key }) => `${printable(key)} has a deletionTimestamp`), TerminatingError.hint];
    super('terminating', 'Kubernetes would delete the restored objects again: nothing was changed', { details });
    this.deletions = deletions;
  }
}

/** The history of a cluster or a snapshot. */
interface Past {
  pagesAt(range: KeyRange, revision: bigint): AsyncIterable<readonly Version[]>;
  readonly versions: ReadVersions;
}

export interface Origin {
  readonly past: Past;
  /** The state that the changes aim at. */
  readonly revision: bigint;
  /** The number of revisions that are undone; undefined if the changes restore a whole state. */
  readonly undoneRevisions?: bigint;
}

export interface TerminatingOptions {
  readonly encryption?: EncryptionConfig | undefined;
  /** Write Kubernetes objects even if Kubernetes will delete them again. */
  readonly allowTerminating?: boolean;
}

interface Sources {
  readonly store: Store;
  readonly past: Past | undefined;
  readonly encryption: EncryptionConfig | undefined;
}

/** An object with a problem, and a revision at which it existed. */
type Suspect = Pick<DeletedObject, 'key' | 'problem'> & { readonly revision: bigint };

/** The Kubernetes objects that a plan writes. Namespaces are identified by their keys. */
interface Writes {
  readonly terminating: (Suspect & { readonly namespace: string | undefined })[];
  /** The namespaces that are written, and whether each is missing or terminating now. */
  readonly namespaces: Map<string, { readonly isRevived: boolean }>;
  /**
   * The number of objects created in each namespace that is written to. The key undefined stands for cluster-scoped
   * objects.
   */
  readonly created: Map<string | undefined, number>;
  /** Whether a namespace that is in use would become terminating, which deletes all of its current objects. */
  endsLiveNamespace: boolean;
}

/**
 * Returns the objects to warn about, if there are any.
 * @throws TerminatingError if the plan tries to undo a deletion made through the Kubernetes API, but the objects would
 * not come back
 */
export async function checkTerminating(
  store: Store,
  changes: List<Change>,
  { encryption, allowTerminating }: TerminatingOptions,
  { past, revision = 0n, undoneRevisions = 1n }: Partial<Origin> = {},
): Promise<Deletions | undefined> {
  if (allowTerminating) return undefined;
  const sources = { store, past, encryption };
  const writes = await writesOf(changes, encryption);
  const namespaces = await namespaceProblems(sources, writes, revision);
  const isDoomed = new Set(
    [...writes.terminating, ...namespaces].filter(({ problem }) => problem === 'terminating').map(({ key }) => key),
  );
  // Objects in a terminating namespace are not listed separately, because the namespace's manifests include them.
  const suspects = [...namespaces, ...writes.terminating.filter(({ namespace = '' }) => !isDoomed.has(namespace))];
  if (suspects.length === 0) return undefined;
  const get = async (keys: readonly Uint8Array[]) =>
    (await Promise.all(keys.map((key) => store.range({ key })))).flatMap(({ kvs }) => [...kvs]);
  const deletions = {
    objects: await Promise.all(suspects.slice(0, MAX_DESCRIBED).map((suspect) => describe(sources, suspect))),
    more: Math.max(0, suspects.length - MAX_DESCRIBED),
    clusterUid: await clusterUid({ get }, encryption),
    release: await storedRelease(
      async (range, limit) => (await store.range({ ...range, limit: BigInt(limit) })).kvs,
      encryption,
    ),
  };
  const lasting = [...writes.created].reduce(
    (sum, [namespace = '', count]) => sum + (isDoomed.has(namespace) ? 0 : count),
    0,
  );
  // Among many keys that were deleted directly in etcd, a few may have been terminating by chance, and must not block
  // the rest. The API server deletes one key per revision, so it did not delete more keys than there are revisions.
  const isBulkRestore = lasting >= undoneRevisions;
  if (writes.endsLiveNamespace || (isDoomed.size > 0 && !isBulkRestore)) throw new TerminatingError(deletions);
  return deletions;
}

async function writesOf(changes: List<Change>, encryption: Sources['encryption']): Promise<Writes> {
  const writes: Writes = { terminating: [], namespaces: new Map(), created: new Map(), endsLiveNamespace: false };
  for (const change of changes) {
    if (change.value === undefined || !isKubernetes(change.value)) continue;
    const key = rawText(change.key);
    const place = parseRegistryKey(key);
    const namespace = place?.namespace === undefined ? undefined : `${rootOf(key)}namespaces/${place.namespace}`;
    const isNew = change.modRevision === 0n;
    const isEnding = isTerminating(await decodeObject(change.key, change.value, encryption));
    const isNamespace = place?.kind === 'namespaces';
    const current =
      isEnding || isNamespace ? await decodeObject(change.key, change.currentValue, encryption) : undefined;
    const isLive = typeof current === 'object' && !isTerminating(current);
    // If the current value is already terminating or is damaged, writing a terminating value starts no new deletion.
    if (isEnding && (isNew || isLive)) {
      writes.terminating.push({ key, problem: 'terminating', revision: change.restoredRevision, namespace });
      writes.endsLiveNamespace ||= isNamespace && isLive;
    }
    if (isNamespace) writes.namespaces.set(key, { isRevived: !isEnding && (isNew || isTerminating(current)) });
    // Keys with a lease, such as events, expire all the time, so they are no sign of lost data.
    const isLasting = isNew && !isEnding && change.lease === 0n;
    if (isNew || namespace !== undefined)
      writes.created.set(namespace, (writes.created.get(namespace) ?? 0) + Number(isLasting));
  }
  return writes;
}

/** @param revision the state that the changes aim at */
async function namespaceProblems(sources: Sources, writes: Writes, revision: bigint): Promise<Suspect[]> {
  const { store, past, encryption } = sources;
  const suspects: Suspect[] = [];
  for (const [key, { isRevived }] of writes.namespaces)
    if (isRevived && !writes.created.has(key)) suspects.push({ key, problem: 'empty', revision });
  for (const [key, created] of writes.created) {
    if (key === undefined || writes.namespaces.has(key)) continue;
    const now = await firstVersion(store, singleKey(utf8Encode(key)), store.revision);
    const version = now ?? (await firstVersion(past, singleKey(utf8Encode(key)), revision));
    if (version === undefined) continue;
    const isEnding = isTerminating(await decodeObject(version.key, version.value, encryption));
    // Allow changes to existing objects in a terminating namespace. They may need a repair for the deletion to finish.
    if (isEnding && (now === undefined || created > 0 || writes.terminating.some(({ namespace }) => namespace === key)))
      suspects.push({ key, problem: 'terminating', revision });
    else if (now === undefined) suspects.push({ key, problem: 'missing', revision });
  }
  return suspects;
}

async function describe(
  { store, past, encryption }: Sources,
  { key, problem, revision }: Suspect,
): Promise<DeletedObject> {
  const range = singleKey(utf8Encode(key));
  const isEnding = async (version: Version | undefined): Promise<boolean> =>
    isTerminating(await decodeObject(range.key, version?.value, encryption));
  let at = revision;
  let version = await firstVersion(past, range, at);
  while (version !== undefined && (await isEnding(version))) {
    at = version.mod_revision - 1n;
    version = await firstVersion(past, range, at);
  }
  const place = parseRegistryKey(key);
  const secrets = prefixRange(utf8Encode(`${rootOf(key)}secrets/${place?.name}/`));
  const secret = version && place?.kind === 'namespaces' ? await firstVersion(past, secrets, at) : undefined;
  const deletion =
    past && version && place?.kind === 'namespaces'
      ? await orUnreadable(
          findDeletedNamespace({ versions: past.versions, encryption }, { root: rootOf(key), name: place.name }, at),
        )
      : undefined;
  const intact = await decodeObject(range.key, version?.value, encryption);
  return {
    key,
    place,
    problem,
    intactRevision: version && at,
    isStillTerminating: await isEnding(await firstVersion(store, range, store.revision)),
    hasEncryptedSecrets: secret !== undefined && encryptedBy(secret.value) !== undefined,
    deletedBefore: deletion === 'unreadable' ? deletion : deletion?.before,
    volume: typeof intact === 'object' ? claimedVolumeOf(intact) : undefined,
  };
}

/** Returns undefined also if the revision is compacted, or if the user may not read the range. */
async function firstVersion(
  source: Pick<Past, 'pagesAt'> | undefined,
  range: KeyRange,
  revision: bigint,
): Promise<Version | undefined> {
  try {
    for await (const [first] of source?.pagesAt(range, revision) ?? []) if (first !== undefined) return first;
    return undefined;
  } catch (error) {
    if (error instanceof OperationError && error.reason === 'compacted') return undefined;
    if (error instanceof ClientError && isDenied(error)) return undefined;
    throw error;
  }
}
