import { Deadline, rangeContains, rawText, sharedSignal } from '../base/index.ts';
import { pause, within } from '../client/index.ts';
import {
  type Compare,
  Compare_CompareResult,
  Compare_CompareTarget,
  type Init,
  type KeyValue,
  type RangeResponse,
} from '../protocol/wire/index.ts';
import { CALL, check, checkFields, FUNCTION } from './check.ts';
import type { Draft, LeaseOrTtl, Key, KeyRange } from './data.ts';
import { EtcdError, invalid, toEtcdError } from './errors.ts';
import { ExpiringPuts } from './expiring.ts';
import type { WireRange } from './keys.ts';
import type { CallOptions } from './options.ts';
import { read } from './reads.ts';
import type { Scope } from './scope.ts';
import { sendTxn } from './transaction.ts';
import { checkExpiry, EXPIRY, leaseFields } from './writes.ts';

const FIRST_BACKOFF_MS = 5;
const MAX_BACKOFF_MS = 1000;
/** The maximum number of comparisons in a transaction, which is etcd's default for --max-txn-ops. */
const MAX_COMPARES = 128;
/**
 * The commit compares values, in addition to revisions, only as long as its request stays below this size. The size is
 * far below any server's request limit.
 */
const MAX_BYTES_WITH_VALUES = 64 * 1024;

/** See Etcd.atomically. */
export async function atomically<Value, T>(
  scope: Scope<Value>,
  work: (draft: Draft<Value>) => T | Promise<T>,
  options: CallOptions,
): Promise<T> {
  check('work', work, FUNCTION);
  checkFields('options', options, CALL);
  options.signal?.throwIfAborted();
  const deadline = Deadline.after(options.timeoutMs ?? Number.POSITIVE_INFINITY);
  const bounds = { deadline, ...sharedSignal(options.signal) };
  const limits = (): CallOptions => (deadline.isFinite ? { ...options, timeoutMs: deadline.remainingMs() } : options);
  let contendedKey = '';

  async function attempt(): Promise<{ readonly result: T } | undefined> {
    const draft = new Attempt(scope, limits);
    try {
      const result = await within(Promise.resolve(work(draft)), bounds);
      if (await draft.commit()) return { result };
    } catch (error) {
      if (!draft.isCompacted) throw error;
    }
    contendedKey = draft.firstKey;
    return undefined;
  }

  async function retry(): Promise<{ readonly result: T }> {
    for (let backoffMs = FIRST_BACKOFF_MS; ; backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS)) {
      const startMs = performance.now();
      const done = await attempt();
      if (done !== undefined) return done;
      // Wait about as long as an attempt takes. After a much shorter wait, the competing clients would conflict again.
      backoffMs = Math.min(Math.max(backoffMs, performance.now() - startMs), MAX_BACKOFF_MS);
      await pause(2 * Math.random() * backoffMs, bounds);
    }
  }

  try {
    return ((await attempt()) ?? (await scope.connection.retries.run(contendedKey, bounds, retry))).result;
  } catch (error) {
    throw toEtcdError(error, options.signal);
  }
}

/**
 * Returns the conditions that check that no key has changed since it was read. After a restore, the same revision can
 * hold a different value, so values are compared too, as long as they fit into the request.
 */
function unchanged(
  reads: readonly { readonly key: Uint8Array; readonly found: KeyValue | undefined }[],
  putBytes: number,
): Init<Compare>[] {
  const result = Compare_CompareResult.EQUAL;
  const compares: Init<Compare>[] = reads.map(({ key, found }) => ({
    key,
    result,
    target: Compare_CompareTarget.MOD,
    mod_revision: found?.mod_revision ?? 0n,
  }));
  let freeBytes = MAX_BYTES_WITH_VALUES - putBytes;
  for (const { key, found } of reads) {
    if (!found || found.value.length > freeBytes || compares.length >= MAX_COMPARES) continue;
    freeBytes -= key.length + found.value.length;
    compares.push({ key, result, target: Compare_CompareTarget.VALUE, value: found.value });
  }
  return compares;
}

