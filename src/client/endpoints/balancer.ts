import { childController, Deadline, sleep } from '../../base/index.ts';
import { GrpcError, StatusCode } from '../../protocol/grpc/index.ts';
import type { CallBounds } from '../api.ts';
import { type Departure, leave } from './leave.ts';
import type { Link, Node } from './node.ts';
import { boundsError, jittered, pause, within } from '../pause.ts';
import { clientClosed, isRefused, misconfigured, needsOtherCertificate, refused } from '../retry.ts';

/** How long to wait for one endpoint to connect before connecting to the next one in parallel. */
const HEAD_START_MS = 50;
/**
 * If every endpoint has a certificate error, a call fails after this time. Waiting longer is pointless, because nobody
 * replaces a certificate during a short command.
 */
const CERTIFICATE_PATIENCE_MS = 1000;
/** Each failed call moves on to the next endpoint. Without this pause, each would also dial the members that are down. */
const REDIAL_PAUSE_MS = 500;
const FIRST_WAIT_MS = 25;
const LONGEST_WAIT_MS = 1000;
/** A wait without a deadline is reported after this many seconds. */
const SECONDS_BEFORE_NOTICE = 5;

/** A connection attempt shared by several calls. It is aborted when no call waits for it any more. */
interface Race {
  readonly winner: Promise<Node>;
  readonly stop: AbortController;
  waiters: number;
}

/** Callbacks that report the progress of connecting, and the setting that ends it early. */
export interface BalancerListener {
  readonly givesUpIfRefused?: boolean | undefined;
  /**
   * Called when every endpoint has failed to connect or to serve requests. The balancer then tries all endpoints again.
   */
  readonly roundFailed?: () => void;
  readonly connected?: () => void;
  /**
   * Called when a call without a deadline has waited five seconds, either for the client's first connection or because
   * every endpoint has a certificate error. There is one exception: if the client has never connected, certificate
   * errors fail the call instead. A client that has connected before keeps waiting, because the certificates may be
   * renewed.
   */
  readonly longWait?: (() => void) | undefined;
}

/**
 * Chooses the endpoint for each call. Calls use the same endpoint until it fails, then the next one. If an endpoint is
 * slow to connect, the next one is tried in parallel and the first to connect is used.
 */
export class Balancer {
  readonly #nodes: Node[];
  readonly #listener: BalancerListener;
  #turn: number;
  #race: Race | undefined;
  #isClosed = false;
  #hasConnected = false;
  #isWaitReported = false;

  /** @param first index of the endpoint to try first */
  constructor(nodes: readonly Node[], first: number, listener: BalancerListener = {}) {
    this.#nodes = [...nodes];
    this.#turn = first;
    this.#listener = listener;
  }

  /** Called whenever an endpoint connects, including connections that a call opened without the balancer. */
  noteConnection(): void {
    this.#hasConnected = true;
    this.#isWaitReported = false;
  }

  get nodes(): readonly Node[] {
    return this.#nodes;
  }

  add(node: Node): void {
    this.#nodes.push(node);
  }

  /**
   * Removes an endpoint. Its calls in flight fail as if the connection was lost. The last endpoint must not be removed.
   */
  remove(node: Node): void {
    const current = this.next;
    this.#nodes.splice(this.#nodes.indexOf(node), 1);
    this.#moveTo(current);
    leave(node.link, 'removed');
  }

