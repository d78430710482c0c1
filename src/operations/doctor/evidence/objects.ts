/** Reads all objects of Kubernetes' API server once, at one revision, and keeps only what the findings need. */
import type { JsonObject } from '../../../base/text/parse-json.ts';
import { prefixRange, rawText, utf8Encode } from '../../../base/index.ts';
import { ClientError } from '../../../client/index.ts';
import { eachKey, readPages } from '../../../client/pages/pages.ts';
import {
  builtInGroupOf,
  definitionsPath,
  type EncryptionConfig,
  isKubernetes,
  parseRegistryKey,
  type Readability,
  readabilityChecker,
  type RegistryKey,
  registryRoots,
  textAt,
  textsAt,
} from '../../../ecosystem/kubernetes/index.ts';
import type { KeyValue } from '../../../protocol/wire/index.ts';
import { isDenied, requestFailure } from '../../cluster/index.ts';
import type { ClusterAccess } from '../../cluster-access.ts';
import { connectCurrent, type Store } from '../../history/index.ts';

/** A stored value that the API server may be unable to read. */
export interface Suspect {
  readonly key: Uint8Array;
  readonly resource: string;
  readonly modRevision: bigint;
  readonly readability: Readability;
}

/** An object in a namespace that is terminating or missing. */
export interface Leftover {
  readonly resource: string;
  readonly name: string;
  readonly uid: string;
  readonly finalizers: readonly string[];
  /** The object's `deletionTimestamp`, which includes a Pod's grace period. NaN if the deletion has not begun. */
  readonly deleteAtMs: number;
}

type Checker = Awaited<ReturnType<typeof readabilityChecker>>;

/** Returns undefined if etcd holds no Kubernetes objects. @throws ClientError without a quorum, OperationError */
export async function readObjects(access: ClusterAccess, encryption: EncryptionConfig | undefined) {
  try {
    const store = await connectCurrent(access, prefixRange(utf8Encode(registryRoots[0] ?? '')));
    return await surveyObjects(store, encryption);
  } catch (error) {
    if (error instanceof ClientError && isDenied(error)) return error;
    throw error;
  }
}

async function surveyObjects(store: Store, encryption: EncryptionConfig | undefined): Promise<Survey | undefined> {
  const [ownRoot = '', ...openShiftRoots] = registryRoots;
  const own = await surveyRoots(store, [ownRoot], encryption);
  if (own !== undefined && own.namespaces.size > 0) return own;
  const openShift = await surveyRoots(store, openShiftRoots, encryption).catch((error: unknown) => {
    if (own !== undefined && isDenied(requestFailure(error))) return undefined;
    throw error;
  });
  return openShift ?? own;
}

async function surveyRoots(store: Store, roots: readonly string[], encryption: EncryptionConfig | undefined) {
  async function* under(path: string, keysOnly = false): AsyncGenerator<[KeyValue, RegistryKey]> {
    for (const root of roots) {
      const request = { ...prefixRange(utf8Encode(root + path)), revision: store.revision, keys_only: keysOnly };
      for await (const kv of eachKey((await readPages(store.range, request)).pages)) {
        const place = placeOf(rawText(kv.key), root);
        if (place !== undefined) yield [kv, place];
      }
    }
  }
  const customResources = new Set<string>();
  for await (const [, { name }] of under(definitionsPath, true)) customResources.add(name);
  const survey = new Survey(store, await readabilityChecker(encryption, customResources), customResources);
  // Read the namespaces first, because other objects are remembered only if their namespace is terminating or missing.
  for await (const [kv, place] of under('namespaces/')) survey.add(kv, place);
  for await (const [kv, place] of under('')) if (place.kind !== 'namespaces') survey.add(kv, place);
  return survey.finish();
}

function placeOf(key: string, root: string): RegistryKey | undefined {
  const place = parseRegistryKey(key);
  // Under services/, the API server uses only specs/ and endpoints/. Other keys there may belong to a service registry.
  return place?.kind === 'services' && !key.startsWith(`${root}services/specs/`) ? undefined : place;
}

