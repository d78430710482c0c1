import type { Codec } from './codec.ts';
import type {
  Change,
  Draft,
  Entry,
  Key,
  KeyRange,
  Progress,
  PutOptions,
  Reading,
  Transaction,
  TransactionResult,
} from './data.ts';
import type {
  GrantedLease,
  Held,
  Leadership,
  OpenedLiveMap,
  LiveMapOptions,
  Lock,
  Registration,
  RegistrationOptions,
} from './handles.ts';
import type {
  CallOptions,
  ConnectionState,
  LeadOptions,
  ListOptions,
  ReadOptions,
  TurnOptions,
  WatchOptions,
} from './options.ts';
import type { Rpc } from './rpc-api.ts';

/**
 * A client of one cluster. Failed requests reject with EtcdError. Reads and other idempotent requests are retried on
 * other endpoints until they time out. A write is retried only if no server has received it.
 */
export interface Etcd<Value = string> extends AsyncDisposable {
  /**
   * Returns a client that uses another codec for values and shares this client's connections.
   * @example
   * const limits = etcd.withValues(json<{ max: number }>());
   * await limits.put('limits', { max: 10 });
   */
  withValues<Other>(codec: Codec<Other>): Etcd<Other>;
  /**
   * Returns a client that adds a prefix to all keys, lock names and election names, and removes it from results. It
   * shares this client's connections.
   * @example
   * await etcd.namespace('app/').put('color', 'green'); // writes app/color
   */
  namespace(prefix: Key): Etcd<Value>;

  /**
   * Reads one key. Resolves with undefined if there is no such key.
   * @example
   * const color = (await etcd.get('app/color'))?.value;
   */
  get(key: Key, options?: ReadOptions): Promise<Entry<Value> | undefined>;
  /**
   * Yields the entries of a range, all from the same revision. A range of any size is read in pages, unless you change
   * the sort order or filter by revision. `timeoutMs` applies to each page.
   * @example
   * for await (const { key, value } of etcd.list({ prefix: 'app/' })) console.log(key, value);
   */
  list(keys: KeyRange, options?: ListOptions): AsyncIterableIterator<Entry<Value>>;
  /** Like `list`, but returns all entries at once, with their revision. A watch can continue from the next revision. */
  read(keys: KeyRange, options?: ListOptions): Promise<Reading<Value>>;
  /** Like `list`, without transferring the values. */
  keys(keys: KeyRange, options?: ListOptions): AsyncIterableIterator<string>;
  /** The number of keys in a range. */
  count(keys: KeyRange, options?: ReadOptions): Promise<bigint>;

  // The overload without `previous` is declared twice, first and last. TypeScript picks the first overload for options
  // of type `any`, and the last overload for `ReturnType` and mocks.
  /**
   * Writes one key. Resolves with the revision of the change.
   * @example
   * await etcd.put('app/color', 'green');
   * await etcd.put('app/session', 'x', { ttlSeconds: 60 });
   */
  put(key: Key, value: Value, options?: PutOptions & { readonly previous?: undefined }): Promise<bigint>;
  /** With `previous`, resolves with the entry that the write has replaced. */
  put(key: Key, value: Value, options: PutOptions & { readonly previous: true }): Promise<Entry<Value> | undefined>;
  /** Writes one key. Resolves with the revision of the change. @hidden */
  put(key: Key, value: Value, options?: PutOptions & { readonly previous?: false | undefined }): Promise<bigint>;
  /**
   * Deletes keys. Resolves with the number of deleted keys.
   * @example
   * const deleted = await etcd.delete({ prefix: 'app/' });
   */
  delete(keys: KeyRange, options?: CallOptions & { readonly previous?: undefined }): Promise<bigint>;
  /** With `previous`, resolves with the deleted entries. */
  delete(keys: KeyRange, options: CallOptions & { readonly previous: true }): Promise<Entry<Value>[]>;
  /** Deletes keys. Resolves with the number of deleted keys. @hidden */
  delete(keys: KeyRange, options?: CallOptions & { readonly previous?: false | undefined }): Promise<bigint>;
  /**
   * Runs the operations in `do` atomically if all conditions hold, and otherwise the operations in `else`.
   * @example
   * const { succeeded } = await etcd.transaction({
   *   if: [{ key: 'owner', exists: false }],
   *   do: [{ put: 'owner', value: 'me' }],
   * });
   */
  transaction(transaction: Transaction<Value>, options?: CallOptions): Promise<TransactionResult<Value>>;
  /**
   * Safely changes a value that other clients may change at the same time. `change` receives the current value and
   * returns the new value. It is called again if another client wrote the key in between. Resolves with the value that
   * was written. The key keeps its lease.
   * @example
   * await etcd.update('visits', (old) => String(Number(old ?? 0) + 1));
   */
  update(
    key: Key,
    change: (current: Value | undefined) => Value | Promise<Value>,
    options?: CallOptions,
  ): Promise<Value>;
  /**
   * Like `update`, for several keys. Commits the writes of `work` in one revision, unless another client has changed a
   * key that `work` read or put. In that case, `work` is called again. Here and in `update`, `timeoutMs` limits the
   * total time of all attempts.
   * @example
   * await etcd.atomically(async (draft) => {
   *   draft.put('archive/visits', (await draft.get('visits')) ?? '0');
   *   draft.delete('visits');
   * });
   */
  atomically<T>(work: (draft: Draft<Value>) => T | Promise<T>, options?: CallOptions): Promise<T>;

