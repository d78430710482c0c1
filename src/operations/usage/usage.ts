/** How much space keys take: the answer of `du`, `top` and `snapshot du --by`. */
export interface Usage {
  /** What a row stands for; also the title of its column. */
  readonly of: 'prefix' | 'namespace' | 'kind' | 'key';
  /** The largest first. */
  readonly rows: readonly UsageRow[];
  /** All keys of the range, also those that are in no row. */
  readonly total?: UsageRow;
}

/** A measure that is undefined was not taken. */
export interface UsageRow {
  /** Undefined for the keys that are in no namespace, or of no kind. */
  readonly name: Uint8Array | undefined;
  /** The size of keys and values in bytes. */
  readonly bytes?: number | undefined;
  readonly keys?: number | undefined;
  /** The size of superseded and deleted revisions that are not compacted yet. */
  readonly historyBytes?: number | undefined;
  /** The number of changes since the key was created. */
  readonly version?: bigint | undefined;
}