  /** Makes a node the current one, or falls back to the first node if it has been removed meanwhile. */
  #moveTo(node: Node): void {
    this.#turn = Math.max(this.#nodes.indexOf(node), 0);
  }

  /** The current endpoint, connected or not. */
  get next(): Node {
    const node = this.nodes[this.#turn];
    if (node === undefined) throw new RangeError('a balancer without endpoints');
    return node;
  }

  /**
   * Returns a connected endpoint, and waits for a connection if necessary. @throws GrpcError if the deadline passes or
   * the signal fires first
   */
  async ready(bounds: CallBounds): Promise<Node> {
    const over = this.#isClosed ? clientClosed() : boundsError(bounds);
    if (over !== undefined) throw over;
    const node = this.next;
    if (node.isConnected) return node;
    const race = this.#join();
    try {
      return await this.#waitFor(race.winner, bounds);
    } catch (error) {
      await this.#recordTroubles();
      throw error;
    } finally {
      race.waiters -= 1;
      if (race.waiters === 0) race.stop.abort();
    }
  }

  /**
   * Waits for the first endpoint to connect, until the deadline passes or the signal fires. Gives up after about one
   * second if every endpoint has a certificate error.
   */
  async #waitFor(winner: Promise<Node>, bounds: CallBounds): Promise<Node> {
    const { deadline } = bounds;
    if (deadline?.isFinite !== true) return this.#waitWithoutDeadline(winner, bounds);
    for (;;) {
      const next = Deadline.after(CERTIFICATE_PATIENCE_MS);
      try {
        return await within(winner, { ...bounds, deadline: next.min(deadline) });
      } catch (error) {
        const isOver = deadline.hasPassed || !next.hasPassed || boundsError(bounds) !== undefined;
        if (isOver || this.nodes.every(({ failure }) => needsOtherCertificate(failure))) throw error;
      }
    }
  }

  async #waitWithoutDeadline(winner: Promise<Node>, bounds: CallBounds): Promise<Node> {
    const { longWait } = this.#listener;
    if (longWait === undefined) return within(winner, bounds);
    for (let seconds = 1; ; seconds++) {
      const next = Deadline.after(CERTIFICATE_PATIENCE_MS);
      try {
        return await within(winner, { ...bounds, deadline: next });
      } catch (error) {
        if (!next.hasPassed || boundsError(bounds) !== undefined) throw error;
        if (this.#isClosed) throw clientClosed();
      }
      const isCertificate = this.nodes.every(({ failure }) => needsOtherCertificate(failure));
      if (isCertificate && !this.#hasConnected) throw misconfigured();
      if (seconds >= SECONDS_BEFORE_NOTICE && (isCertificate || !this.#hasConnected) && !this.#isWaitReported) {
        this.#isWaitReported = true;
        longWait();
      }
    }
  }

  /** Records the failure and, if this is the current endpoint, moves to the next one. */
  failed(node: Node, failure: GrpcError): void {
    // A timeout without a cause explains nothing, so it must not overwrite an earlier failure of the endpoint.
    const tellsNothing = failure.code === StatusCode.DeadlineExceeded && failure.cause === undefined;
    if (!tellsNothing || node.failure === undefined) node.failure = failure;
    if (this.next === node) this.#turn = (this.#turn + 1) % this.nodes.length;
  }

  /**
   * Leaves the connection of `node`, and continues with `replacement`, which may be the same endpoint. A load balancer
   * could send a new connection to the failed member again, so the connection of the trial is kept.
   */
  replace(node: Node, cause: Departure, replacement: Node, trial: Link): void {
    if (this.#isClosed || !this.#nodes.includes(replacement)) return;
    this.#moveTo(replacement);
    leave(node.link, cause);
    const connection = replacement.isConnected ? undefined : trial.handOver();
    if (connection === undefined) return;
    leave(replacement.link, 'outrun');
    replacement.link.adopt(connection);
  }

  /** Reports that endpoints are connected but do not serve requests. */
  stalled(): void {
    this.#listener.roundFailed?.();
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Cancels every call and every pending connection attempt. */
  close(): void {
    this.#isClosed = true;
    this.#race?.stop.abort();
    for (const node of this.nodes) node.drop();
  }

  /**
   * Records why each endpoint is not connected. Call this before aborting the connection attempt, because aborting
   * discards the reason.
   */
  async #recordTroubles(): Promise<void> {
    await Promise.all(
      this.nodes.map(async (node) => {
        node.failure = (await node.connectionError()) ?? node.failure;
      }),
    );
  }

  #join(): Race {
    if (this.#race === undefined) {
      const stop = new AbortController();
      const winner = this.#connectAny(stop.signal);
      const race: Race = { winner, stop, waiters: 0 };
      this.#race = race;
      const forget = (): void => {
        if (this.#race === race) this.#race = undefined;
      };
      winner.then(forget, forget);
      stop.signal.addEventListener('abort', forget);
    }
    this.#race.waiters += 1;
    return this.#race;
  }

  async #connectAny(signal: AbortSignal): Promise<Node> {
    for (let waitMs = FIRST_WAIT_MS; ; waitMs = Math.min(2 * waitMs, LONGEST_WAIT_MS)) {
      const winner = await this.#round(signal);
      if (winner !== undefined) return winner;
      const over = boundsError({ signal });
      if (over !== undefined) throw over;
      if (this.#listener.givesUpIfRefused && this.nodes.every(({ failure }) => isRefused(failure)))
        throw refused(this.next.failure);
      this.#listener.roundFailed?.();
      await pause(jittered(waitMs), { signal });
    }
  }

  /**
   * Tries every endpoint once. Each attempt starts when all earlier ones have failed, or HEAD_START_MS after the
   * previous one.
   */
  async #round(signal: AbortSignal): Promise<Node | undefined> {
    const hasConnection = this.nodes.some(({ isConnected }) => isConnected);
    const order = [...this.nodes.slice(this.#turn), ...this.nodes.slice(0, this.#turn)].filter(
      (node) => !hasConnection || node.isConnected || node.nextDial.hasPassed,
    );
    using over = childController(signal);
    const runners: Promise<Node | undefined>[] = [];
    const underway = new Set<Node>();
    // An endpoint that is connected but did not serve, such as a learner, wins against every slow connection. If it
    // also ended the other attempts, the next round would begin them anew, and no other endpoint would ever win.
    const unserving = new Set(order.filter((node) => node.isConnected && node.failure !== undefined));
    const take = (winner: Node): Node => this.#take(winner, unserving.has(winner) ? [] : underway);
    for (const node of order) {
      if (signal.aborted) return undefined;
      underway.add(node);
      runners.push(this.#connect(node, over.signal).finally(() => underway.delete(node)));
      const settled = await Promise.race([firstOf(runners), sleep(HEAD_START_MS, over.signal)]);
      if (settled !== undefined) return take(settled);
    }
    const winner = await firstOf(runners);
    return winner && take(winner);
  }

  #take(winner: Node, losers: Iterable<Node>): Node {
    // One endpoint has connected. Close the slower connection attempts, so that no unused connections stay open. (If no
    // endpoint connected because the wait was aborted, the attempts stay open and are reused.)
    for (const loser of losers) leave(loser.link, 'outrun');
    winner.failure = undefined;
    this.#listener.connected?.();
    this.#moveTo(winner);
    return winner;
  }

  async #connect(node: Node, signal: AbortSignal): Promise<Node | undefined> {
    try {
      await node.link.connect({ signal });
      return node;
    } catch (error) {
      if (signal.aborted) return undefined;
      node.failure = error;
      node.nextDial = Deadline.after(REDIAL_PAUSE_MS);
      return undefined;
    }
  }
}

/** Resolves with the first node that connects, or with undefined when all have failed. */
function firstOf(runners: readonly Promise<Node | undefined>[]): Promise<Node | undefined> {
  return new Promise((resolve) => {
    for (const runner of runners) void runner.then((node) => node && resolve(node));
    void Promise.all(runners).then(() => resolve(undefined));
  });
}
