import type { JsonObject } from '../../base/parse-json.ts';
import { groupBy, type KeyRange, prefixRange, printable, utf8Encode } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import { StatusCode } from '../../protocol/grpc/index.ts';
import {
  decoderFor,
  DEFAULT_ROOT,
  definitionsPath,
  type EncryptionConfig,
  groupKindOf,
  inCreationOrder,
  type KubernetesRelease,
  loadTarget,
  manifestOf,
  nameOf,
  namespaceOmissions,
  omissionDoubts,
  parseRegistryKey,
  rootOf,
  textAt,
  whyNotRestorable,
} from '../../ecosystem/kubernetes/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { keyOf, type KeySource } from '../source/index.ts';
import { decodeEntries, type Entry, refusal } from './entries.ts';
import { releaseRanges } from './release.ts';
import { currentBindings, volumeKeyOf, volumesOf } from './volumes.ts';

interface Dependencies {
  /** Where the objects were read. */
  readonly store: KeySource;
  /** The current state of the cluster, if the objects are from its history. */
  readonly current: KeySource | undefined;
  readonly encryption: EncryptionConfig | undefined;
}

interface Options {
  readonly isWholeNamespace: boolean;
  /** The release that the manifests are for. By default, they are for a current cluster. */
  readonly targetRelease?: KubernetesRelease | undefined;
  /** Whether the release was read from the cluster. Its API server may be newer than its Nodes. */
  readonly mayBeNewer?: boolean;
}

interface Omission {
  readonly kind: string;
  readonly name: string;
  readonly reason: string;
}

export interface Manifests {
  /** In the order in which they can be created. */
  readonly objects: readonly { readonly manifest: JsonObject; readonly stored: JsonObject }[];
  readonly omitted: readonly Omission[];
  /** Each warning stands once, after the keys that it concerns. */
  readonly warnings: readonly string[];
  /** Whether applying the objects resets the binding of existing volumes. */
  readonly rebindsVolumes: boolean;
  /** The release that the manifests are for. */
  readonly release: KubernetesRelease | undefined;
  /** Names the objects whose manifests lack fields that the decoder does not know. */
  readonly unknownFields: readonly string[];
}

/** The keys that manifests may need besides their own objects: the release, the volumes and the definitions. */
export function manifestRanges(objects: KeyRange): KeyRange[] {
  const root = rootOf(keyOf(objects)) ?? DEFAULT_ROOT;
  const prefixes = ['persistentvolumes/', definitionsPath].map((path) => prefixRange(utf8Encode(root + path)));
  return [...releaseRanges(root), ...prefixes];
}

/**
 * Builds the manifests of stored objects. For a whole namespace, it adds the volumes of the claims and omits the
 * objects that controllers create.
 * @throws {OperationError} if an object cannot be read or restored safely, so that kubectl gets all objects or none
 */
export async function buildManifests(
  dependencies: Dependencies,
  kvs: readonly KeyValue[],
  { isWholeNamespace, targetRelease, mayBeNewer = false }: Options,
): Promise<Manifests> {
  const { store, current, encryption } = dependencies;
  const stored = await decodeEntries(kvs, encryption);
  if (isWholeNamespace) refuseTerminating(stored);
  const { kept, omitted, warnings } = partition(stored, isWholeNamespace, targetRelease);
  const volumes = isWholeNamespace ? await volumesOf(store, kept, encryption) : [];
  const { bound, taken } = await currentBindings(current, [...kept, ...volumes], encryption);
  for (const [key, claim] of taken) {
    const reason = `has been given to the claim ${printable(claim)}`;
    const volume = volumes.find((each) => each.key === key);
    if (volume === undefined) throw refusal(key, `the volume ${reason}`, 'to view the object, use --decode');
    omitted.push({ kind: 'PersistentVolume', name: nameOf(volume.object), reason });
  }
  const entries = [...kept, ...volumes.filter(({ key }) => !taken.has(key))];
  const rebound = new Set(volumes.filter(({ key }) => !taken.has(key) && !bound.has(key)));
  const definitions = await readDefinitions(store, entries, encryption);
  const keys = new Set(entries.map(({ key }) => key));
  const target = await loadTarget(targetRelease);
  const drafts = entries.map((entry) => {
    const definition = definitions.get(definitionKeyOf(entry));
    const options = { definition, isCustom: isCustom(entry), rebind: rebound.has(entry) };
    return { entry, manifest: manifestOf(entry.object, { ...options, target }) };
  });
  // A stored kind or field proves that the API server has it.
  const proven = mayBeNewer ? target.provenRelease(entries.map(({ object }) => object)) : undefined;
  if (targetRelease !== undefined && proven !== undefined && proven > targetRelease)
    return buildManifests(dependencies, kvs, { isWholeNamespace, targetRelease: proven, mayBeNewer });
  const pairs = drafts.map(({ entry, manifest }) => {
    if (manifest.object === undefined) throw refusal(entry.key, manifest.problem);
    for (const text of [...manifest.warnings, dependencyWarning(entry, keys)]) {
      if (text !== undefined) warnings.push({ key: entry.key, text });
    }
    return [manifest.object, entry.object] as const;
  });
  const storedOf = new Map(pairs);
  const objects = inCreationOrder([...storedOf.keys()]).map((manifest) => ({
    manifest,
    stored: storedOf.get(manifest) ?? {},
  }));
  const unknownFields = warningLines(entries.flatMap(({ key, notice }) => (notice ? { key, text: notice } : [])));
  return {
    objects,
    omitted,
    warnings: warningLines(warnings),
    rebindsVolumes: rebound.size > 0,
    release: targetRelease,
    unknownFields,
  };
}

