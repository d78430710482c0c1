import type { Compare, Init, ResponseHeader } from '../../protocol/wire/index.ts';
import { sessionExpired } from './errors.ts';
import { Contender, holdPlace, isCreatedAt, isReadable, oldest, readPlace, waitForTurn } from './queue.ts';
import { untilAnswered } from './until-answered.ts';

/**
 * A distributed lock that uses etcd's key layout, so it also excludes Go's `etcdctl lock` and concurrency.Mutex with
 * the same name. The owner of the oldest key in the lock's directory holds the lock.
 */
export class Mutex extends Contender {
  #header: ResponseHeader | undefined;

  /** Header of the response that confirmed that the lock is held; undefined before. */
  get header(): ResponseHeader | undefined {
    return this.#header;
  }

  /** A comparison for transactions that succeeds only while this session holds the lock. */
  isOwner(): Init<Compare> {
    return isCreatedAt(this.place.key, this.place.revision);
  }

  /**
   * Waits until this session holds the lock. On failure, or when `signal` fires first, the session's key is deleted.
   * @param onWaiting is called if another session holds the lock
   * @throws ClientError, ConcurrencyError (`context canceled`, `mutex: session is expired`)
   */
  async lock(signal?: AbortSignal, onWaiting?: () => void): Promise<void> {
    this.#header = await holdPlace(this.place, signal, sessionExpired, async (waiting) => {
      const header = await this.#enqueue(waiting);
      if (header !== undefined) return header;
      onWaiting?.();
      return this.#awaitTurn(waiting);
    });
  }

  /**
   * Tries to take the lock without waiting, and returns whether that succeeded. If it did not, the session stays in the
   * queue until it is closed.
   */
  async tryLock(signal?: AbortSignal): Promise<boolean> {
    this.#header = await holdPlace(this.place, signal, sessionExpired, (waiting) => this.#enqueue(waiting));
    return this.#header !== undefined;
  }

  /**
   * Creates this session's key unless it exists. Returns the response header if the lock is held at once, else
   * undefined.
   */
  async #enqueue(signal: AbortSignal): Promise<ResponseHeader | undefined> {
    const { client, lease } = this.place.session;
    const getOwner = { request_range: oldest(this.place.directory) };
    const request = {
      compare: [isCreatedAt(this.place.key, 0n), isReadable(getOwner.request_range)],
      success: [{ request_put: { key: this.place.key, lease } }, getOwner],
      failure: [{ request_range: { key: this.place.key } }, getOwner],
    };
    const response = await untilAnswered(() => client.kv.txn(request, { signal }), { signal });
    const [own, owner] = response.responses.map((each) => each.response_range?.kvs[0]);
    this.place.revision = own?.create_revision ?? response.header?.revision ?? 0n;
    this.place.onQueued?.();
    const isHeld = owner === undefined || owner.create_revision === this.place.revision;
    return isHeld ? response.header : undefined;
  }

  async #awaitTurn(signal: AbortSignal): Promise<ResponseHeader | undefined> {
    await waitForTurn(this.place, signal);
    // The lease may have expired during the wait, which deleted the key.
    const header = await readPlace(this.place, signal);
    if (header === undefined) throw sessionExpired();
    return header;
  }
}
