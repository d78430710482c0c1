import type { JsonObject } from '../../base/text/parse-json.ts';
import { groupBy } from '../../base/collections/group-by.ts';
import {
  type KeyRange,
  type Message,
  nextTurn,
  prefixRange,
  printable,
  utf8Encode,
  warning,
} from '../../base/index.ts';
import { collectGarbage } from '../../base/process/garbage.ts';
import { ClientError } from '../../client/index.ts';
import { StatusCode } from '../../protocol/grpc/index.ts';
import {
  creationRankOf,
  decoderFor,
  DEFAULT_ROOT,
  definitionsPath,
  type EncryptionConfig,
  groupKindOf,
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
import type { OperationError } from '../../base/operation-error.ts';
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

/** A manifest, the stored object that it was made from, and the release that it is for. */
export interface Built {
  readonly manifest: JsonObject;
  readonly stored: JsonObject;
  readonly release: KubernetesRelease | undefined;
}

interface Options<Item> {
  /** Returns what is kept of an object. A decoded object takes many times the memory of its text. */
  readonly keep: (built: Built) => Item;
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

export interface Manifests<Item> {
  /** In the order in which they can be created. */
  readonly objects: readonly Item[];
  readonly omitted: readonly Omission[];
  /** Each warning stands once, after the keys that it concerns. */
  readonly warnings: readonly Message[];
  /** Whether applying the objects resets the binding of existing volumes. */
  readonly rebindsVolumes: boolean;
  /** The release that the manifests are for. */
  readonly release: KubernetesRelease | undefined;
  /** Names the objects whose manifests lack fields that the decoder does not know. */
  readonly unknownFields: readonly string[];
}

/** Objects that are decoded together. A larger batch would survive the garbage collection of the young generation. */
const BATCH_OBJECTS = 10;
const OBJECTS_PER_TURN = 10 * BATCH_OBJECTS;
const OBJECTS_PER_COLLECTION = 100 * OBJECTS_PER_TURN;
const MAX_LISTED_KEYS = 3;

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
export async function buildManifests<Item>(
  dependencies: Dependencies,
  kvs: readonly KeyValue[],
  options: Options<Item>,
): Promise<Manifests<Item>> {
  const { isWholeNamespace, targetRelease: release, mayBeNewer = false, keep } = options;
  const target = await loadTarget(release);
  const keys = new Set(kvs.map(keyOf));
  const definitions = await readDefinitions(dependencies, [...keys]);
  const findings: Findings = { omitted: [], warnings: [] };
  const ranked: { rank: number; item: Item }[] = [];
  const notices: Warning[] = [];
  let problem: OperationError | undefined;
  let rebindsVolumes = false;
  // The objects of a namespace decide about each other's omission, so they are decoded together.
  const step = isWholeNamespace ? kvs.length : BATCH_OBJECTS;
  for (let at = 0; at < kvs.length; at += step) {
    const { entries, rebound } = await entriesOf(dependencies, kvs.slice(at, at + step), options, findings);
    for (const { key } of entries) keys.add(key);
    rebindsVolumes ||= rebound.size > 0;
    for (const entry of entries) {
      const { key, object: stored, notice } = entry;
      const definition = definitions.get(definitionKeyOf(entry));
      const made = manifestOf(stored, { definition, isCustom: isCustom(entry), rebind: rebound.has(entry), target });
      if (made.object === undefined) problem ??= refusal(key, made.problem);
      else ranked.push({ rank: creationRankOf(made.object), item: keep({ manifest: made.object, stored, release }) });
      for (const text of [...(made.warnings ?? []), dependencyWarning(entry, keys)])
        if (text !== undefined) findings.warnings.push({ key, text });
      if (notice) notices.push({ key, text: notice });
    }

    // Bun frees the memory of dead objects only between turns of the event loop.
    if (at > 0 && at % OBJECTS_PER_TURN === 0) await nextTurn();
    if (at > 0 && at % OBJECTS_PER_COLLECTION === 0) collectGarbage();
    // A stored kind or field proves that the API server has it.
    const proven = mayBeNewer ? target.provenRelease(entries.map(({ object }) => object)) : undefined;
    if (release !== undefined && proven !== undefined && proven > release)
      return buildManifests(dependencies, kvs, { ...options, targetRelease: proven });
  }
  const { omitted, warnings } = findings;
  const [last, lastOmission] = [kvs.at(-1), omitted.at(-1)];
  if (problem !== undefined) throw problem;
  if (ranked.length === 0 && last && lastOmission)
    throw refusal(keyOf(last), `cannot be restored: ${lastOmission.reason}`, 'to view the object, use --decode');
  const objects = ranked.sort((a, b) => a.rank - b.rank).map(({ item }) => item);
  return {
    objects,
    omitted,
    warnings: warningLines(warnings).map((text) => warning`${text}`),
    rebindsVolumes,
    release,
    unknownFields: warningLines(notices),
  };
}

/** Decodes objects, and returns those that get a manifest. `rebound` has the volumes whose binding is reset. */
async function entriesOf(
  { store, current, encryption }: Dependencies,
  kvs: readonly KeyValue[],
  options: Options<unknown>,
  findings: Findings,
): Promise<{ entries: Entry[]; rebound: Set<Entry> }> {
  const stored = await decodeEntries(kvs, encryption);
  if (options.isWholeNamespace) refuseTerminating(stored);
  const kept = withoutOmitted(stored, options, findings);
  const volumes = options.isWholeNamespace ? await volumesOf(store, kept, encryption) : [];
  const { bound, taken } = await currentBindings(current, [...kept, ...volumes], encryption);
  for (const [key, claim] of taken) {
    const reason = `has been given to the claim ${printable(claim)}`;
    const volume = volumes.find((each) => each.key === key);
    if (volume === undefined) throw refusal(key, `the volume ${reason}`, 'to view the object, use --decode');
    findings.omitted.push({ kind: 'PersistentVolume', name: nameOf(volume.object), reason });
  }
  const free = volumes.filter(({ key }) => !taken.has(key));
  return { entries: [...kept, ...free], rebound: new Set(free.filter(({ key }) => !bound.has(key))) };
}

interface Warning {
  readonly key: string;
  readonly text: string;
}

interface Findings {
  readonly omitted: Omission[];
  readonly warnings: Warning[];
}

const warningLines = (warnings: readonly Warning[]): string[] =>
  [...groupBy(warnings, ({ text }) => text)].map(([text, equal]) => {
    const keys = equal
      .slice(0, MAX_LISTED_KEYS)
      .map(({ key }) => printable(key))
      .join(', ');
    return `${equal.length > MAX_LISTED_KEYS ? `${equal.length} objects, such as ` : ''}${keys}: ${printable(text)}`;
  });

function refuseTerminating(entries: readonly Entry[]): void {
  const namespace = entries.find(({ object }) => groupKindOf(object) === 'Namespace');
  if (namespace === undefined || textAt(namespace.object, 'metadata', 'deletionTimestamp') === '') return;
  throw refusal(
    namespace.key,
    'the namespace was already being deleted, so objects may be missing',
    'use an earlier --rev=REVISION or snapshot, or select what remains with --kind=KIND',
  );
}

function withoutOmitted(
  entries: readonly Entry[],
  { isWholeNamespace, targetRelease: target }: Options<unknown>,
  { omitted, warnings }: Findings,
): Entry[] {
  const objects = entries.map(({ object }) => object);
  const [whyOmitted, doubtOf] = isWholeNamespace ? [namespaceOmissions(objects, target), omissionDoubts(objects)] : [];
  const kept: Entry[] = [];
  for (const entry of entries) {
    const { key, object } = entry;
    const reason = whyNotRestorable(object) ?? whyOmitted?.(object);
    if (reason === undefined) kept.push(entry);
    else omitted.push({ kind: printable(textAt(object, 'kind')), name: nameOf(object) || key, reason });
    const doubt = doubtOf?.(object);
    if (doubt !== undefined) warnings.push({ key, text: doubt });
  }
  return kept;
}

function definitionKeyOf({ key }: Pick<Entry, 'key'>): string | undefined {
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
 * Reads the CustomResourceDefinitions of the objects. If a CustomResourceDefinition is missing or unreadable, its
 * resources keep their stored API version.
 */
async function readDefinitions(
  { store, encryption }: Dependencies,
  objectKeys: readonly string[],
): Promise<Map<string | undefined, JsonObject>> {
  const keys = new Set(objectKeys.flatMap((key) => definitionKeyOf({ key }) ?? []));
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