interface Warning {
  readonly key: string;
  readonly text: string;
}

const warningLines = (warnings: readonly Warning[]): string[] =>
  [...groupBy(warnings, ({ text }) => text)].map(
    ([text, equal]) => `${equal.map(({ key }) => printable(key)).join(', ')}: ${printable(text)}`,
  );

function refuseTerminating(entries: readonly Entry[]): void {
  const namespace = entries.find(({ object }) => groupKindOf(object) === 'Namespace');
  if (namespace === undefined || textAt(namespace.object, 'metadata', 'deletionTimestamp') === '') return;
  throw refusal(
    namespace.key,
    'the namespace was already being deleted, so objects may be missing',
    'use an earlier --rev=REVISION or snapshot, or select what remains with --kind=KIND',
  );
}

function partition(
  entries: readonly Entry[],
  isWholeNamespace: boolean,
  target: KubernetesRelease | undefined,
): { kept: Entry[]; omitted: Omission[]; warnings: Warning[] } {
  const objects = entries.map(({ object }) => object);
  const [whyOmitted, doubtOf] = isWholeNamespace ? [namespaceOmissions(objects, target), omissionDoubts(objects)] : [];
  const warnings: Warning[] = [];
  const kept: Entry[] = [];
  const omitted: Omission[] = [];
  for (const entry of entries) {
    const { key, object } = entry;
    const reason = whyNotRestorable(object) ?? whyOmitted?.(object);
    if (reason === undefined) kept.push(entry);
    else omitted.push({ kind: printable(textAt(object, 'kind')), name: nameOf(object) || key, reason });
    const doubt = doubtOf?.(object);
    if (doubt !== undefined) warnings.push({ key, text: doubt });
    if (omitted.length === entries.length)
      throw refusal(key, `cannot be restored: ${reason}`, 'to view the object, use --decode');
  }
  return { kept, omitted, warnings };
}

function definitionKeyOf({ key }: Entry): string | undefined {
  const resource = parseRegistryKey(key)?.kind;
  return resource?.includes('.') === true ? `${rootOf(key)}${definitionsPath}${resource}` : undefined;
}

/**
 * Whether an entry is a custom resource. The key of a custom resource contains its API group. Only two built-in groups
 * have such keys too.
 */
const isCustom = (entry: Entry): boolean =>
  definitionKeyOf(entry) !== undefined &&
  !/^api(extensions|registration)\.k8s\.io\//.test(textAt(entry.object, 'apiVersion'));

/**
 * Reads the CustomResourceDefinitions of the entries. If a CustomResourceDefinition is missing or unreadable, its
 * resources keep their stored API version.
 */
async function readDefinitions(
  store: KeySource,
  entries: readonly Entry[],
  encryption: EncryptionConfig | undefined,
): Promise<Map<string | undefined, JsonObject>> {
  const keys = new Set(entries.flatMap((entry) => definitionKeyOf(entry) ?? []));
  const kvs = await store.get([...keys].map(utf8Encode)).catch((error: unknown) => {
    if (error instanceof ClientError && error.code === StatusCode.PermissionDenied) return [];
    throw error;
  });
  const decode = await decoderFor(kvs, encryption);
  return new Map(
    kvs.flatMap((kv) => {
      const { type, value } = decode(kv);
      return type === 'kubernetes' ? [[keyOf(kv), value]] : [];
    }),
  );
}

function dependencyWarning(entry: Entry, included: ReadonlySet<string | undefined>): string | undefined {
  if (included.has(definitionKeyOf(entry)))
    return 'kubectl rejects this object if its CustomResourceDefinition was only just created; in that case, repeat the command';
  const volume = volumeKeyOf(entry);
  if (volume === undefined || included.has(volume)) return undefined;
  return `the claim stays Pending until ${printable(volume)} exists and has no spec.claimRef.uid of another claim`;
}
