/**
 * Distinguishes a slow request from a dead connection or a member without a leader. Loaded when a response is overdue,
 * or when a member has no leader.
 */
import { Deadline } from '../../base/index.ts';
import { GrpcError, type Metadata, type Method } from '../../protocol/grpc/index.ts';
import { kv } from '../../protocol/wire/services/kv.ts';
import type { Balancer } from './balancer.ts';
import type { Departure } from './leave.ts';
import type { Link, Node } from './node.ts';
import { pause, within } from '../pause.ts';
import { isEndpointFault, isTimedOut } from '../retry.ts';

const PROBE_TIMEOUT_MS = 3000;
/**
 * A stuck member still sends HTTP/2 control frames, but these are small. If more than this many bytes are received, a
 * real response is arriving.
 */
const MAX_CONTROL_BYTES = 512;
/** A load balancer of requests hardly ever sends this many probes at once to the same member. */
const PROBES_OF_ONE_MEMBER = 8;

/**
 * A probe that needs no permission, disk or quorum. HTTP/2 PING is unsuitable, because servers close connections that
 * ping too often.
 */
const healthCheck: Method<undefined, undefined> = {
  path: '/grpc.health.v1.Health/Check',
  requestStream: false,
  responseStream: false,
  encode: () => new Uint8Array(0),
  decode: () => undefined,
};

/**
 * A probe that also shows whether the member can read its database. Used only if the client has another endpoint to
 * switch to.
 */
const smallestRead: Method<undefined, undefined> = {
  ...healthCheck,
  path: kv.range.path,
  encode: () => kv.range.encode({ key: Uint8Array.of(0), serializable: true, count_only: true }),
};

/** A learner, a member without a leader and a proxy whose member is down all refuse a probe. That is not silence. */
type ProbeResult = 'serving' | 'refused' | 'unanswered';

/** One check of an endpoint's current connection. The client leaves that connection only for a connection that works. */
export class ConnectionCheck {
  readonly #suspect: Node;
  readonly #connectionId: symbol | undefined;
  readonly #balancer: Balancer;
  readonly #graceMs: number;
  readonly #probe: (link: Link) => Promise<ProbeResult>;

  /** @param graceMs how long the connection may take to answer a probe */
  constructor(suspect: Node, balancer: Balancer, graceMs: number, metadata: Metadata) {
    this.#suspect = suspect;
    this.#connectionId = suspect.link.connectionId;
    this.#balancer = balancer;
    this.#graceMs = graceMs;
    this.#probe = (link) => probe(link, balancer.nodes.length > 1 ? smallestRead : healthCheck, metadata);
  }

  /** Checks a connection on which a response is overdue. @returns whether the connection was replaced */
  async afterDelay(): Promise<boolean> {
    const { link } = this.#suspect;
    const { bytesRead } = link;
    const { nodes } = this.#balancer;
    let own: ProbeResult | undefined;
    const answer = this.#probe(link).then((result) => (own = result));
    await this.#inGrace(answer);
    if (own === 'serving' || !this.#isInUse) return false;
    if (own === 'refused') return this.#replace(nodes, this.#probe, () => this.#extentOfRefusals());

    // Count received bytes too, because the probe's response may be queued behind a large response.
    const isSilent = (): boolean => own !== 'serving' && link.bytesRead - bytesRead <= MAX_CONTROL_BYTES;
    if (isSilent()) {
      // A load balancer may send the trial to the silent member too, so a single endpoint then gets a second trial.
      const candidates = nodes.length > 1 ? nodes : [...nodes, ...nodes];
      return this.#replace(candidates, this.#probe, async () => {
        if (own === 'refused') return this.#extentOfRefusals();
        return isSilent() ? 'silent' : undefined;
      });
    }

    // If a later probe overtakes the first probe by far, a load balancer has sent the first probe to a silent member.
    const isOvertaken =
      own === undefined &&
      (await this.#inGrace(this.#probe(link))) === 'serving' &&
      (await this.#inGrace(answer)) === undefined;
    // The trial only connects. After a third probe, round robin would send the next request to the silent member again.
    return isOvertaken && this.#replace([this.#suspect], connectOnly, async () => 'some-lost');
  }

  /** Looks for another member behind an endpoint that has led to a member without a leader. */
  afterRefusal(): Promise<boolean> {
    // Connecting first gives a slow link the usual time for its handshake.
    const test = (trial: Link) => trial.connect().then(() => this.#probe(trial));
    return this.#replace([this.#suspect], test, () => this.#extentOfRefusals());
  }

  get #isInUse(): boolean {
    return this.#suspect.isConnected && this.#suspect.link.connectionId === this.#connectionId;
  }

  /**
   * Opens a new connection to each candidate, and continues with the first connection that works. A candidate that is
   * listed twice gets its second trial after the grace period.
   * @param judge tells at that moment why the old connection is left, or returns undefined if it has recovered
   */
  async #replace(
    candidates: readonly Node[],
    test: (trial: Link) => Promise<ProbeResult>,
    judge: () => Promise<Departure | undefined>,
  ): Promise<boolean> {
    if (!this.#isInUse) return false;
    const trials = candidates.map((node) => ({ node, trial: node.openTrial() }));
    const stop = new AbortController();
    try {
      const winner = await Promise.any(
        trials.map(async (each, at) => {
          if (candidates.indexOf(each.node) < at) await pause(this.#graceMs, { signal: stop.signal });
          if ((await test(each.trial)) !== 'serving') throw new Error('not serving');
          return each;
        }),
      ).catch(() => undefined);
      stop.abort();
      if (winner === undefined || !this.#isInUse) return false;
      const cause = await judge();
      if (cause === undefined || !this.#isInUse) return false;
      this.#balancer.replace(this.#suspect, cause, winner.node, winner.trial);
      return true;
    } finally {
      for (const { node, trial } of trials) node.closeTrial(trial);
    }
  }

  /**
   * etcd cancels the watches of a member only after three election timeouts without a leader. If the whole connection
   * leads to that member, a live map should not call itself current for so long.
   */
  async #extentOfRefusals(): Promise<Departure> {
    const probes = Array.from({ length: PROBES_OF_ONE_MEMBER }, () => this.#probe(this.#suspect.link));
    const results = await this.#inGrace(Promise.all(probes));
    return results?.every((result) => result === 'refused') ? 'all-refused' : 'some-refused';
  }

  #inGrace<T>(answer: Promise<T>): Promise<T | undefined> {
    return within(answer, { deadline: Deadline.after(this.#graceMs) }).catch(() => undefined);
  }
}

async function connectOnly(trial: Link): Promise<ProbeResult> {
  await trial.connect({ deadline: Deadline.after(PROBE_TIMEOUT_MS) });
  return 'serving';
}

async function probe(link: Link, method: Method<undefined, undefined>, metadata: Metadata): Promise<ProbeResult> {
  const options = { deadline: Deadline.after(PROBE_TIMEOUT_MS), metadata: { ...metadata, hasleader: 'true' } };
  try {
    await link.unary(method, undefined, options);
    return 'serving';
  } catch (error) {
    if (!(error instanceof GrpcError)) throw error;
    if (isTimedOut(error) || !link.connected) return 'unanswered';
    // An error such as Unimplemented or PermissionDenied still proves that the member responds.
    return isEndpointFault(error) ? 'refused' : 'serving';
  }
}