/** The reads and pending writes of one call of the `work` callback. */
class Attempt<Value> implements Draft<Value> {
  /** True if a read failed because its revision was compacted. The `work` callback then has to run again. */
  isCompacted = false;
  readonly #scope: Scope<Value>;
  readonly #limits: () => CallOptions;
  readonly #reads = new Map<string, { readonly key: Uint8Array; readonly response: Promise<RangeResponse> }>();
  readonly #puts = new Map<
    string,
    { readonly key: Uint8Array; readonly value: Uint8Array; readonly expiry: LeaseOrTtl }
  >();
  #deletes: WireRange[] = [];
  #isOver = false;

  constructor(scope: Scope<Value>, limits: () => CallOptions) {
    this.#scope = scope;
    this.#limits = limits;
  }

  get firstKey(): string {
    return [...this.#reads.keys()].sort()[0] ?? '';
  }

  async get(name: Key): Promise<Value | undefined> {
    const key = this.#scope.key(name);
    if (this.#isDeleted(key)) return undefined;
    const found = this.#puts.get(rawText(key)) ?? (await this.#read(key)).kvs[0];
    return found && this.#scope.decodeCopy(key, found.value);
  }

  put(name: Key, value: Value, options: LeaseOrTtl = {}): void {
    this.#checkOpen();
    checkFields('options', options, EXPIRY);
    checkExpiry(options);
    const key = this.#scope.key(name);
    const encoded = this.#scope.encode(key, value);
    const kept: LeaseOrTtl = this.#isDeleted(key) ? {} : (this.#puts.get(rawText(key))?.expiry ?? { lease: 'keep' });
    this.#deletes = this.#deletes.filter((range) => range.range_end !== undefined || !rangeContains(range, key));
    if (this.#isDeleted(key)) throw invalid('etcd cannot put a key in a range that the same transaction deletes');
    const keepsLease = (options.lease ?? 'keep') === 'keep' && options.ttlSeconds === undefined;
    this.#puts.set(rawText(key), { key, value: encoded, expiry: keepsLease ? kept : { ...options } });
  }

  delete(keys: KeyRange): void {
    this.#checkOpen();
    const range = this.#scope.range(keys);
    for (const [id, { key }] of this.#puts) if (rangeContains(range, key)) this.#puts.delete(id);
    this.#deletes.push(range);
  }

  /** Returns false if another client has changed one of the keys. */
  async commit(): Promise<boolean> {
    this.#isOver = true;
    const expiring = new ExpiringPuts();
    const puts = await Promise.all(
      Array.from(this.#puts.values(), async ({ key, value, expiry: { lease, ttlSeconds } }) => {
        const isNew = (await this.#read(key)).kvs.length === 0;
        const put = { key, value, ...leaseFields(isNew && lease === 'keep' ? 0n : lease) };
        return { request_put: expiring.add(put, ttlSeconds) };
      }),
    );
    const reads = await Promise.all(
      Array.from(this.#reads.values(), async ({ key, response }) => ({ key, found: (await response).kvs[0] })),
    );
    const putBytes = puts.reduce((sum, { request_put: { value } }) => sum + value.length, 0);
    const compare = unchanged(reads, putBytes);
    const success = [...puts, ...this.#deletes.map((range) => ({ request_delete_range: range }))];
    return (
      success.length === 0 ||
      (await sendTxn(this.#scope.connection, { compare, success }, expiring, this.#limits())).succeeded
    );
  }

  #checkOpen(): void {
    if (this.#isOver)
      throw invalid('the draft was used after the callback of atomically returned: await every call on it');
  }

  #isDeleted(key: Uint8Array): boolean {
    return this.#deletes.some((range) => rangeContains(range, key));
  }

  #read(key: Uint8Array): Promise<RangeResponse> {
    const id = rawText(key);
    return this.#reads.getOrInsertComputed(id, () => ({ key, response: this.#fetch(key) })).response;
  }

  /**
   * Reads at the revision of the first read, so that the callback never sees only a part of another client's
   * transaction.
   */
  async #fetch(key: Uint8Array): Promise<RangeResponse> {
    const [first] = this.#reads.values();
    const revision = (await first?.response)?.header?.revision ?? 0n;
    try {
      return await read(this.#scope.connection, { key, revision }, this.#limits());
    } catch (error) {
      this.isCompacted ||= error instanceof EtcdError && error.reason === 'compacted';
      throw error;
    }
  }
}
