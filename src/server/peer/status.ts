import type { Clock, LogSink } from '../../base/index.ts';
import type { PeerMetrics } from './peer-metrics.ts';
import { formatId } from '../../base/etcd/member-ids.ts';

/**
 * Maximum number of different reasons that are logged while a peer is unreachable. Without this limit, an error text
 * that changes with every attempt could fill the log.
 */
const MAX_REASONS = 8;

/** Whether a peer is reachable, according to all connections to it. */
export class PeerStatus {
  /** Metrics about the traffic with the peer. */
  readonly metrics: PeerMetrics;
  readonly #clock: Clock;
  readonly #log: LogSink;
  readonly #peer: { readonly 'local-member-id': string; readonly 'remote-peer-id': string };
  #activeSinceMs: number | undefined;
  readonly #reported = new Set<string>();

  constructor(clock: Clock, log: LogSink, metrics: PeerMetrics, localId: bigint, remoteId: bigint) {
    this.metrics = metrics;
    this.#clock = clock;
    this.#log = log;
    this.#peer = { 'local-member-id': formatId(localId), 'remote-peer-id': formatId(remoteId) };
  }

  /** The time at which the peer last became reachable. Undefined while the peer is unreachable. */
  get activeSinceMs(): number | undefined {
    return this.#activeSinceMs;
  }

  /** Logs a change of a stream with etcd's exact message, because startup scripts wait for that message. */
  logStream(change: 'established' | 'lost', side: 'reader' | 'writer', name: string): void {
    this.#log({
      level: change === 'lost' ? 'warn' : 'info',
      message: `${change} TCP streaming connection with remote peer`,
      fields: { [`stream-${side}-type`]: name === 'message' ? 'stream Message' : 'stream MsgApp v2', ...this.#peer },
    });
  }

  activate(): void {
    if (this.#activeSinceMs !== undefined) return;
    this.#activeSinceMs = this.#clock.nowMs();
    this.#reported.clear();
    this.metrics.reached();
    this.#log({ level: 'info', message: 'peer became active', fields: { 'peer-id': this.#peer['remote-peer-id'] } });
  }

  /**
   * Marks the peer as unreachable. Each reason is logged only once until the peer is reachable again.
   * @param action the failed operation, such as `stream message: read`
   */
  deactivate(action: string, reason: string): void {
    const wasActive = this.#activeSinceMs !== undefined;
    this.#activeSinceMs = undefined;
    if (wasActive) this.metrics.lost();
    // Remove the URL, so that the same error on different connections counts as one reason.
    const cause = reason.replace(/^\w+:\/\/\S+: /, '');
    if (!wasActive && (this.#reported.has(cause) || this.#reported.size >= MAX_REASONS)) return;
    this.#reported.add(cause);
    const fields = { ...this.#peer, action, error: reason };
    this.#log({
      level: 'warn',
      message: wasActive ? 'peer became inactive (message send to peer failed)' : 'peer cannot be reached',
      fields,
    });
  }
}
