/** A member that cannot be reached from here may be healthy. The metrics of another member tell whether it is connected. */
import { Deadline } from '../../base/index.ts';
import type { Sample } from '../../client/inspect/index.ts';
import { type FoundMetrics, type MetricsDependencies, readMetricsOf } from './member-metrics.ts';
import { sleep } from './sleep.ts';

/** A member that follows a leader, and its metrics. The leader is the best one: it hears from all others. */
export interface Witness {
  readonly id: bigint;
  readonly leader: bigint;
  readonly metrics: FoundMetrics;
}

/** etcd drops the connection to a silent peer after 5 seconds. */
export const PEER_TIMEOUT_MS = 5300;
const POLL_MS = 400;
/** In 3.3, each peer has two streams, which carry three link heartbeats each within the timeout. */
const LINK_HEARTBEAT_BYTES = 2 * 3 * 28;

interface Traffic {
  /** Empty in 3.3. */
  readonly active: ReadonlyMap<bigint, number>;
  /** Link heartbeats are counted for the ID 0. */
  readonly received: ReadonlyMap<bigint, number>;
  readonly sent: ReadonlyMap<bigint, number>;
}

/**
 * Finds out whether a member is connected to each of some peers. Between followers that takes `PEER_TIMEOUT_MS`.
 * @param noticedBy from when on the witness has noticed a peer that was silent at the start of the operation
 * @returns by ID; a peer is absent if the metrics do not tell
 */
export async function observePeers(
  { access, inspector }: MetricsDependencies,
  witness: Witness,
  ids: readonly bigint[],
  noticedBy: Deadline = Deadline.after(PEER_TIMEOUT_MS),
): Promise<ReadonlyMap<bigint, boolean>> {
  const verdicts = new Map<bigint, boolean>();
  const read = (): Promise<Traffic | undefined> =>
    readMetricsOf(inspector, witness.id, witness.metrics.url, access.requestTimeoutMs).then(trafficOf, () => undefined);
  const first = ids.length === 0 ? undefined : await read();
  if (first === undefined || first.active.size + first.received.size === 0) return verdicts;
  // An embedded member counts no bytes, and knows the state of its peers without delay.
  if (first.received.size === 0) return new Map(ids.map((id) => [id, first.active.get(id) === 1]));
  const end = Deadline.after(PEER_TIMEOUT_MS);
  const { signal } = access.freshBounds();
  for (let isLast = false; !isLast && verdicts.size < ids.length; ) {
    await sleep(Math.min(POLL_MS, end.remainingMs()), signal);
    if (signal?.aborted) break;
    isLast = end.hasPassed;
    const now = await read();
    if (now === undefined) break;
    const growth = (counter: 'received' | 'sent', id: bigint): number =>
      (now[counter].get(id) ?? 0) - (first[counter].get(id) ?? 0);
    const judge = (id: bigint): boolean | undefined => {
      if (growth('received', id) > 0) return true;
      if (now.active.size > 0 && now.active.get(id) !== 1) return false;
      // Only the leader and its followers exchange messages.
      if (witness.leader === witness.id || witness.leader === id) return isLast ? false : undefined;
      if (now.active.size > 0) return isLast || noticedBy.hasPassed ? true : undefined;
      return isLast ? judgeByLinkHeartbeats(id, [...now.sent.keys()], growth) : undefined;
    };
    for (const id of ids.filter((each) => !verdicts.has(each))) {
      const verdict = judge(id);
      if (verdict !== undefined) verdicts.set(id, verdict);
    }
  }
  return verdicts;
}

/** A stream to a frozen or unplugged peer still accepts writes. Only its missing link heartbeats show its state. */
function judgeByLinkHeartbeats(
  id: bigint,
  peers: readonly bigint[],
  growth: (counter: 'received' | 'sent', id: bigint) => number,
): boolean | undefined {
  const attached = peers.filter((peer) => growth('sent', peer) > 0);
  if (!attached.includes(id)) return false;
  if (growth('received', 0n) >= attached.length * LINK_HEARTBEAT_BYTES) return true;
  return attached.filter((peer) => growth('received', peer) === 0).length === 1 ? false : undefined;
}

/** The peers that a member has had since its start. Before 3.6, removed members stay among them. */
export function peersIn(samples: readonly Sample[]): { readonly ids: readonly bigint[]; readonly isCurrent: boolean } {
  const known = [...byPeer(samples, 'known_peers', 'Remote')].filter(([, value]) => value === 1);
  if (known.length > 0) return { ids: known.map(([id]) => id), isCurrent: true };
  const { active, sent } = trafficOf(samples);
  const failed = byPeer(samples, 'peer_sent_failures_total', 'To');
  const probed = byPeer(samples, 'peer_round_trip_time_seconds_count', 'To');
  return { ids: [...new Set([active, sent, failed, probed].flatMap((each) => [...each.keys()]))], isCurrent: false };
}

const trafficOf = (samples: readonly Sample[]): Traffic => ({
  active: byPeer(samples, 'active_peers', 'Remote'),
  received: byPeer(samples, 'peer_received_bytes_total', 'From'),
  sent: byPeer(samples, 'peer_sent_bytes_total', 'To'),
});

const byPeer = (samples: readonly Sample[], metric: string, label: string): Map<bigint, number> =>
  new Map(
    samples.flatMap(({ name, labels, value }) => {
      const id = labels.get(label) ?? '';
      return name === `etcd_network_${metric}` && /^[\da-f]+$/.test(id) ? [[BigInt(`0x${id}`), value] as const] : [];
    }),
  );
