import type { Codec } from './codec.ts';
import type { EtcdError } from './errors.ts';

/** PEM text or bytes, or the path of a file. Files are read again for new connections, so they may be renewed. */
export type Pem = string | Uint8Array;

/** The state of a client's connection, as `etcd.connection` and `onConnection` report it. */
export interface ConnectionState {
  /** Whether the client is connected. An idle client reconnects only on its next call. */
  readonly isConnected: boolean;
  /** The endpoint that is connected. */
  readonly endpoint: string | undefined;
  /** All endpoints that the client may use. */
  readonly endpoints: readonly string[];
}

/** A user to sign in as. The second form is etcd3's form. */
export type Login =
  { readonly name: string; readonly password: string } | { readonly username: string; readonly password: string };

/** Where `connect` finds the cluster, how it signs in, and the defaults of its requests. */
export interface ConnectOptions<
  Value = string,
  User extends Login = { readonly name: string; readonly password: string },
> {
  /** URLs such as `https://10.0.0.1:2379`. Default: `http://127.0.0.1:2379`. */
  readonly endpoints?: string | readonly string[] | undefined;
  /** Pass `process.env` to take the endpoints, certificates and user that are not given here from `ETCDCTL_*`. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /** Also use the client URLs of the voting members, and read the member list again at this interval. */
  readonly syncEndpointsMs?: number | undefined;
  /** Called when `etcd.connection` changes. Not called for `close`. */
  readonly onConnection?: ((state: ConnectionState) => void) | undefined;
  /** The user to sign in as, such as `{ name, password }` (see `Login`), if the server has authentication enabled. */
  readonly user?: User | undefined;
  /** A token, such as a JWT, instead of `user`. It is not renewed. */
  readonly token?: string | undefined;
  /** The certificates for endpoints that use TLS. */
  readonly tls?:
    | {
        /** The CA certificates for verifying the server. Default: the CAs that Node trusts. */
        readonly ca?: Pem | undefined;
        /** The client's certificate. */
        readonly cert?: Pem | undefined;
        /** The private key of `cert`. */
        readonly key?: Pem | undefined;
        /** The name to expect in the server's certificate, if it differs from the endpoint's host name. */
        readonly serverName?: string | undefined;
      }
    | undefined;
  /** How values are stored: `text`, `bytes`, `json()`, or your own codec. Default: `text`. */
  readonly values?: Codec<Value> | undefined;
  /** Time limit of a request, over all its attempts, in milliseconds. Default: 5,000. */
  readonly timeoutMs?: number | undefined;
  /** Cancels `connect` while it signs in. After `connect` has resolved, the signal has no effect. */
  readonly signal?: AbortSignal | undefined;
  /** Larger requests are not sent. Default: 2 MiB. */
  readonly maxRequestBytes?: number | undefined;
  /** A larger response fails its call or its watch. Default: 2 GiB. */
  readonly maxResponseBytes?: number | undefined;
}

/** The options that every request takes. */
export interface CallOptions {
  /** Cancels the call: it rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** The timeout of this call, in milliseconds. Default: the `timeoutMs` passed to `connect`. */
  readonly timeoutMs?: number | undefined;
}

/** The options that every read takes. */
export interface ReadOptions extends CallOptions {
  /** Read the keys as they were at this revision. Default: the latest. */
  readonly revision?: bigint | undefined;
  /** Let a member respond without a quorum, possibly with old data. */
  readonly serializable?: boolean | undefined;
}

/** The options of `list`, `read` and `keys`. */
export interface ListOptions extends ReadOptions {
  /** The maximum number of keys, at least 1. */
  readonly limit?: number | undefined;
  /** The field by which the entries are sorted. Default: `key`. */
  readonly sortBy?: 'key' | 'value' | 'version' | 'createRevision' | 'modRevision' | undefined;
  /** The direction of the sort. Default: `ascending`. */
  readonly order?: 'ascending' | 'descending' | undefined;
  /** Only keys that were last written at this revision or later. */
  readonly minModRevision?: bigint | undefined;
  /** Only keys that were last written at this revision or earlier. */
  readonly maxModRevision?: bigint | undefined;
  /** Only keys that were created at this revision or later. */
  readonly minCreateRevision?: bigint | undefined;
  /** Only keys that were created at this revision or earlier. */
  readonly maxCreateRevision?: bigint | undefined;
}

/** The options of `watch`. */
export interface WatchOptions {
  /** The first revision to report changes for. By default, the watch reports only future changes. */
  readonly fromRevision?: bigint | undefined;
  /** Begin with a `put` for each existing key. Cannot be combined with `fromRevision`. */
  readonly initial?: boolean | undefined;
  /** Add `previous` to each change of an existing key. */
  readonly previous?: boolean | undefined;
  /** Only changes of this type. */
  readonly only?: 'put' | 'delete' | undefined;
  /** How long to wait for the watch to start. Default: the `timeoutMs` passed to `connect`. */
  readonly timeoutMs?: number | undefined;
  /** Ends the iteration without an error. */
  readonly signal?: AbortSignal | undefined;
}

/** The options of the methods that wait for a lock or a leadership. */
export interface TurnOptions {
  /** How long the lock or leadership stays taken after its holder dies. Default: 30. */
  readonly ttlSeconds?: number | undefined;
  /**
   * How long to wait for the lock or leadership. It does not limit the work. By default there is no limit, except that
   * `tryLock` uses the `timeoutMs` passed to `connect`.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * Also exclude programs that use the npm package etcd3 for a lock or election of the same name. To do so, a lock also
   * creates the key `NAME`, and an election also campaigns below `election/NAME/`.
   */
  readonly etcd3?: boolean | undefined;
  /**
   * Called for errors that do not fail the call: an error during the wait (such as a NOSPACE alarm), an error that
   * `work` throws after the leadership was lost, and a release that etcd refuses. Default: `process.emitWarning`.
   */
  readonly onError?: ((error: Error) => void) | undefined;
  /**
   * Ends the wait: the call rejects with the signal's reason. Once it has fired, the release is awaited only briefly,
   * and continues in the background.
   */
  readonly signal?: AbortSignal | undefined;
}

/** The options of `lead`. */
export interface LeadOptions extends TurnOptions {
  /** The value that `leader` and `observe` return for this leader. Default: an empty string. */
  readonly value?: string | undefined;
  /**
   * Called when the leadership is lost, with an error that names the election and the cause. Not called for `close`.
   * Default: `process.emitWarning`, unless `onError` is given.
   */
  readonly onLost?: ((loss: EtcdError) => void) | undefined;
}
