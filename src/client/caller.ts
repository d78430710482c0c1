import { Deadline } from '../base/index.ts';
import {
  type Call,
  connectionOfError,
  GrpcError,
  type Metadata,
  type Method,
  TransportFailure,
} from '../protocol/grpc/index.ts';
import type { CallBounds } from './api.ts';
import type { Balancer } from './endpoints/balancer.ts';
import { leave } from './endpoints/leave.ts';
import type { Node } from './endpoints/node.ts';
import { Hedge } from './hedge.ts';
import { jittered, pause } from './pause.ts';
import { hasReason } from './reasons.ts';
import {
  Attempts,
  clientClosed,
  isEndpointFault,
  isLearnerRefusal,
  isRepeatable,
  isStaleToken,
  isTransportError,
  lacksAgreement,
  NEEDS_LEADER,
  waitsForLeader,
} from './retry.ts';
import type { Token } from './token.ts';
import { IMITATED_SERIES } from '../base/etcd/releases.ts';

/** The client API version that is sent with each call. etcd servers use it as a label in their request metrics. */
const API_VERSION = { 'client-api-version': IMITATED_SERIES };
/**
 * The path of the sign-in RPC. Unlike other calls, a failed sign-in is never retried with a new token, which could not
 * help.
 */
const AUTHENTICATE = '/etcdserverpb.Auth/Authenticate';
/** The server always checks the token of a Range call, so a successful Range confirms that the token is valid. */
const RANGE = '/etcdserverpb.KV/Range';
const TXN = '/etcdserverpb.KV/Txn';
/**
 * The maximum number of retries after auth errors. A retry with a new token can fail again, for example if users or
 * roles keep changing.
 */
const MAX_AUTH_RETRIES = 5;
const TRIES_PER_SIMPLE_TOKEN = 6;
/**
 * A response counts as overdue after a quarter of the call's timeout, but no sooner than MIN_OVERDUE_MS and no later
 * than MAX_OVERDUE_MS.
 */
const MIN_OVERDUE_MS = 50;
const MAX_OVERDUE_MS = 1000;
/** The minimum time between two checks, as a share of that time. It is below 1, so that a single call skips no check. */
const CHECK_SPACING = 0.75;
const MAX_TOKEN_WAIT_MS = 10_000;
const OLD_TOKEN_PATIENCE_MS = 3000;
/**
 * The number of attempts when a learner refuses a call. It is low, so that users who contact a learner on purpose get
 * its error quickly.
 */
const LEARNER_ATTEMPTS = 3;
/**
 * The minimum time between reconnects after "no leader" errors. During an election, every member reports that error.
 */
const LEADERLESS_RECONNECT_MS = 500;
/**
 * After this many "no leader" errors, a call assumes that the whole cluster has no leader, and waits at a member until
 * there is one.
 */
const MAX_LEADERLESS_REFUSALS = 10;

const overdueMsOf = (withinMs = Number.POSITIVE_INFINITY): number =>
  Math.min(Math.max(Math.round(withinMs / 4), MIN_OVERDUE_MS), MAX_OVERDUE_MS);

export interface StreamBounds extends CallBounds {
  /** The stream stays open when other calls leave its slow connection. Its owner has to open another stream itself. */
  readonly keepsConnection?: boolean;
}

/**
 * Makes calls to the endpoints that the balancer chooses. Adds the auth token and decides after a failure whether,
 * where and when to retry. Throws GrpcError; `explain/` adds the messages for users.
 */
export class Caller {
  /** The number of calls that have succeeded. */
  successes = 0;
  readonly #balancer: Balancer;
  readonly #token: Token;
  readonly #debug: (text: string) => void;
  readonly #learnerAttempts: number;
  /** The endpoints whose connection is being checked. A trial that hangs after a refusal must not hold up the other check. */
  readonly #checked = { afterDelay: new Set<Node>(), afterRefusal: new Set<Node>() };
  /**
   * The simple auth token that was in use when a connection was lost or left, or the JWT of an overdue read. Cleared
   * when a server accepts the token again.
   */
  #unconfirmedToken: string | undefined;
  /** The auth token that was in use when a connection or a stream last broke. */
  #tokenAtOutage: string | undefined;
  #nextReconnect = Deadline.after(0);
  /**
   * True once the only endpoint has led to a member that could not serve. The endpoint may be a load balancer, which
   * keeps sending requests to a member that is cut off. That member would hold a request for seconds, or until its
   * deadline if the token is newer than the member's log. So repeatable calls then ask to be refused instead.
   */
  #avoidsLeaderless = false;

