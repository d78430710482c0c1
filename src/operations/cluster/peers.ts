/**
 * Reads from one member's metrics whether another member is connected to it. A member may be healthy although this host
 * cannot reach it.
 */
import { sleep } from '../../base/index.ts';
import type { Sample } from '../../client/inspect/index.ts';
import { type FoundMetrics, type MetricsDependencies, readMetricsOf } from './member-metrics.ts';

/**
 * A member whose metrics show which peers are connected to it. It must have a leader. The leader itself is the best
 * choice, because every member sends it messages.
 */
export interface Witness {
  readonly id: bigint;
  readonly leader: bigint;
  readonly metrics: FoundMetrics;
}

/** etcd sends a link heartbeat this often on each stream. There are two streams to each peer. */
const LINK_HEARTBEAT_MS = 5000 / 3;
const STREAMS = 2;
/** A heartbeat may be this late. */
const JITTER_MS = 250;
const OBSERVATION_MS = 5300;
const POLL_MS = 400;

interface Traffic {
  /** Empty for etcd 3.3, which lacks this metric. */
  readonly active: ReadonlyMap<bigint, number>;
  /** Bytes received from each peer. Link heartbeats are counted under the ID 0. */
  readonly received: ReadonlyMap<bigint, number>;
  readonly sent: ReadonlyMap<bigint, number>;
  readonly failed: ReadonlyMap<bigint, number>;
}

/**
 * Finds out from the metrics of one member, the witness, whether it receives messages from each of the given peers. If
 * the witness and a peer are both followers, this takes five seconds.
 * @returns the answer by peer ID. A peer is absent if the metrics are inconclusive.
 */
export async function observePeers(
  { access, inspector }: MetricsDependencies,
  witness: Witness,
  ids: readonly bigint[],
): Promise<ReadonlyMap<bigint, boolean>> {
  const verdicts = new Map<bigint, boolean>();
  const read = (): Promise<Traffic | undefined> =>
    readMetricsOf(inspector, witness.id, witness.metrics.url, access.requestTimeoutMs).then(trafficOf, () => undefined);
  const first = ids.length === 0 ? undefined : await read();
  if (first === undefined || first.active.size + first.received.size === 0) return verdicts;
  // Our embedded server does not count bytes, but its list of active peers is always up to date.
  if (first.received.size === 0) return new Map(ids.map((id) => [id, first.active.get(id) === 1]));
  const startMs = performance.now();
  const history = [first];
  const { signal } = access.freshBounds();
  for (let elapsedMs = 0; elapsedMs < OBSERVATION_MS && verdicts.size < ids.length;) {
    await sleep(Math.min(POLL_MS, OBSERVATION_MS - elapsedMs + 1), signal);
    elapsedMs = performance.now() - startMs;
    const now = signal?.aborted ? undefined : await read();
    if (now === undefined) break;
    history.push(now);
    const isLast = elapsedMs >= OBSERVATION_MS;
    const judge = (id: bigint): boolean | undefined => {
      if (growth(history, 'received', id) > 0) return true;
      if (now.active.size > 0 && now.active.get(id) !== 1) return false;
      if (!isLast) return undefined;
      // A leader and its follower exchange messages all the time, so silence between them means that they are not
      // connected. Two followers exchange only link heartbeats, which need a closer look.
      return witness.leader === witness.id || witness.leader === id ? false : judgeFollower(id, history, elapsedMs);
    };
    for (const id of ids.filter((each) => !verdicts.has(each))) {
      const verdict = judge(id);
      if (verdict !== undefined) verdicts.set(id, verdict);
    }
  }
  return verdicts;
}

const growth = (history: readonly Traffic[], counter: 'received' | 'sent' | 'failed', id: bigint): number =>
  (history.at(-1)?.[counter].get(id) ?? 0) - (history[0]?.[counter].get(id) ?? 0);

/**
 * Decides from one follower's metrics whether another follower is connected to it. The streams to a frozen or unplugged
 * follower still accept writes, and etcd 3.5 and later still list that follower as active. Only the number of link
 * heartbeats reveals its state, and etcd counts the heartbeats of all peers together.
 */
function judgeFollower(id: bigint, history: readonly Traffic[], elapsedMs: number): boolean | undefined {
  const sent = growth(history, 'sent', id);
  const isActive = history.at(-1)?.active.get(id) === 1;
  // If sending to the peer has failed, rely on the list of active peers. etcd counts up to two more heartbeats for a
  // peer that has just died, which would distort the heartbeat size computed below.
  if (sent <= 0 || growth(history, 'failed', id) > 0) return isActive;
  // The size of a heartbeat depends on the release. Derive it from the bytes sent to this peer, which are all
  // heartbeats.
  const step = history.map((_, at) => growth(history.slice(0, at + 1), 'sent', id)).reduce(greatestCommonDivisor);
  const periods = elapsedMs / LINK_HEARTBEAT_MS;
  const size = step / Math.max(1, Math.round((STREAMS * periods * step) / sent));
  const heard = growth(history, 'received', 0n) / size / STREAMS;
  const attached = [...(history.at(-1)?.sent.keys() ?? [])].filter((peer) => growth(history, 'sent', peer) > 0);
  const expectedFromAll = attached.length * Math.floor((elapsedMs - JITTER_MS) / LINK_HEARTBEAT_MS);
  if (heard >= expectedFromAll || heard > (attached.length - 1) * Math.ceil(periods)) return true;
  return attached.filter((peer) => growth(history, 'received', peer) === 0).length === 1 ? false : undefined;
}

const greatestCommonDivisor = (a: number, b: number): number => (b === 0 ? a : greatestCommonDivisor(b, a % b));

/** The peers that a member has known since it started. Before etcd 3.6, these include removed members. */
export function peersIn(samples: readonly Sample[]): { readonly ids: readonly bigint[]; readonly isCurrent: boolean } {
  const known = [...byPeer(samples, 'known_peers', 'Remote')].filter(([, value]) => value === 1);
  if (known.length > 0) return { ids: known.map(([id]) => id), isCurrent: true };
  const { active, sent, failed } = trafficOf(samples);
  const probed = byPeer(samples, 'peer_round_trip_time_seconds_count', 'To');
  return { ids: [...new Set([active, sent, failed, probed].flatMap((each) => [...each.keys()]))], isCurrent: false };
}

const trafficOf = (samples: readonly Sample[]): Traffic => ({
  active: byPeer(samples, 'active_peers', 'Remote'),
  received: byPeer(samples, 'peer_received_bytes_total', 'From'),
  sent: byPeer(samples, 'peer_sent_bytes_total', 'To'),
  failed: byPeer(samples, 'peer_sent_failures_total', 'To'),
});

const byPeer = (samples: readonly Sample[], metric: string, label: string): Map<bigint, number> =>
  new Map(
    samples.flatMap(({ name, labels, value }) => {
      const id = labels.get(label) ?? '';
      return name === `etcd_network_${metric}` && /^[\da-f]{1,16}$/.test(id)
        ? [[BigInt(`0x${id}`), value] as const]
        : [];
    }),
  );
