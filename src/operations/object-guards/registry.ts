import type { JsonObject, JsonValue } from '../../base/text/parse-json.ts';
import { latin1, prefixRange } from '../../base/index.ts';
import type { List } from '../../base/collections/list.ts';
import { decoderFor, type EncryptionConfig, textAt } from '../../ecosystem/kubernetes/index.ts';
import type { Store } from '../history/index.ts';
import { type Change } from './change.ts';

/** Undefined if the key does not exist or is not an object of Kubernetes. */
export type StoredObject = JsonObject | 'unreadable' | undefined;

/** Kubernetes' objects before and after some changes. Keys are relative to the API server's prefix. */
export class Registry {
  readonly #store: Store;
  readonly #root: string;
  readonly #changes: List<Change>;
  /** The index of each key's change. */
  readonly #indexes = new Map<string, number>();
  readonly #encryption: EncryptionConfig | undefined;
  readonly #listed = new Map<string, Uint8Array>();

  constructor(store: Store, root: string, changes: List<Change>, encryption: EncryptionConfig | undefined) {
    this.#store = store;
    this.#root = root;
    this.#changes = changes;
    let index = 0;
    for (const { key } of changes) this.#indexes.set(latin1(key), index++);
    this.#encryption = encryption;
  }

  /** Returns the keys with a prefix that exist before or after the changes. */
  async list(prefix: string): Promise<string[]> {
    const start = this.#bytes(prefix);
    for await (const page of this.#store.pagesAt(prefixRange(start), this.#store.revision)) {
      for (const { key, value } of page) this.#listed.set(latin1(key), value);
    }
    const names = [...this.#listed.keys(), ...this.#indexes.keys()].filter((name) =>
      name.startsWith(this.#root + prefix),
    );
    return [...new Set(names)].map((name) => name.slice(this.#root.length));
  }

  changesUnder(prefix: string): (readonly [key: string, change: Change])[] {
    const keys = [...this.#indexes.keys()].filter((name) => name.startsWith(this.#root + prefix));
    return keys.flatMap((name) => {
      const key = name.slice(this.#root.length);
      const change = this.change(key);
      return change === undefined ? [] : [[key, change] as const];
    });
  }

  change(key: string): Change | undefined {
    return this.#changes.at(this.#indexes.get(this.#root + key) ?? -1);
  }

  async before(key: string): Promise<StoredObject> {
    const { range, revision } = this.#store;
    const value =
      this.#listed.get(this.#root + key) ?? (await range({ key: this.#bytes(key), revision })).kvs.at(0)?.value;
    return this.#decode(key, value);
  }

  after(key: string): Promise<StoredObject> {
    const change = this.change(key);
    return change ? this.#decode(key, change.value) : this.before(key);
  }

  #bytes(key: string): Uint8Array {
    return Buffer.from(this.#root + key, 'latin1');
  }

  #decode(key: string, value: Uint8Array | undefined): Promise<StoredObject> {
    return decodeObject(this.#bytes(key), value, this.#encryption);
  }
}

export async function decodeObject(
  key: Uint8Array,
  value: Uint8Array | undefined,
  encryption: EncryptionConfig | undefined,
): Promise<StoredObject> {
  if (value === undefined) return undefined;
  const entry = { key, value };
  const decoded = (await decoderFor([entry], encryption))(entry);
  if (decoded.type === 'kubernetes') return decoded.value;
  return decoded.type === 'encrypted' || decoded.type === 'damaged' ? 'unreadable' : undefined;
}

/**
 * Returns the keys at which the owner of a Kubernetes object may be stored. There are several, because an owner
 * reference gives neither the plural of the kind nor whether the kind is namespaced.
 */
export function ownerKeys(owner: JsonValue, namespace: string): string[] {
  const plural = `${textAt(owner, 'kind')
    .toLowerCase()
    .replace(/(?<![aeiou])y$/, 'ie')
    .replace(/(s|x|ch|sh)$/, '$1e')}s`;
  const [group] = textAt(owner, 'apiVersion').split('/');
  const name = textAt(owner, 'name');
  return [plural, `${group}/${plural}`].flatMap((resource) => [
    `${resource}/${namespace}/${name}`,
    `${resource}/${name}`,
  ]);
}