  constructor(balancer: Balancer, token: Token, debug: (text: string) => void, learnerAttempts = LEARNER_ATTEMPTS) {
    this.#learnerAttempts = learnerAttempts;
    this.#balancer = balancer;
    this.#token = token;
    this.#debug = debug;
  }

  /** @param outer given for the second request of a hedge, which continues its call */
  async unary<Req, Res>(
    method: Method<Req, Res>,
    request: Req,
    bounds: CallBounds,
    attempts = new Attempts(method.path, bounds),
    outer?: Hedge<Res>,
  ): Promise<Res> {
    const isSignIn = method.path === AUTHENTICATE;
    const repeatable = isRepeatable(method.path);
    const { deadline, signal } = bounds;
    let renewals = 0;
    let leaderlessRefusals = 0;
    attempts.hasUnknownOutcome ||= outer !== undefined;
    for (let attempt = 0; ; attempt++) {
      const node =
        attempt === 0 && repeatable && this.#mayGoAhead()
          ? this.#balancer.next
          : await (isSignIn ? this.#balancer.ready(bounds) : this.ready(bounds));
      if (this.isClosed) throw clientClosed();
      const { token } = this;
      // Authenticate is sent without the current token, because the server would reject the sign-in if that token has
      // expired.
      const usual = isSignIn ? API_VERSION : this.metadata();
      const needsLeader =
        this.#avoidsLeaderless && leaderlessRefusals < MAX_LEADERLESS_REFUSALS && waitsForLeader(method.path, request);
      const metadata = needsLeader ? { ...usual, ...NEEDS_LEADER } : usual;
      const withinMs = deadline?.remainingMs();
      const responded = this.expectResponse(node, withinMs, () => this.#doubtJwt(method.path, token));
      const sentAtMs = performance.now();
      let hedge: Hedge<Res> | undefined;
      try {
        const response = await node.link.unary(method, request, {
          deadline,
          signal,
          metadata,
          isRepeatable: repeatable,
          hedge: (first) => {
            // Each hedge of a call waits twice as long, so that a slow and costly read is sent only a few times.
            const turnMs = (overdueMsOf(withinMs) / 2) * 2 ** (outer?.depth ?? 0);
            hedge ??= new Hedge(first, outer, { sentAtMs, turnMs }, (stop, own) =>
              this.unary(method, request, { ...bounds, signal: stop }, attempts, own),
            );
          },
          onAnswer() {
            hedge?.cancel();
            outer?.endEarlier();
          },
        });
        responded();
        this.#succeeded(node, method.path);
        return response;
      } catch (error) {
        responded();
        attempts.noteFailure(node.endpoint, error);
        hedge?.noteEndOfFirst();
        if (hedge?.outcome !== undefined) return hedge.outcome;
        hedge?.cancel();
        if (!(error instanceof GrpcError)) throw error;
        this.#debug(`${method.path} at ${node.endpoint.text}, attempt ${attempt}: ${error.message}`);
        if (!isSignIn && (await this.renewToken(error, renewals, bounds, token))) {
          renewals += 1;
          continue;
        }
        // This error was not about the token, so start counting token renewals from 0 again. During a long wait for a
        // member, the token may expire several times.
        renewals = 0;
        if (hasReason(error.details, 'no-leader')) leaderlessRefusals += 1;
        this.failed(node, error);
        if (this.isClosed || !attempts.mayGoOnAfter(error, this.maxLearnerRefusals)) throw error;
        // Tell the user that the call is stuck for lack of a leader or quorum. Each attempt takes seconds to fail, and
        // a call without a deadline may retry for minutes.
        if (deadline?.isFinite !== true && !needsLeader && lacksAgreement(error)) this.stalled();
        // Wait briefly after each round over all endpoints.
        if ((attempt + 1) % this.endpointCount === 0) await pause(jittered(attempts.pauseMs), bounds);
        this.beforeRetry(error);
      }
    }
  }

  /**
   * Returns a connected endpoint to open a stream on. @throws GrpcError if the deadline passes or the signal fires
   * first
   */
  ready(bounds: CallBounds): Promise<Node> {
    if (this.#token.needsSignIn) return this.#token.renew(bounds).then(() => this.#balancer.ready(bounds));
    return this.#isTokenUnconfirmed() ? this.#readyWithNewToken(bounds) : this.#balancer.ready(bounds);
  }

  /**
   * Starts a timer that checks the connection whenever a response is overdue. If the connection is dead, the client
   * leaves it for a working connection.
   * @returns the function to call when the wait has ended
   */
  expectResponse(node: Node, withinMs?: number, onOverdue?: () => void): () => void {
    const overdueMs = overdueMsOf(withinMs);
    const timer = setInterval(() => {
      onOverdue?.();
      // Overdue calls share their checks, because each check may open a connection to every endpoint.
      if (performance.now() < node.checkedAtMs + overdueMs * CHECK_SPACING) return;
      node.checkedAtMs = performance.now();
      void this.#check(node, 'afterDelay', overdueMs / 2);
    }, overdueMs).unref();
    return () => clearInterval(timer);
  }

  get currentNode(): Node {
    return this.#balancer.next;
  }

  get token(): string {
    return this.#token.value;
  }

  get hasUser(): boolean {
    return this.#token.isRenewable;
  }

  /** Opens a stream on a connected endpoint. The caller handles its errors and decides whether to retry. */
  open<Req, Res>(node: Node, method: Method<Req, Res>, bounds: StreamBounds, metadata: Metadata): Call<Req, Res> {
    if (this.isClosed) throw clientClosed();
    // The bidirectional streams, Watch and LeaseKeepAlive, can continue on another connection.
    const isRepeatable = method.requestStream && bounds.keepsConnection !== true;
    const options = { ...bounds, metadata: { ...this.metadata(), ...metadata }, isRepeatable };
    const call = node.link.open(method, options);
    if (isRepeatable && this.#token.hasLogIndex && this.token === this.#tokenAtOutage)
      this.#limitWaitWithOldToken(call);
    return call;
  }

  /** Reports a failed call or stream. If the endpoint caused the failure, the next call uses another endpoint. */
  failed(node: Node, error: GrpcError): void {
    if (isEndpointFault(error)) this.#balancer.failed(node, error);
  }

  /** A single endpoint may be a load balancer. If the member behind it cannot serve, look for another member. */
  beforeRetry(error: GrpcError): void {
    if (error.cause instanceof TransportFailure) this.#tokenAtOutage = this.token;
    const node = this.currentNode;
    if (this.endpointCount > 1 || !node.isConnected) return;
    // An error from an earlier connection says nothing about the connection that has replaced it.
    if (connectionOfError.get(error) !== node.link.connectionId) return;
    // A proxy of requests keeps our connection while the cluster is down for a restore, and answers with 502.
    if (isTransportError(error)) this.#doubtToken();
    if (!isLearnerRefusal(error) && !(lacksAgreement(error) && this.#nextReconnect.hasPassed)) return;
    this.#nextReconnect = Deadline.after(LEADERLESS_RECONNECT_MS);
    this.#avoidsLeaderless = true;
    this.#doubtToken();
    if (isLearnerRefusal(error)) leave(node.link, 'some-refused');
    // A healthy member has no leader either while a frozen leader is replaced, and a new connection could lead to that leader.
    else void this.#check(node, 'afterRefusal', MAX_OVERDUE_MS / 2);
  }

  /** Reports that a long-lived watch or lease renewal makes no progress, so that the user is told why. */
  stalled(): void {
    this.#balancer.stalled();
  }

  get isClosed(): boolean {
    return this.#balancer.isClosed;
  }

  /**
   * How many attempts a call makes while learners refuse it. With several endpoints there is no limit. A single
   * endpoint may be a load balancer, so the client reconnects a few times before it concludes that the endpoint itself
   * is a learner.
   */
  get maxLearnerRefusals(): number {
    return this.endpointCount > 1 ? Number.POSITIVE_INFINITY : this.#learnerAttempts;
  }

  get endpointCount(): number {
    return this.#balancer.nodes.length;
  }

  /**
   * Renews the token if the error says that it is no longer valid.
   * @param rejected the token that was sent, which another call may have replaced already
   * @returns whether to retry the call; the server has processed nothing of it
   * @throws GrpcError when the renewal fails
   */
  async renewToken(error: GrpcError, renewals: number, bounds: CallBounds, rejected = this.token): Promise<boolean> {
    const token = this.#token;
    if (!token.isRenewable)
      return token.value === '' && hasReason(error.details, 'old-auth-revision') && renewals < MAX_AUTH_RETRIES;
    const isStale = isStaleToken(error.details) || hasReason(error.details, 'no-user');
    // In etcd 3.4 and 3.5, a member may reject a simple token that another member issued. Behind a round-robin load
    // balancer, alternating between sign-in and call could send every call to the wrong member. So retry the call
    // several times with the same token before signing in again.
    const tries = token.hasLogIndex && hasReason(error.details, 'invalid-token') ? TRIES_PER_SIMPLE_TOKEN : 1;
    if (!isStale || renewals >= MAX_AUTH_RETRIES * tries) return false;
    if (token.value === rejected && renewals % tries === 0) await token.renew(bounds);
    return true;
  }

  metadata(): Metadata {
    const { value } = this.#token;
    return value === '' ? API_VERSION : { ...API_VERSION, token: value };
  }

  /**
   * With a single endpoint there is nothing to choose, so a repeatable request is sent without waiting for the
   * connection to be established.
   */
  #mayGoAhead(): boolean {
    return !this.isClosed && this.endpointCount === 1 && !this.#token.needsSignIn && !this.#isTokenUnconfirmed();
  }

  #succeeded(node: Node, path: string): void {
    this.successes += 1;
    node.failure = undefined;
    if (path === RANGE) this.#unconfirmedToken = undefined;
  }

  #doubtToken(): void {
    if (this.#token.hasLogIndex) this.#unconfirmedToken = this.token;
  }

  /** etcd 3.3 never answers a read whose JWT is older than the last change of a user or a role. */
  #doubtJwt(path: string, sent: string): void {
    if ((path === RANGE || path === TXN) && sent === this.token && this.#token.isRenewableJwt)
      this.#unconfirmedToken = sent;
  }

  #isTokenUnconfirmed(): boolean {
    if (!this.#balancer.next.isConnected) this.#doubtToken();
    return this.#unconfirmedToken === this.token;
  }

  /**
   * Signs in again after a lost connection, because the cluster may have been restored. A restored cluster does not
   * reject an old simple token, but blocks the call until its log reaches the index in that token. Signing in requires
   * a quorum, so without a quorum the old token is used.
   */
  async #readyWithNewToken(bounds: CallBounds): Promise<Node> {
    await this.#balancer.ready(bounds);
    const waitMs = Math.min((bounds.deadline ?? Deadline.never).remainingMs() / 2, MAX_TOKEN_WAIT_MS);
    if (this.#isTokenUnconfirmed()) {
      await this.#token.renew({ ...bounds, deadline: Deadline.after(waitMs) }).catch(() => undefined);
      // A sign-in returns the same JWT if nothing has changed.
      if (this.#token.isRenewableJwt) this.#unconfirmedToken = undefined;
    }
    return this.#balancer.ready(bounds);
  }

  /**
   * A watch has no deadline, so a restored cluster could block it for good if the sign-in has failed during the outage.
   * The watch opens another stream after this cancellation.
   */
  #limitWaitWithOldToken(call: Pick<Call<never, unknown>, 'headers' | 'cancel'>): void {
    const { token } = this;
    const timer = setTimeout(() => {
      if (this.token === token) this.#doubtToken();
      call.cancel();
    }, OLD_TOKEN_PATIENCE_MS).unref();
    const stop = (): void => clearTimeout(timer);
    call.headers.then(stop, stop);
  }

  async #check(node: Node, kind: 'afterDelay' | 'afterRefusal', graceMs: number): Promise<void> {
    const checked = this.#checked[kind];
    if (checked.has(node) || !node.isConnected) return;
    checked.add(node);
    try {
      const { ConnectionCheck } = await import('./endpoints/liveness.ts');
      if (!node.isConnected) return;
      const isReplaced = await new ConnectionCheck(node, this.#balancer, graceMs, this.metadata())[kind]();
      if (!isReplaced) return;
      this.#doubtToken();
      this.#avoidsLeaderless ||= this.endpointCount === 1;
    } finally {
      checked.delete(node);
    }
  }
}