export class Survey {
  /** The number of keys that belong to the API server. */
  objects = 0;
  suspects: Suspect[] = [];
  /** The number of Secrets for each `provider:key`. Unencrypted Secrets are counted under `identity`. */
  readonly secrets = new Map<string, number>();
  /** The numbers of values that only the API server can decrypt. */
  readonly notDecrypted = { kms: 0, ofOtherServers: 0, others: 0 };
  /** The Namespace objects by name. A namespace whose value cannot be read is an empty object. */
  readonly namespaces = new Map<string, JsonObject>();
  /** The leftover objects, by the name of their namespace. */
  readonly leftovers = new Map<string, Leftover[]>();
  readonly apiServices: JsonObject[] = [];
  readonly store: Store;
  readonly check: Checker;
  readonly #customResources: ReadonlySet<string>;
  /** The resources that have at least one value in a format of the API server. */
  readonly #storedResources = new Set<string>();

  constructor(store: Store, check: Checker, customResources: ReadonlySet<string>) {
    this.store = store;
    this.check = check;
    this.#customResources = customResources;
  }

  add({ key, value, mod_revision: modRevision }: KeyValue, place: RegistryKey): void {
    const resource = place.kind;
    const readability = this.check(key, value, resource);
    const { state, encryptedBy } = readability;
    const object = readability.state === 'readable' ? readability.object : undefined;
    if (resource === 'namespaces') this.namespaces.set(place.name, object ?? {});
    if (readability.state === 'not-decrypted' && readability.isOfOtherServer) this.notDecrypted.ofOtherServers++;
    else if (state === 'not-decrypted') this.notDecrypted[encryptedBy?.provider === 'kms' ? 'kms' : 'others']++;
    else if (state !== 'readable') this.suspects.push({ key: Buffer.from(key), resource, modRevision, readability });
    if (state === 'foreign' || !isKubernetes(value)) return;
    this.objects++;
    this.#storedResources.add(resource);
    if (resource === 'secrets') {
      const provider = encryptedBy === undefined ? 'identity' : `${encryptedBy.provider}:${encryptedBy.key}`;
      this.secrets.set(provider, (this.secrets.get(provider) ?? 0) + 1);
    }
    if (resource === 'apiservices.apiregistration.k8s.io' && object !== undefined) this.apiServices.push(object);
    this.#noteLeftover(place, object);
  }

  #noteLeftover({ kind: resource, namespace, name }: RegistryKey, object: JsonObject | undefined): void {
    // Kubernetes Events expire by themselves, so they are never reported as left over.
    if (namespace === undefined || resource === 'events') return;
    const owner = this.namespaces.get(namespace);
    if (owner !== undefined && textAt(owner, 'metadata', 'deletionTimestamp') === '') return;
    // Confirm the namespace from the object's metadata. The key alone can mislead: with an --etcd-prefix such as
    // /registry/tenant, another part of the key would be taken for the namespace.
    if (object === undefined ? !this.#isDeclared(resource) : textAt(object, 'metadata', 'namespace') !== namespace)
      return;
    this.leftovers.getOrInsert(namespace, []).push({
      resource,
      name,
      uid: textAt(object, 'metadata', 'uid'),
      finalizers: textsAt(object, 'metadata', 'finalizers'),
      deleteAtMs: Date.parse(textAt(object, 'metadata', 'deletionTimestamp')),
    });
  }

  #isDeclared(resource: string): boolean {
    return builtInGroupOf(resource) !== undefined || this.#customResources.has(resource);
  }

  /** Returns undefined if no value belongs to the API server. */
  finish(): this | undefined {
    if (this.objects === 0) return undefined;
    // Other programs keep keys under /registry/ too, so an unrecognised value is suspect only under a resource of the
    // API server.
    const hasNamespaces = this.#storedResources.has('namespaces');
    this.suspects = this.suspects.filter(
      ({ resource, readability }) =>
        readability.state !== 'foreign' ||
        this.#storedResources.has(resource) ||
        (hasNamespaces && this.#isDeclared(resource)),
    );
    this.objects += this.suspects.filter(({ readability }) => readability.state === 'foreign').length;
    // If this etcd stores no Namespace objects at all, do not report objects whose namespace is missing. Such an etcd
    // holds only some resources (--etcd-servers-overrides), or serves an extension API server.
    if (!hasNamespaces) this.leftovers.clear();
    return this;
  }
}
