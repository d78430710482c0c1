/**
 * The JSON of the commands that list, measure, compare and copy keys.
 * docs/reference/json.md is generated from these types and comments.
 */

export interface LsJson {
  /** A whole key, or a prefix that ends with the delimiter. */
  readonly name: Uint8Array;
  /** Whether longer keys begin with the name. */
  readonly prefix: boolean;
  /** The number of keys that the entry stands for. */
  readonly keys?: number;
  /** The size of the entry's keys and values. Only for a snapshot. */
  readonly size?: number;
  /** The revision of the entry's latest change. Only for a snapshot. */
  readonly modRevision?: bigint;
}

export interface GrepJson {
  /** A selected key. */
  readonly key?: string;
  /** Replaces a non-UTF-8 `key`. */
  readonly key64?: Uint8Array;
  /** The matching lines. The list is empty for a binary value, and with `-l`, `-L` or `--raw`. */
  readonly matches: readonly GrepMatch[];
}

export interface GrepMatch {
  /** The path of the field. Only in a Kubernetes object. */
  readonly field?: string;
  /** The matching line. A long line is cut around its match. Absent for a Secret. */
  readonly text?: string;
}

export interface GrepCountJson {
  /** The number of selected keys. */
  readonly count: number;
}

export interface GroupNames {
  /** The prefix that the keys share. */
  readonly prefix?: string | null;
  /** The Kubernetes namespace, or `null` for the keys outside all namespaces. */
  readonly namespace?: string | null;
  /** The Kubernetes kind, or `null` for the keys without a kind. */
  readonly kind?: string | null;
  /** The key. */
  readonly key?: string | null;
  /** Replaces a non-UTF-8 `prefix`. */
  readonly prefix64?: Uint8Array;
  /** Replaces a non-UTF-8 `namespace`. */
  readonly namespace64?: Uint8Array;
  /** Replaces a non-UTF-8 `kind`. */
  readonly kind64?: Uint8Array;
  /** Replaces a non-UTF-8 `key`. */
  readonly key64?: Uint8Array;
}

export interface UsageJson extends GroupNames {
  /** The number of keys, in `du`. */
  readonly keys?: number;
  /** The size of the keys and their values. */
  readonly bytes?: number;
  /** With `du --history`, the size of the old and deleted versions that are not compacted yet. */
  readonly history_bytes?: number;
  /** With `top --by=versions`, the number of writes since the key was created. */
  readonly version?: bigint;
}

export interface WritesJson extends GroupNames {
  /** The field manager, or `null` if it is unknown. */
  readonly manager?: string | null;
  /** Replaces a non-UTF-8 `manager`. */
  readonly manager64?: Uint8Array;
  /** The sum of `puts` and `deletes`. */
  readonly writes: number;
  /** The number of puts. */
  readonly puts: number;
  /** The number of deleted keys. */
  readonly deletes: number;
  /** The size of the written keys and values. */
  readonly bytes: number;
  /** The puts that changed nothing, or only `managedFields`. */
  readonly unchanged: number;
}

export interface DiffJson {
  /** How the second side differs from the first side. */
  readonly change: 'added' | 'removed' | 'changed';
  /** The key that differs. */
  readonly key: Uint8Array;
  /** The key-value pair of the first side, as in `get`. Absent for an added key. */
  readonly before?: object;
  /** The key-value pair of the second side. Absent for a removed key. */
  readonly after?: object;
}

export interface WrittenCounts {
  /** The number of keys that did not exist. */
  readonly added: number;
  /** The number of keys that were overwritten. */
  readonly replaced: number;
  /** The number of keys that needed no change. */
  readonly equal: number;
  /** The number of existing keys that were left as they are. */
  readonly skipped: number;
}

export interface ImportJson extends WrittenCounts {
  /**
   * The number of [keys with a lease](../guides/import.md#keys-with-a-lease) that were not imported. Absent if there
   * are none.
   */
  readonly left_out?: number;
  /** The number of deleted keys. Present with `--prune`. */
  readonly deleted?: number;
  /** Present for a dry run. */
  readonly dry_run?: true;
  /** The keys that would change. Present for a dry run. */
  readonly changes?: readonly RollbackChange[];
}

export interface CopyJson extends WrittenCounts {
  /** The number of keys that were left out because they belong to locks. */
  readonly left_out: number;
  /** The new key. Present if a single key goes into a folder. */
  readonly target?: Uint8Array;
  /** The revision of each transaction. Absent for a dry run. */
  readonly revisions?: readonly bigint[];
  /** Present for a dry run. */
  readonly dry_run?: true;
}

export interface EditJson {
  /** Whether you changed the value. */
  readonly changed: boolean;
  /** The revision of the write. Absent if nothing was written. */
  readonly revision?: bigint;
  /** Present if a dry run left a change unwritten. */
  readonly dry_run?: true;
}

export interface RollbackJson {
  /** The changes that were written, or that a dry run would write. */
  readonly changes: readonly RollbackChange[];
  /** The keys that were not rolled back. */
  readonly skipped: readonly SkippedKey[];
  /** The keys that were restored without their expired lease. */
  readonly permanent: readonly Uint8Array[];
  /** The changed keys that have a live lease before or after the rollback. */
  readonly leased: readonly Uint8Array[];
  /** The number of transactions. It is 0 if nothing was written. */
  readonly transactions: number;
  /** The cluster's revision after the rollback. */
  readonly revision: bigint;
  /** The command that reverts the rollback. It is empty if nothing was written. */
  readonly undo: string;
}

export interface RollbackChange {
  /** What happens to the key. */
  readonly change: 'added' | 'removed' | 'changed';
  /** The key. */
  readonly key: Uint8Array;
}

export interface SkippedKey {
  /** The key. */
  readonly key: Uint8Array;
  /** Why the key was skipped. `modified` is a later change, and `conflict` is a change during the rollback. */
  readonly reason: 'modified' | 'conflict' | 'lock' | 'lease-expired';
}
