import type { Reach, TlsFiles } from '../config.ts';
import type { BadEndpoint, Endpoint } from '../endpoints/endpoints.ts';

/** The state of one endpoint when a call has failed. */
export interface EndpointState {
  readonly endpoint: Endpoint | BadEndpoint;
  /** The last error of this endpoint: a TransportFailure or a GrpcError. */
  readonly failure: unknown;
  /** The connection is established, so the call may have been sent. */
  readonly isConnected: boolean;
  /** Set if the endpoint is the peer port of a member: the client URLs of that member. */
  readonly clientUrlsOfPeer?: readonly string[];
}

/** A voting member's answer to the question of who its leader is. */
export interface Voter {
  /** The member's name, or its ID if it has no name yet. */
  readonly name: string;
  /** The ID of the leader that the member reports, or 0 if it has no leader. Undefined if the member did not answer. */
  readonly leader?: bigint;
  /** The client URL that was tried, and why there was no answer. */
  readonly endpoint?: Endpoint | undefined;
  readonly failure?: unknown;
  /**
   * Whether the endpoint that reported "no leader" is connected to this member. Undefined if its metrics do not say.
   */
  readonly isConnected?: boolean | undefined;
}

/** The state of a cluster's voting members when one endpoint, called the witness, reports that it has no leader. */
export interface Quorum {
  readonly witness: string;
  /**
   * The voting members. Undefined if they could not be listed, as behind a gRPC proxy. That also happens with
   * authentication enabled, because listing them needs a token, and signing in needs a leader.
   */
  readonly voters?: readonly Voter[];
  /**
   * True if no member answers at its own advertised address, as when the cluster is reached through a tunnel. A member
   * that does not answer may then still be running.
   */
  readonly isIndirect?: boolean;
}

/**
 * The data that explanations are derived from. It contains no secrets: the user's name, but never the password or
 * token.
 */
export interface Situation extends Reach {
  readonly endpoints: readonly EndpointState[];
  readonly tls?: TlsFiles | undefined;
  /** The user name for messages. Any text after a colon is replaced by `***`, because it may be a password. */
  readonly userName?: string | undefined;
  /** A user name was given without a password, so no token was requested. */
  readonly lacksPassword?: boolean;
  readonly usesJwt?: boolean;
  /** Path of the RPC that failed, such as `/etcdserverpb.KV/Range`. */
  readonly rpc?: string | undefined;
  /** The last error of that RPC at each endpoint that may have received it. */
  readonly attempts?: ReadonlyMap<Endpoint, unknown> | undefined;
  /** The current revision of the cluster. */
  readonly revision?: bigint;
  /** The revision up to which the history has been compacted. */
  readonly compactRevision?: bigint;
  /** Set if there is no leader. */
  readonly quorum?: Quorum | undefined;
}