  /**
   * Watches keys. Resolves when a server has created the watch, so every later write is reported. Changes arrive in
   * order, and none is skipped or repeated when the connection or the leader is lost. The iteration ends when `signal`
   * fires. It throws an EtcdError with the reason `compacted` if an undelivered change has been compacted, or if the
   * cluster was restored from a snapshot. A value that the codec cannot decode also ends it, with the reason `options`.
   * @example
   * for await (const change of await etcd.watch({ prefix: 'config/' }, { signal })) {
   *   console.log(change.key, change.type === 'put' ? change.entry.value : 'was deleted');
   * }
   */
  watch(
    keys: KeyRange,
    options?: WatchOptions & { readonly initial?: false | undefined; readonly progress?: undefined },
  ): Promise<AsyncIterableIterator<Change<Value>>>;
  /**
   * With `progress: true`, the watch also yields `Progress` events. With `initial`, the first follows the existing
   * entries. Further events arrive when the store's revision advances without a change to the watched keys. Older
   * releases of etcd, such as 3.3, report that only every ten minutes.
   */
  watch(
    keys: KeyRange,
    options: WatchOptions & { readonly progress: boolean | undefined },
  ): Promise<AsyncIterableIterator<Change<Value> | Progress>>;
  /**
   * This overload matches options that contradict each other. Such a call rejects at run time, so its return type is
   * made unusable on purpose.
   * @hidden
   */
  watch(
    keys: KeyRange,
    options: WatchOptions & { initial: true } & ({ fromRevision: bigint } | { only: 'delete' }),
  ): unknown;
  /** With `initial: true`, the watch begins with a `put` for each existing key. */
  watch(keys: KeyRange, options?: WatchOptions): Promise<AsyncIterableIterator<Change<Value>>>;
  /**
   * Loads a range into a map that stays up to date, even through outages, compactions and restores. Resolves after the
   * first load.
   * @example
   * const settings = await etcd.liveMap({ prefix: 'config/' });
   * console.log(settings.get('config/color'));
   * await settings.close();
   */
  liveMap(keys: KeyRange, options?: LiveMapOptions<Value>): Promise<OpenedLiveMap<Value>>;

  /**
   * Grants a lease and keeps it alive.
   * @param ttlSeconds how long the lease lasts after this process stops renewing it
   * @example
   * const lease = await etcd.lease(30);
   * await etcd.put('jobs/7', 'running', { lease });
   * await lease.revoke();
   */
  lease(ttlSeconds: number, options?: CallOptions): Promise<GrantedLease>;
  /**
   * Writes a key that exists as long as this process runs. The key is attached to a lease, and is written again if the
   * lease is lost or the key is deleted. Resolves after the first write.
   * @example
   * const registration = await etcd.register('workers/7', '10.0.0.7:8080');
   * await registration.close();
   */
  register(key: Key, value: Value, options?: RegistrationOptions): Promise<Registration>;
  /**
   * Waits for a lock, runs `work`, and releases the lock. The lock is compatible with Go's `etcdctl lock` of the same
   * name. `held.signal` fires if the lock is lost. `work` must then stop, or it may overlap with the next holder.
   * The call resolves or rejects as `work` does. If `work` succeeds although the lock was lost while it ran, the call
   * rejects with the reason `refused`.
   * @example
   * await etcd.withLock('migration', ({ signal }) => migrate(signal));
   */
  withLock<T>(name: string, work: (held: Held) => Promise<T>, options?: TurnOptions): Promise<T>;
  /**
   * Waits for a lock, which the caller must release.
   * @example
   * const lock = await etcd.lock('migration', { timeoutMs: 10_000 });
   * await migrate(lock.signal).finally(() => lock.release());
   */
  lock(name: string, options?: TurnOptions): Promise<Lock>;
  /** Like `lock`, but resolves with undefined if someone else holds the lock or is in its queue. */
  tryLock(name: string, options?: TurnOptions): Promise<Lock | undefined>;
  /**
   * Campaigns in an election, and runs `work` whenever this process is elected. Resolves with the result of `work`. If
   * the leadership is lost while `work` runs, and `work` then rejects, the process campaigns again. It also does if `work` has
   * taken `signal` from its argument, and returns after that signal was aborted. Such work may run twice. Other work that has
   * returned is never repeated: `lead` rejects if the leadership was lost meanwhile, as `withLock` does.
   * @example
   * await etcd.lead('scheduler', ({ signal }) => schedule(signal), { value: 'host-7', onError: console.error });
   */
  lead<T>(name: string, work: (held: Leadership) => Promise<T>, options?: LeadOptions): Promise<T>;
  /** The entry of an election's leader; undefined if there is no candidate. */
  leader(name: string, options?: CallOptions): Promise<Entry | undefined>;
  /**
   * Yields the leader's entry (see `leader`), first the current one and then each change. Ends when `signal` fires.
   * @example
   * for await (const leader of etcd.observe('scheduler', { signal })) console.log(leader?.value);
   */
  observe(name: string, options?: CallOptions): AsyncIterableIterator<Entry | undefined>;

  /** The state of the connection at the moment. */
  readonly connection: ConnectionState;
  /** etcd's raw RPCs, with etcd's request and response messages. Namespaces and codecs do not apply. */
  readonly rpc: Rpc;
  /** Streams a snapshot of the database: the content of a file that `etcdutl snapshot restore` reads. */
  snapshot(options?: CallOptions): AsyncIterableIterator<Uint8Array>;

  /**
   * Cancels all calls and closes all connections. Leases are no longer renewed and expire after their TTL, but their
   * `lost` signals do not fire. If a lock, leadership, lease or registration is still being released in the background,
   * `close` first waits up to two seconds for the release. A client and the clients from its `namespace` and
   * `withValues` are closed together, whichever of them gets the call. Their watches end without an error.
   */
  close(): Promise<void>;
}
