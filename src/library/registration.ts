import { childController, Deadline } from '../base/index.ts';
import { openSession, type Session, untilDeleted } from '../client/concurrency/index.ts';
import { type CallBounds, isLeaseGone } from '../client/index.ts';
import { CALL, checkFields, FUNCTION, TTL } from './check.ts';
import type { Connection } from './connection.ts';
import type { Key } from './data.ts';
import { isOutage, reportError, toEtcdError } from './errors.ts';
import type { Registration, RegistrationOptions } from './handles.ts';
import { revokeLease } from './lease.ts';
import { lossOf, reportLoss } from './losses.ts';
import type { CallOptions } from './options.ts';
import { Recovery } from './recovery.ts';
import type { Scope } from './scope.ts';

const TTL_SECONDS = 30;
/**
 * Each attempt to write the key times out after a third of the TTL. That leaves time to retry a request that was
 * dropped during a leader election, which would otherwise hang for seconds.
 */
const ATTEMPTS_PER_TTL = 3;

/** See Etcd.register. */
export async function register<Value>(
  scope: Scope<Value>,
  name: Key,
  value: Value,
  options: RegistrationOptions,
): Promise<Registration> {
  checkFields('options', options, { ...CALL, ttlSeconds: TTL, onError: FUNCTION, onLost: FUNCTION });
  const key = scope.key(name);
  const registration = new RenewedKey(scope.connection, scope.name(key), key, scope.encode(key, value), options);
  await registration.open();
  return registration;
}

/** A key on a lease, which is written again whenever it is gone. */
class RenewedKey implements Registration {
  isRegistered = false;
  readonly #connection: Connection;
  /** The key without its namespace. */
  readonly #name: string;
  readonly #key: Uint8Array;
  readonly #value: Uint8Array;
  readonly #options: RegistrationOptions;
  readonly #stop: AbortController;
  readonly #recovery: Recovery;
  /**
   * The leases that the key may be attached to. A lease that seemed lost in an outage may be extended by the next
   * leader.
   */
  readonly #leases = new Set<bigint>();
  #session: Session | undefined;

  constructor(connection: Connection, name: string, key: Uint8Array, value: Uint8Array, options: RegistrationOptions) {
    this.#connection = connection;
    this.#name = name;
    this.#key = key;
    this.#value = value;
    this.#options = options;
    this.#recovery = new Recovery({ ttlSeconds: this.#ttlSeconds, onError: options.onError });
    this.#stop = childController(connection.closed);
    this.#stop.signal.addEventListener('abort', () => this.#dropSession());
  }

  /** Resolves after the first write, and then maintains the key in the background. */
  async open(): Promise<void> {
    using opening = childController(this.#options.signal, this.#stop.signal);
    const bounds = this.#connection.bounds({ ...this.#options, signal: opening.signal });
    try {
      void this.#keep(await this.#writeUntilAccepted(bounds));
    } catch (error) {
      // If etcd refused an earlier attempt, report that error. It is more useful than the timeout of the last attempt.
      const failure = toEtcdError((isOutage(error) && this.#recovery.refusal) || error, opening.signal);
      // Clean up after the failed write. If the clean-up fails too, the lease expires by itself.
      this.close().catch(() => undefined);
      throw failure;
    }
  }

  async close(options: CallOptions = {}): Promise<void> {
    checkFields('options', options, CALL);
    this.#stop.abort();
    for (const lease of this.#leases) {
      await revokeLease(this.#connection, lease, options);
      this.#leases.delete(lease);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#connection.awaitRelease(this.close());
  }

  async #keep(first: Session): Promise<void> {
    const { signal } = this.#stop;
    try {
      for (let session = first; ; session = await this.#writeUntilAccepted({ signal })) {
        const failure = await this.#untilGone(session);
        this.isRegistered = false;
        if (signal.aborted) return;
        // If only the watch has failed, the key may still exist.
        if (failure === undefined || session.lost.aborted)
          reportLoss(lossOf(`the registration of ${JSON.stringify(this.#name)}`, session), this.#options);
        if (failure !== undefined) await this.#recovery.after(failure, { signal });
      }
    } catch (error) {
      if (!signal.aborted) reportError(error, this.#options.onError);
    }
  }

  /**
   * Waits until the key is gone. If another process overwrites the key, it is left alone, so that two registrations of
   * the same key do not keep overwriting each other.
   * @returns the error, if the key can no longer be watched or its lease can no longer be renewed
   */
  async #untilGone(session: Session): Promise<unknown> {
    using held = childController(session.lost, this.#stop.signal);
    try {
      return await untilDeleted(this.#connection.client, this.#key, () => true, held.signal);
    } catch (error) {
      return held.signal.aborted ? session.lost.reason?.cause : error;
    }
  }

  async #writeUntilAccepted(bounds: CallBounds): Promise<Session> {
    for (;;) {
      try {
        return await this.#write(bounds);
      } catch (error) {
        if (isLeaseGone(error)) this.#dropSession();
        await this.#recovery.after(toEtcdError(error, bounds.signal, 'KV/Put'), bounds);
      }
    }
  }

  async #write(bounds: CallBounds): Promise<Session> {
    const { client } = this.#connection;
    if (this.#session?.lost.aborted !== false)
      this.#session = await openSession(client, this.#ttlSeconds, this.#attempt(bounds));
    const session = this.#session;
    if (this.#stop.signal.aborted) this.#dropSession();
    this.#leases.add(session.lease);
    const request = { key: this.#key, value: this.#value, lease: session.lease };
    await client.kv.put(request, this.#attempt(bounds));
    for (const lease of this.#leases) if (lease !== session.lease) this.#leases.delete(lease);
    this.#recovery.accepted();
    this.isRegistered = !this.#stop.signal.aborted;
    return session;
  }

  get #ttlSeconds(): number {
    return this.#options.ttlSeconds ?? TTL_SECONDS;
  }

  #attempt({ deadline = Deadline.never, ...bounds }: CallBounds): CallBounds {
    return { ...bounds, deadline: Deadline.after((this.#ttlSeconds * 1000) / ATTEMPTS_PER_TTL).min(deadline) };
  }

  #dropSession(): void {
    this.isRegistered = false;
    void this.#session?.orphan();
    this.#session = undefined;
  }
}
