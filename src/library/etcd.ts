import type { Etcd } from './api.ts';
import { atomically } from './atomically.ts';
import { CALL, check, checkFields, FUNCTION } from './check.ts';
import { type Codec, text } from './codec.ts';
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
import { lead, observe, readLeader } from './elections.ts';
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
import { iterate } from './iterate.ts';
import { grantLease } from './lease.ts';
import { openLiveMap } from './live-map.ts';
import { takeTurn, tryLock, withLock } from './locks.ts';
import type {
  CallOptions,
  ConnectionState,
  LeadOptions,
  ListOptions,
  ReadOptions,
  TurnOptions,
  WatchOptions,
} from './options.ts';
import { LIST, rangeRequest, READ, read, readAll, readSnapshot } from './reads.ts';
import { register } from './registration.ts';
import type { Rpc } from './rpc-api.ts';
import { makeRpc } from './rpc.ts';
import type { Scope } from './scope.ts';
import { transact } from './transaction.ts';
import { watch } from './watch.ts';
import { deleteKeys, type Previous, put } from './writes.ts';

/** Implements the public API on top of the client that etcdctl itself uses. */
export class EtcdClient<Value> implements Etcd<Value> {
  readonly #scope: Scope<Value>;
  #rpc: Rpc | undefined;

  constructor(scope: Scope<Value>) {
    this.#scope = scope;
  }

  withValues<Other>(codec: Codec<Other>): Etcd<Other> {
    return new EtcdClient(this.#scope.withValues(codec));
  }

  namespace(prefix: Key): Etcd<Value> {
    return new EtcdClient(this.#scope.namespace(prefix));
  }

  async get(key: Key, options: ReadOptions = {}): Promise<Entry<Value> | undefined> {
    checkFields('options', options, READ);
    const scope = this.#scope;
    const { kvs } = await read(scope.connection, rangeRequest({ key: scope.key(key) }, options), options);
    return kvs[0] && scope.entry(kvs[0]);
  }

  list(keys: KeyRange, options: ListOptions = {}): AsyncIterableIterator<Entry<Value>> {
    const scope = this.#scope;
    const pages = (checked: ListOptions) =>
      readAll(scope.connection, rangeRequest(scope.range(keys), checked), checked);
    return iterate(options, LIST, pages, (kv) => scope.entry(kv));
  }

  async read(keys: KeyRange, options: ListOptions = {}): Promise<Reading<Value>> {
    const scope = this.#scope;
    let revision = 0n;
    const pages = (checked: ListOptions) =>
      readAll(scope.connection, rangeRequest(scope.range(keys), checked), checked, (found) => (revision = found));
    const entries: Entry<Value>[] = [];
    for await (const entry of iterate(options, LIST, pages, (kv) => scope.entry(kv))) entries.push(entry);
    return { revision, entries };
  }

  keys(keys: KeyRange, options: ListOptions = {}): AsyncIterableIterator<string> {
    const scope = this.#scope;
    const pages = (checked: ListOptions) =>
      readAll(scope.connection, { ...rangeRequest(scope.range(keys), checked), keys_only: true }, checked);
    return iterate(options, LIST, pages, (kv) => scope.name(kv.key));
  }

  async count(keys: KeyRange, options: ReadOptions = {}): Promise<bigint> {
    checkFields('options', options, READ);
    const request = { ...rangeRequest(this.#scope.range(keys), options), count_only: true };
    return (await read(this.#scope.connection, request, options)).count;
  }

  put(key: Key, value: Value, options: PutOptions & { readonly previous: true }): Promise<Entry<Value> | undefined>;
  put(key: Key, value: Value, options?: PutOptions): Promise<bigint>;
  put(key: Key, value: Value, options: PutOptions & Previous = {}): Promise<unknown> {
    return put(this.#scope, key, value, options);
  }

  delete(keys: KeyRange, options: CallOptions & { readonly previous: true }): Promise<Entry<Value>[]>;
  delete(keys: KeyRange, options?: CallOptions): Promise<bigint>;
  delete(keys: KeyRange, options: CallOptions & Previous = {}): Promise<unknown> {
    return deleteKeys(this.#scope, keys, options);
  }

  transaction(transaction: Transaction<Value>, options: CallOptions = {}): Promise<TransactionResult<Value>> {
    return transact(this.#scope, transaction, options);
  }

  async update(
    key: Key,
    change: (current: Value | undefined) => Value | Promise<Value>,
    options?: CallOptions,
  ): Promise<Value> {
    check('change', change, FUNCTION);
    return this.atomically(async (draft) => {
      const value = await change(await draft.get(key));
      draft.put(key, value);
      return value;
    }, options);
  }

  atomically<T>(work: (draft: Draft<Value>) => T | Promise<T>, options: CallOptions = {}): Promise<T> {
    return atomically(this.#scope, work, options);
  }

  watch(keys: KeyRange, options?: WatchOptions): Promise<AsyncIterableIterator<Change<Value>>>;
  watch(
    keys: KeyRange,
    options: WatchOptions & { readonly progress: boolean | undefined },
  ): Promise<AsyncIterableIterator<Change<Value> | Progress>>;
  watch(keys: KeyRange, options: WatchOptions = {}): Promise<AsyncIterableIterator<Change<Value> | Progress>> {
    return watch(this.#scope, keys, options);
  }

  liveMap(keys: KeyRange, options: LiveMapOptions<Value> = {}): Promise<OpenedLiveMap<Value>> {
    return openLiveMap(this.#scope, keys, options);
  }

  lease(ttlSeconds: number, options: CallOptions = {}): Promise<GrantedLease> {
    return grantLease(this.#scope.connection, ttlSeconds, options);
  }

  register(key: Key, value: Value, options: RegistrationOptions = {}): Promise<Registration> {
    return register(this.#scope, key, value, options);
  }

  withLock<T>(name: string, work: (held: Held) => Promise<T>, options: TurnOptions = {}): Promise<T> {
    return withLock(this.#scope, name, work, options);
  }

  async lock(name: string, options: TurnOptions = {}): Promise<Lock> {
    return (await takeTurn(this.#scope, name, options)).lock;
  }

  tryLock(name: string, options: TurnOptions = {}): Promise<Lock | undefined> {
    return tryLock(this.#scope, name, options);
  }

  lead<T>(name: string, work: (held: Leadership) => Promise<T>, options: LeadOptions = {}): Promise<T> {
    return lead(this.#scope.withValues(text), name, work, options);
  }

  leader(name: string, options: CallOptions = {}): Promise<Entry | undefined> {
    return readLeader(this.#scope.withValues(text), name, options);
  }

  observe(name: string, options: CallOptions = {}): AsyncIterableIterator<Entry | undefined> {
    return observe(this.#scope.withValues(text), name, options);
  }

  get connection(): ConnectionState {
    return this.#scope.connection.state;
  }

  get rpc(): Rpc {
    return (this.#rpc ??= makeRpc(this.#scope.connection));
  }

  snapshot(options: CallOptions = {}): AsyncIterableIterator<Uint8Array> {
    return iterate(
      options,
      CALL,
      (checked) => readSnapshot(this.#scope.connection, checked),
      (chunk) => chunk,
    );
  }

  close(): Promise<void> {
    return this.#scope.connection.closeAfterReleases();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
