import { childController } from '../base/index.ts';
import { pause } from '../client/index.ts';
import type { KeyEvent } from '../client/watch/replica.ts';
import type { KeyValue } from '../protocol/wire/index.ts';
import { BOOLEAN, CALL, check, checkFields, FUNCTION, int64, REVISION } from './check.ts';
import type { Change, KeyRange } from './data.ts';
import { EtcdError, invalid, isOutage, reportError, runCallback } from './errors.ts';
import type { OpenedLiveMap, LiveMapOptions } from './handles.ts';
import type { WireRange } from './keys.ts';
import type { CallOptions } from './options.ts';
import { LiveReplica } from './replica.ts';
import type { Scope } from './scope.ts';
import { changeOf } from './watch.ts';

/** How long `waitForRevision` waits for the watch before it asks the server. The delay doubles after each check. */
const FIRST_CHECK_MS = 100;
const MAX_CHECK_MS = 1000;

/** See Etcd.liveMap. */
export async function openLiveMap<Value>(
  scope: Scope<Value>,
  keys: KeyRange,
  options: LiveMapOptions<Value>,
): Promise<OpenedLiveMap<Value>> {
  checkFields('options', options, {
    ...CALL,
    onChange: FUNCTION,
    previous: BOOLEAN,
    keepLastGood: BOOLEAN,
    onCurrent: FUNCTION,
    onError: FUNCTION,
  });
  const map = new ReplicatedMap(scope, scope.range(keys), options);
  await map.load();
  return map;
}

class ReplicatedMap<Value> extends Map<string, Value> implements OpenedLiveMap<Value> {
  readonly #scope: Scope<Value>;
  readonly #replica: LiveReplica;
  readonly #options: LiveMapOptions<Value>;
  readonly #stop: AbortController;
  /**
   * One controller for each pending `waitForRevision`. The next batch of changes aborts them, which wakes the waiters.
   */
  readonly #waits = new Set<AbortController>();
  /** For each key whose current value cannot be decoded, the stored entry whose value the map has kept. */
  readonly #lastGood = new Map<string, KeyValue>();
  #revision = 0n;
  #reportedCurrent: boolean | undefined;

  constructor(scope: Scope<Value>, range: WireRange, options: LiveMapOptions<Value>) {
    super();
    this.#scope = scope;
    this.#replica = new LiveReplica(scope.connection, range, () => this.#reportCurrent());
    this.#options = options;
    this.#stop = childController(options.signal, scope.connection.closed);
  }

  get revision(): bigint {
    return this.#revision;
  }

  get isCurrent(): boolean {
    return this.#replica.isCurrent && !this.#stop.signal.aborted;
  }

  /** Resolves after the first load, and follows the changes in the background. */
  async load(): Promise<void> {
    const { signal } = this.#stop;
    const batches = this.#replica.follow({ ...this.#options, signal });
    try {
      const first = await batches.next();
      signal.throwIfAborted();
      this.#apply(first.value ?? []);
    } catch (error) {
      this.#stop.abort();
      throw error;
    }
    this.#reportedCurrent = true;
    // Start following changes only after `liveMap` has resolved, so that `onChange` can use the variable to which the
    // caller assigns the map.
    setImmediate(() => void this.#follow(batches));
  }

  async waitForRevision(revision: bigint, options: CallOptions = {}): Promise<void> {
    check('revision', revision, REVISION);
    checkFields('options', options, CALL);
    const { deadline } = this.#scope.connection.bounds({ timeoutMs: options.timeoutMs ?? this.#options.timeoutMs });
    for (let checkMs = FIRST_CHECK_MS; this.#revision < int64(revision);) {
      options.signal?.throwIfAborted();
      if (this.#stop.signal.aborted) throw new EtcdError('unavailable', 'the live map is closed');
      if (deadline.hasPassed)
        throw new EtcdError('timeout', `the live map is at revision ${this.#revision}, not ${revision}`);
      const wait = childController(options.signal, this.#stop.signal);
      this.#waits.add(wait);
      try {
        await pause(Math.min(checkMs, deadline.remainingMs()), { signal: wait.signal });
        checkMs = Math.min(2 * checkMs, MAX_CHECK_MS);
        await this.#advanceIfEqual({ signal: wait.signal, timeoutMs: deadline.remainingMs() });
      } catch (error) {
        if (!wait.signal.aborted && !isOutage(error)) throw error;
      } finally {
        this.#waits.delete(wait);
        wait.abort();
      }
    }
  }

  async #advanceIfEqual(options: CallOptions): Promise<void> {
    const before = this.#revision;
    if (!this.isCurrent || before !== this.#replica.revision) return;
    const revision = await this.#replica.advanceIfEqual(options);
    if (revision !== undefined && this.#revision === before) this.#revision = revision;
  }

  async close(): Promise<void> {
    this.#stop.abort();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  override set(): never {
    throw invalid('a live map is read-only: write with the client');
  }

  override delete(): never {
    return this.set();
  }

  override clear(): never {
    return this.set();
  }

  async #follow(batches: AsyncIterable<readonly KeyEvent[]>): Promise<void> {
    try {
      for await (const events of batches) {
        for (const change of this.#apply(events)) this.#notify(() => this.#options.onChange?.(change));
        this.#reportCurrent();
        for (const wait of this.#waits) wait.abort();
      }
    } catch (error) {
      this.#stop.abort();
      reportError(error, this.#options.onError);
    }
  }

  #reportCurrent(): void {
    const { isCurrent } = this;
    if (this.#reportedCurrent === undefined || this.#reportedCurrent === isCurrent) return;
    this.#reportedCurrent = isCurrent;
    this.#notify(() => this.#options.onCurrent?.(isCurrent));
  }

  #notify(callback: () => unknown): void {
    if (!this.#stop.signal.aborted) void runCallback(callback, this.#options.onError);
  }

  #apply(events: readonly KeyEvent[]): Change<Value>[] {
    const changes: Change<Value>[] = [];
    for (const event of events) {
      const change = this.#decode(event);
      if (change === undefined) continue;
      this.#lastGood.delete(change.key);
      if (change.type === 'put') super.set(change.key, change.entry.value);
      else if (!super.delete(change.key)) continue;
      changes.push(change);
    }
    this.#revision = this.#replica.revision;
    return changes;
  }

  /** Returns undefined if the key keeps its last good value. */
  #decode({ prev_kv, ...event }: KeyEvent): Change<Value> | undefined {
    const key = this.#scope.name(event.kv.key);
    // Decode the previous value only if the key is in the map. A key is missing if its previous value could not be
    // decoded, and that error must not be reported twice.
    const shown = this.has(key) ? (this.#lastGood.get(key) ?? prev_kv) : undefined;
    const previous = this.#options.previous && shown && { previous: this.#scope.entry(shown) };
    try {
      return { ...changeOf(this.#scope, { ...event, prev_kv: undefined }), ...previous };
    } catch (error) {
      reportError(error, this.#options.onError);
      if (this.#options.keepLastGood && shown !== undefined) {
        this.#lastGood.set(key, shown);
        return undefined;
      }
      // The new value cannot be decoded, so remove the key. Keeping the old value would make this map differ from a map
      // that is opened after the change.
      return { type: 'delete', key, revision: event.kv.mod_revision, ...previous };
    }
  }
}
