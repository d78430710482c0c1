import { type KeyRange, prefixRange } from '../../base/index.ts';
import {
  decoderFor,
  definitionsPath,
  type EncryptionConfig,
  nameOf,
  namesDefinition,
  namesResource,
  parseRegistryKey,
  type RegistryKey,
  registryRoots,
  rootOf,
} from '../../ecosystem/kubernetes/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import type { KeySource } from '../source/index.ts';

export interface Selection {
  /** The keys to search. Undefined means all keys of the API server. */
  readonly range: KeyRange | undefined;
  /** Selects the objects in this namespace, and the Namespace object itself. */
  readonly namespace: string | undefined;
  /** The name of the objects; undefined for any. */
  readonly name?: string | undefined;
  /** Names that kubectl accepts. Empty: all kinds. */
  readonly kinds: readonly string[];
}

interface Options {
  readonly keysOnly: boolean;
  readonly encryption: EncryptionConfig | undefined;
}

export const under = (prefix: string): KeyRange => prefixRange(Buffer.from(prefix));

/** Returns the selected key-value pairs in key order, and the requested kinds that have no object in any namespace. */
export async function selectObjects(
  store: KeySource,
  selection: Selection,
  { keysOnly, encryption }: Options,
): Promise<{ kvs: KeyValue[]; unknownKinds: string[] }> {
  const { kvs, resources, root } = await scan(store, selection, keysOnly);
  const unknownKinds: string[] = [];
  const kinds: string[] = [];
  let isComplete = true;
  for (const kind of selection.kinds) {
    let named = resources.filter((resource) => namesResource(kind, resource));
    if (named.length === 0 && root !== undefined) {
      named = await declaredAs(kind, await store.filter(under(root + definitionsPath), () => true, false), encryption);
      isComplete &&= named.length === 0;
    }
    if (named.length === 0) unknownKinds.push(kind);
    kinds.push(...named);
  }
  return { kvs: isComplete ? kvs : (await scan(store, { ...selection, kinds }, keysOnly)).kvs, unknownKinds };
}

/** Looks a kind up in the CustomResourceDefinitions, the only source for custom short names and irregular plurals. */
export async function declaredAs(
  kind: string,
  definitions: readonly KeyValue[],
  encryption: EncryptionConfig | undefined,
): Promise<string[]> {
  const decode = await decoderFor(definitions, encryption);
  return definitions
    .map(decode)
    .flatMap(({ type, value }) => (type === 'kubernetes' && namesDefinition(kind, value) ? [nameOf(value)] : []));
}

export function hasPlace({ namespace, name }: Selection, object: RegistryKey): boolean {
  const itsNamespace = object.kind === 'namespaces' ? object.name : object.namespace;
  return (name === undefined || name === object.name) && (namespace === undefined || namespace === itsNamespace);
}

const hasKind = ({ kinds }: Selection, { kind: resource }: RegistryKey): boolean =>
  kinds.length === 0 || kinds.some((kind) => namesResource(kind, resource));

/** Tests a key by its text alone, so it does not know the short names of custom resources. */
export const isSelectedBy =
  (selection: Selection) =>
  (key: string): boolean => {
    const object = parseRegistryKey(key);
    return object !== undefined && hasPlace(selection, object) && hasKind(selection, object);
  };

async function scan(
  store: KeySource,
  selection: Selection,
  keysOnly: boolean,
): Promise<{ kvs: KeyValue[]; resources: string[]; root: string | undefined }> {
  const isSelected = new Map<string, boolean>();
  let root: string | undefined;
  const matches = (key: string): boolean => {
    const object = parseRegistryKey(key);
    if (object === undefined) return false;
    root ??= rootOf(key);
    const isOfKind = isSelected.getOrInsertComputed(object.kind, () => hasKind(selection, object));
    return isOfKind && hasPlace(selection, object);
  };
  const parts: KeyValue[][] = [];
  for (const each of selection.range === undefined ? registryRoots.map(under) : [selection.range]) {
    parts.push(await store.filter(each, matches, keysOnly));
    // If there are objects under the default prefix, this is not OpenShift. Skip OpenShift's prefixes, because the user
    // may not be allowed to read them.
    if (root === registryRoots[0]) break;
  }
  return { kvs: parts.flat(), resources: [...isSelected.keys()], root };
}
