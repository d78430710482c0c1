import type { Change } from './data.ts';
import type { EtcdError } from './errors.ts';
import type { CallOptions } from './options.ts';

/** Describes a lock or leadership that this process holds. It is passed to the `work` callback. */
export interface Held {
  /**
   * Fires when the lock or leadership is lost: etcd was unreachable for the whole TTL, or somebody deleted `key` or
   * revoked its lease. It also fires when the client is closed, and when the key can no longer be watched (the error is
   * then in `signal.reason.cause`). Stop immediately, because another process may now be the holder.
   */
  readonly signal: AbortSignal;
  /**
   * A key that exists as long as the lock or leadership is held. Use it to guard writes: a transaction with `if: [{
   * key: held.key, exists: true }]` fails once the lock is lost, even if this process has not noticed the loss yet.
   */
  readonly key: string;
  /**
   * A fencing token: it is greater than the revision of every earlier holder, so other systems can reject outdated
   * holders.
   */
  readonly revision: bigint;
}

/** A lease that is renewed until `revoke` is called or the process exits. Its keys are deleted when it ends. */
export interface Lease extends AsyncDisposable {
  /** The lease ID, which etcdctl prints in hexadecimal. */
  readonly id: bigint;
  /** Fires when the lease is lost: another client revoked it, or it could not be renewed for its whole TTL. */
  readonly lost: AbortSignal;
  /** Ends the lease and deletes its keys. If that fails, the call rejects, and the lease ends by itself after its TTL. */
  revoke(options?: CallOptions): Promise<void>;
}

/** The lease that `lease` returns. It is renewed until you revoke it, stop its renewal or close the client. */
export interface GrantedLease extends Lease {
  /** Stops renewing, so that the lease and its keys expire after the TTL. This does not fire `lost`. */
  stopRenewing(): Promise<void>;
}

/** A key that `register` keeps in etcd as long as this process runs. */
export interface Registration extends AsyncDisposable {
  /** False while the key is known to be lost and has not been written again yet. Also false after `close`. */
  readonly isRegistered: boolean;
  /**
   * Deletes the key, unless another client has overwritten it. If the deletion fails, the call rejects, and the key
   * expires after its TTL.
   */
  close(options?: CallOptions): Promise<void>;
}

/** The options of `register`. `signal` and `timeoutMs` limit only the first write. */
export interface RegistrationOptions extends CallOptions {
  /** How long the key remains after this process dies. Default: 30. */
  readonly ttlSeconds?: number | undefined;
  /** Called when etcd refuses a write. The write is then retried. Default: `process.emitWarning`. */
  readonly onError?: ((error: Error) => void) | undefined;
  /**
   * Called when the key is lost, with an error that names the key and the cause. The key is then written again.
   * Default: `process.emitWarning`, unless `onError` is given.
   */
  readonly onLost?: ((loss: EtcdError) => void) | undefined;
}

/** A lock that `lock` or `tryLock` has taken, and that the caller must release. */
export interface Lock extends Held, AsyncDisposable {
  /** Releases the lock. If etcd is unreachable, the lock expires after its TTL. Rejects if etcd refuses the request. */
  release(): Promise<void>;
}

/** The leadership of an election, which `lead` passes to its `work` callback. */
export interface Leadership extends Held {
  /** Changes the value that `leader` and `observe` return for this leader. Rejects if the leadership is lost. */
  readonly proclaim: (value: string, options?: CallOptions) => Promise<void>;
}

/** A copy of a range in memory. It keeps its contents while etcd is unavailable. Keys are in no particular order. */
export interface LiveMap<Value = string> extends ReadonlyMap<string, Value>, AsyncDisposable {
  /** The revision of the last load or change. It can decrease if the cluster is restored from a snapshot. */
  readonly revision: bigint;
  /**
   * False while the watch is known to be interrupted and the range has not been reloaded yet. Also false after `close`.
   *
   * Behind a load balancer of requests, such as nginx's `grpc_pass`, it stays true while the watch's member is frozen.
   * The members' own endpoints, or a load balancer of TCP connections, avoid that.
   */
  readonly isCurrent: boolean;
  /** Stops following the changes. The map keeps its contents. */
  close(): Promise<void>;
}

/** The live map that `liveMap` returns. */
export interface OpenedLiveMap<Value = string> extends LiveMap<Value> {
  /** Resolves when the map contains all changes up to a revision, such as the revision that `put` returned. */
  waitForRevision(revision: bigint, options?: CallOptions): Promise<void>;
}

/** The options of `liveMap`. */
export interface LiveMapOptions<Value> {
  /** Called for each change after the first load. By then, the map contains all changes of that revision. */
  readonly onChange?: ((change: Change<Value>) => void) | undefined;
  /** Adds the `previous` entry to each change of a key that was already in the map. */
  readonly previous?: boolean | undefined;
  /**
   * If a key's new value cannot be decoded, keep the key's last good value and do not call `onChange`. By default, the
   * key is removed. A key that has had no good value since the map was opened is left out in both cases.
   */
  readonly keepLastGood?: boolean | undefined;
  /** Called when `isCurrent` changes. Not called for the first load or for `close`. */
  readonly onCurrent?: ((isCurrent: boolean) => void) | undefined;
  /**
   * Called when a value cannot be decoded (see `keepLastGood`), when etcd refuses a load, and when a
   * callback throws. The map keeps running. Default: `process.emitWarning`.
   */
  readonly onError?: ((error: Error) => void) | undefined;
  /** Closes the map. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Limits each request. With Infinity, the first load waits until etcd is available. Default: the `timeoutMs` passed to
   * `connect`.
   */
  readonly timeoutMs?: number | undefined;
}
