/** Applies a selection to keys that stream past, such as the events of a history, whose objects may be long deleted. */
import type { KeyRange } from '../../base/index.ts';
import { failedWith } from '../../client/index.ts';
import {
  builtInResources,
  definitionsPath,
  type EncryptionConfig,
  namesResource,
  parseRegistryKey,
  registryRoots,
  rootOf,
} from '../../ecosystem/kubernetes/index.ts';
import { keyOf, type KeySource } from '../source/index.ts';
import { declaredAs, hasPlace, type Selection, under } from './select.ts';

export interface KeyFilter {
  /** Holds all selected keys. */
  readonly range: KeyRange;
  readonly matches: (key: Uint8Array) => boolean;
  /** Returns the requested kinds that no key passed to `matches` has had, in any namespace. */
  readonly unknownKinds: () => string[];
}

/**
 * Finds the prefix of the API server's keys, and the resources that the kinds of a selection stand for.
 * @param encryption decrypts CustomResourceDefinitions, which declare the short names of custom resources
 */
export async function keyFilterOf(
  store: KeySource,
  selection: Selection,
  encryption?: EncryptionConfig,
): Promise<KeyFilter> {
  const range = selection.range ?? (await rangeOfObjects(store));
  const declared = await customResourcesOf(store, selection.kinds, range, encryption);
  const unknown = new Set(selection.kinds);
  const isSelected = new Map<string, boolean>();
  const hasKind = (resource: string): boolean => {
    const known = isSelected.get(resource);
    if (known !== undefined) return known;
    const names = selection.kinds.filter(
      (kind) => namesResource(kind, resource) || declared.get(kind)?.includes(resource),
    );
    for (const name of names) unknown.delete(name);
    const isOfKind = names.length > 0 || selection.kinds.length === 0;
    isSelected.set(resource, isOfKind);
    return isOfKind;
  };
  return {
    range,
    matches(key) {
      const object = parseRegistryKey(keyOf({ key }));
      return object !== undefined && hasKind(object.kind) && hasPlace(selection, object);
    },
    unknownKinds: () => [...unknown],
  };
}

/** OpenShift's prefixes are tried only if the default prefix has no keys, because the user may not read them. */
async function rangeOfObjects(store: KeySource): Promise<KeyRange> {
  const [usual = '', ...others] = registryRoots;
  if (await hasKeys(store, usual)) return under(usual);
  const used: KeyRange[] = [];
  for (const root of others.toSorted()) if (await hasKeys(store, root)) used.push(under(root));
  const [first = under(usual)] = used;
  return { key: first.key, range_end: (used.at(-1) ?? first).range_end };
}

async function hasKeys(store: KeySource, prefix: string): Promise<boolean> {
  for await (const [first] of store.scan(under(prefix), true)) if (first !== undefined) return true;
  return false;
}

const notAmong = (kinds: readonly string[], resources: readonly string[]): string[] =>
  kinds.filter((kind) => !resources.some((resource) => namesResource(kind, resource)));

/** Returns the custom resources of the kinds that only a definition can explain: short names and irregular plurals. */
async function customResourcesOf(
  store: KeySource,
  kinds: readonly string[],
  range: KeyRange,
  encryption: EncryptionConfig | undefined,
): Promise<Map<string, string[]>> {
  const declared = new Map<string, string[]>();
  const custom = notAmong(kinds, builtInResources());
  if (custom.length === 0) return declared;
  try {
    const root = rootOf(keyOf(range)) ?? rootOf(keyOf(await rangeOfObjects(store)));
    const prefix = `${root}${definitionsPath}`;
    // Definitions are large, and their keys already tell the plurals.
    const keys = await store.filter(under(prefix), () => true, true);
    const plurals = keys.map((kv) => keyOf(kv).slice(prefix.length));
    const unexplained = notAmong(custom, plurals);
    const definitions = unexplained.length === 0 ? [] : await store.filter(under(prefix), () => true, false);
    for (const kind of unexplained) declared.set(kind, await declaredAs(kind, definitions, encryption));
  } catch (error) {
    // A user who may read only some prefixes can still select a kind by the name that its keys have.
    if (!failedWith(error, 'permission-denied')) throw error;
  }
  return declared;
}
