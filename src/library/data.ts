import type { CallOptions, ListOptions } from './options.ts';

/**
 * A key as text or as arbitrary bytes. Results return keys as strings. Such a string can be passed back to the client,
 * or to `keyBytes`, without losing bytes.
 */
export type Key = string | Uint8Array;

/** One key, or all keys that begin with a prefix; the prefix `''` is all keys. */
export type Keys = string | { readonly prefix: string };

/** Exactly one of the properties of `Choices`. */
type OneOf<Choices> = {
  [Name in keyof Choices]: Readonly<Pick<Choices, Name> & { [Other in Exclude<keyof Choices, Name>]?: never }>;
}[keyof Choices];

/** One key, a prefix, or the keys from `from` up to but not including `to` (default: the end). */
export type KeyRange =
  | Key
  | { readonly prefix: Key; readonly from?: never; readonly to?: never }
  | { readonly from: Key; readonly to?: Key; readonly prefix?: never };

/** A lease, a lease ID, `0n` for no lease, or `keep` to keep the key's current lease (the key must then exist). */
export type LeaseChoice = { readonly id: bigint } | bigint | 'keep';

/**
 * When a key expires: when `lease` ends, or after `ttlSeconds`. By default it never expires, even if it had a lease.
 */
export type Expiry =
  | { readonly lease?: LeaseChoice | undefined; readonly ttlSeconds?: undefined }
  | { readonly ttlSeconds: number | undefined; readonly lease?: undefined };

/**
 * Like `Expiry`, but the type allows `lease` and `ttlSeconds` together, and only a run-time check rejects that
 * combination. A program can therefore add `lease` to any operation without a type error.
 */
export interface LeaseOrTtl {
  /** The key is deleted when this lease ends. */
  readonly lease?: LeaseChoice | undefined;
  /** The key is deleted after this time. */
  readonly ttlSeconds?: number | undefined;
}

/** A key with its value and the revisions at which it was created and last modified. */
export interface Entry<Value = string> {
  /** The key, without the prefix of a `namespace`. */
  readonly key: string;
  /** The value, decoded by the client's codec. */
  readonly value: Value;
  /** The revision at which the key was created. */
  readonly createRevision: bigint;
  /** The revision at which the key was last written. */
  readonly modRevision: bigint;
  /** The number of changes since the key was created. */
  readonly version: bigint;
  /** The lease that the key belongs to; 0 for none. */
  readonly lease: bigint;
}

/**
 * A condition on a key, or on every key of a range. `is` is the operator, with the stored value on its left and the
 * given value on its right. The default is `==`. For a missing key, the revisions, version and lease are 0, and every
 * comparison of the value fails.
 */
export type Condition<Value> = { readonly key: KeyRange } & OneOf<{
  exists: boolean;
  value: Value;
  modRevision: bigint;
  createRevision: bigint;
  version: bigint;
  lease: { readonly id: bigint } | bigint;
}> &
  ({ readonly is?: undefined } | { readonly is: '==' | '!=' | '<' | '>'; readonly exists?: never });

/**
 * Rejects an operation that mixes two kinds, such as `put` and `get`. The `Operation` type itself allows such a mix, so
 * that programs can narrow it with `in`.
 */
type SingleOperation<Value> = Exclusive<Operation<Value>, 'put' | 'touch' | 'delete' | 'get' | 'transaction'>;

/** For each member of `Union`, forbids the properties in `Names` that the member does not declare. */
type Exclusive<Union, Names extends string> = Union extends unknown
  ? Union & { readonly [Other in Exclude<Names, keyof Union>]?: never }
  : never;

/**
 * A request inside a transaction. `touch` gives an existing key a new revision with the same value, and by default the
 * same lease.
 */
export type Operation<Value> =
  | ({ readonly put: Key; readonly value: Value; readonly previous?: boolean | undefined } & LeaseOrTtl)
  | ({ readonly touch: Key } & LeaseOrTtl)
  | { readonly delete: KeyRange; readonly previous?: boolean | undefined }
  | ({ readonly get: KeyRange } & Omit<ListOptions, keyof CallOptions>)
  | { readonly transaction: Transaction<Value> };

/**
 * Runs the operations in `do` if every condition holds, and otherwise those in `else`. All writes happen atomically, in
 * one revision.
 */
export interface Transaction<Value> {
  /** The conditions. Without any, `do` runs. */
  readonly if?: readonly Condition<Value>[] | undefined;
  /** The operations that run if every condition holds. */
  readonly do?: readonly SingleOperation<Value>[] | undefined;
  /** The operations that run if a condition fails. */
  readonly else?: readonly SingleOperation<Value>[] | undefined;
}

/** Says which branch of a transaction has run, and what its operations have found. */
export interface TransactionResult<Value> {
  /** Whether every condition held. */
  readonly succeeded: boolean;
  /** The revision of the store after the transaction. */
  readonly revision: bigint;
  /** One result for each operation that ran. */
  readonly results: readonly {
    /** The entries that a `get` found, or that a `put` or `delete` with `previous` replaced. */
    readonly entries: readonly Entry<Value>[];
    /** The number of keys that a `delete` has removed. */
    readonly deleted: bigint;
    /** The result of a nested transaction. */
    readonly transaction?: TransactionResult<Value>;
  }[];
}

/** The view of the keys inside `atomically`. Reads see a single revision, plus the draft's own writes. */
export interface Draft<Value> {
  /** Resolves with the value of a key, or with undefined if there is no such key. */
  get(key: Key): Promise<Value | undefined>;
  /** The key keeps its lease unless `lease` or `ttlSeconds` is given. */
  put(key: Key, value: Value, options?: LeaseOrTtl): void;
  /** Deletes the keys when the draft is committed. */
  delete(keys: KeyRange): void;
}

/** A write or a deletion of one key, as a watch or a live map reports it. */
export type Change<Value = string> =
  | {
      readonly type: 'put';
      readonly key: string;
      readonly revision: bigint;
      readonly entry: Entry<Value>;
      readonly previous?: Entry<Value>;
    }
  | { readonly type: 'delete'; readonly key: string; readonly revision: bigint; readonly previous?: Entry<Value> };

/** All changes up to this revision have been delivered. */
export interface Progress {
  /** Tells this event from a `Change`. */
  readonly type: 'progress';
  /** A new watch can continue from the next revision. */
  readonly revision: bigint;
}

/** The entries of a range, and the revision of the store at which they were read. */
export interface Reading<Value = string> {
  /** A watch can continue from the next revision. */
  readonly revision: bigint;
  /** The entries, in the order that the options ask for. */
  readonly entries: readonly Entry<Value>[];
}

/** The options of `put`: the limits of the call, and when the key expires. */
export type PutOptions = CallOptions & Expiry;
