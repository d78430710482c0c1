/** The JSON of `--decode`. docs/reference/json.md is generated from these types and comments. */

export interface DecodedPairJson {
  /** The key as text. */
  readonly key?: string;
  /** Replaces a non-UTF-8 `key`. */
  readonly key64?: Uint8Array;
  /** The revision that created the key. */
  readonly create_revision: bigint;
  /** The revision of the key's latest change. */
  readonly mod_revision: bigint;
  /** The number of writes since the key was created. */
  readonly version: bigint;
  /** The ID of the key's lease, or `"0"`. */
  readonly lease: string;
  /** How to read `value`. */
  readonly value_type: 'kubernetes' | 'json' | 'text' | 'base64' | 'encrypted' | 'damaged';
  /** The decoded value. */
  readonly value: unknown;
  /** Why the value is damaged, or was not decoded or decrypted. */
  readonly reason?: string;
  /** The paths of a Kubernetes object's fields that could not be decoded, such as `spec.42`. */
  readonly unknown_fields?: readonly string[];
  /** The whole object in protobuf, if its kind is unknown. `value` then has only the metadata. */
  readonly undecoded?: Uint8Array;
}

export interface DecodedGetJson {
  /** The header of the response. */
  readonly header: DecodedHeader | null;
  /** The keys. */
  readonly kvs: readonly DecodedPairJson[];
  /** The number of keys in the range, regardless of `--limit`. */
  readonly count: bigint;
  /** Whether `--limit` has left out keys. */
  readonly more: boolean;
}

export interface DecodedHeader {
  /** The cluster's ID. */
  readonly cluster_id: string;
  /** The revision of the store. */
  readonly revision: bigint;
}

export interface DecodedWatchJson {
  /** The header of the response. */
  readonly header: DecodedHeader | null;
  /** The events. */
  readonly events: readonly DecodedEvent[];
  /** The compacted revision, if a compaction has ended the watch. Otherwise 0. */
  readonly compact_revision: bigint;
  /** Whether the server has ended the watch. */
  readonly canceled: boolean;
  /** Whether the response confirms a new watch. */
  readonly created: boolean;
}

export interface DecodedEvent extends DecodedPairJson {
  /** The kind of the event. */
  readonly type: 'PUT' | 'DELETE';
  /** The key before the event, if it was asked for. */
  readonly prev_kv?: DecodedPairJson;
  /** In `history`, the [field manager](../guides/undo.md#history) that changed a Kubernetes object. */
  readonly manager?: string;
}

export interface DecodedExportJson extends DecodedPairJson {
  /** The seconds that the key's lease has left. */
  readonly ttl?: bigint;
}

export interface DecodedDiffJson {
  /** How the second side differs from the first side. */
  readonly change: 'added' | 'removed' | 'changed';
  /** The key on the first side. Absent for an added key. */
  readonly before?: DecodedPairJson;
  /** The key on the second side. Absent for a removed key. */
  readonly after?: DecodedPairJson;
}
