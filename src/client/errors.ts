import { type Advice, type Detail, distinctMessages, ExplainedError, hint } from '../base/index.ts';

/**
 * The kind of a failure, which determines the exit code. `config`: the configuration has unusable files or values;
 * `construction`: the client could not be created (no endpoints, wrong password); `discovery`: DNS discovery found no
 * endpoints; `rpc`: a call failed.
 */
export type ClientErrorKind = 'config' | 'construction' | 'discovery' | 'rpc';

/** One cause of a failure in plain words, and how to fix it. Never contains a secret. */
export interface Explanation {
  /** The endpoint as the user wrote it; absent if the cause does not concern a single endpoint. */
  readonly endpoint?: string;
  readonly cause: string;
  /** The flag, environment variable or command that fixes the problem. */
  readonly hint?: Advice;
  /** The hint asks for TLS, or for one of its files. */
  readonly needsTls?: boolean;
  /** The cause says where the connection settings came from. */
  readonly isOrigin?: boolean;
}

/** Why a call reached no endpoint: no connection could be made, or one side refused the other's certificate. */
export type Obstacle = 'connection' | 'certificate';

interface ClientErrorDetails {
  /** The gRPC status code, if a call failed. */
  readonly code?: number | undefined;
  readonly explanations?: readonly Explanation[];
  readonly obstacle?: Obstacle | undefined;
  readonly isSilent?: boolean;
  readonly tlsCode?: string | undefined;
  readonly cause?: unknown;
}

interface ClientErrorChanges extends ClientErrorDetails {
  readonly kind?: ClientErrorKind;
  readonly message?: string;
}

/**
 * The error type of the client. `message` is exactly what Go's etcdctl prints after `Error: `, because scripts match on
 * it; the explanations are printed after it.
 */
export class ClientError extends ExplainedError {
  override readonly name = 'ClientError';
  readonly kind: ClientErrorKind;
  readonly code: number | undefined;
  readonly explanations: readonly Explanation[];
  /** Why the call reached no endpoint. Undefined if an endpoint was reached, or if no call was attempted. */
  readonly obstacle: Obstacle | undefined;
  /** Whether every endpoint has accepted the connection, and then said nothing until the time was up. */
  readonly isSilent: boolean;
  /** The code with which TLS has failed at every endpoint, such as `CERT_HAS_EXPIRED`. A timeout has no such code. */
  readonly tlsCode: string | undefined;

  constructor(
    kind: ClientErrorKind,
    message: string,
    { code, explanations = [], obstacle, isSilent = false, tlsCode, cause }: ClientErrorDetails = {},
  ) {
    super(message, { details: explanationLines(explanations), cause });
    this.kind = kind;
    this.code = code;
    this.explanations = explanations;
    this.obstacle = obstacle;
    this.isSilent = isSilent;
    this.tlsCode = tlsCode;
  }

  /** Returns a copy of the error in which only the given parts differ. */
  with({ kind = this.kind, message = this.message, ...changes }: ClientErrorChanges): ClientError {
    const { code, explanations, obstacle, isSilent, tlsCode, cause } = this;
    return new ClientError(kind, message, { code, explanations, obstacle, isSilent, tlsCode, cause, ...changes });
  }

  /** Returns a new error with another message, and perhaps another kind, but the same code and explanations. */
  wrap(message: string, kind: ClientErrorKind = this.kind): ClientError {
    return this.with({ kind, message, cause: this });
  }

  /**
   * Returns a copy of the error with a hint for its first cause. The new hint is printed first.
   * @param isOnlyHint whether to drop the other hints
   */
  withHint(hint: Advice | undefined, isOnlyHint = false): ClientError {
    const { explanations } = this;
    const [first] = explanations;
    if (hint === undefined || first === undefined) return this;
    const hinted = isOnlyHint ? explanations.map((each) => ({ ...each, hint })) : [{ ...first, hint }, ...explanations];
    return this.with({ explanations: hinted });
  }

  /** The message and the causes on one line, for a table or a field: `context deadline exceeded: connection refused`. */
  summary(): string {
    const causes = new Set(this.explanations.map(({ cause }) => cause));
    return [this.message, [...causes].join('; ')].filter((text) => text !== '').join(': ');
  }
}

/** Formats each cause as `endpoint: cause`, then the hints; omits repeated lines. */
export function explanationLines(explanations: readonly Explanation[]): Detail[] {
  const causes = explanations.map(({ endpoint, cause }) => (endpoint === undefined ? cause : `${endpoint}: ${cause}`));
  const hints = explanations.flatMap(({ hint: fix }) => (fix === undefined ? [] : [hint`${fix}`]));
  return distinctMessages([...causes, ...hints]);
}

/** An HTTP request to a member, such as for its metrics, has timed out or has got an unexpected status. */
export class HttpRequestError extends Error {
  /** The HTTP status, or `timeout` if no complete answer came in time. */
  readonly reason: number | 'timeout';
  /** False if the time ran out before a connection was made, as behind a firewall. */
  readonly wasConnected: boolean;

  constructor(reason: number | 'timeout', options?: ErrorOptions & { readonly wasConnected?: boolean }) {
    super(reason === 'timeout' ? 'no answer in time' : `the answer has status ${reason}`, options);
    this.reason = reason;
    this.wasConnected = options?.wasConnected ?? true;
  }
}
