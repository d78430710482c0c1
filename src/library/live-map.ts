import { childController } from '../base/index.ts';
import { CALL, checkFields, FUNCTION } from './check.ts';
import type { Change, KeyRange } from './data.ts';
import { invalid } from './errors.ts';
import type { LiveMap, LiveMapOptions } from './handles.ts';
import { Replica } from './replica.ts';
import type { Scope } from './scope.ts';
import { changeOf, type KeyEvent } from './watch.ts';

/** See Etcd.liveMap. */
export async function openLiveMap<Value>(
  scope: Scope<Value>,
  keys: KeyRange,
  options: LiveMapOptions<Value>,
): Promise<LiveMap<Value>> {
  checkFields('options', options, { ...CALL, onChange: FUNCTION, onError: FUNCTION });
  const map = new ReplicatedMap(scope, new Replica(scope.connection, scope.range(keys)), options);
  await map.load();
  return map;
}

class ReplicatedMap<Value> extends Map<string, Value> implements LiveMap<Value> {
  readonly #scope: Scope<Value>;
  readonly #replica: Replica;
  readonly #options: LiveMapOptions<Value>;
  readonly #stop: AbortController;
  #revision = 0n;

  constructor(scope: Scope<Value>, replica: Replica, options: LiveMapOptions<Value>) {
    super();
    this.#scope = scope;
    this.#replica = replica;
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
    const batches = this.#replica.follow({ ...this.#options, signal }, (error) => this.#report(error));
    try {
      const first = await batches.next();
      signal.throwIfAborted();
      this.#apply(first.value ?? []);
    } catch (error) {
      this.#stop.abort();
      throw error;
    }
    // Deferred, so that `onChange` can use the variable that the caller assigns the map to.
    setImmediate(() => void this.#follow(batches));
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
    for await (const events of batches) for (const change of this.#apply(events)) void this.#notify(change);
  }

  async #notify(change: Change<Value>): Promise<void> {
    try {
      if (!this.#stop.signal.aborted) await Promise.resolve(this.#options.onChange?.(change));
    } catch (error) {
      this.#report(error);
    }
  }

  #apply(events: readonly KeyEvent[]): Change<Value>[] {
    const changes: Change<Value>[] = [];
    for (const event of events) {
      const change = this.#decode(event);
      if (change.type === 'put') super.set(change.key, change.entry.value);
      else if (!super.delete(change.key)) continue;
      changes.push(change);
    }
    this.#revision = this.#replica.revision;
    return changes;
  }

  #decode(event: KeyEvent): Change<Value> {
    try {
      return changeOf(this.#scope, event);
    } catch (error) {
      this.#report(error);
      // Keeping the old value would make the map depend on when it was opened.
      return { type: 'delete', key: this.#scope.name(event.kv.key), revision: event.kv.mod_revision };
    }
  }

  #report(failure: unknown): void {
    const error = failure instanceof Error ? failure : new Error(String(failure));
    if (this.#options.onError === undefined) process.emitWarning(error);
    else this.#options.onError(error);
  }
}
