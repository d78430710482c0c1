import { type Clock, onRelease, secondsSince } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import type { Metrics } from '../metrics/index.ts';

/** Metrics about the traffic with one peer. */
export class PeerMetrics {
  readonly #metrics: Metrics;
  readonly #local: string;
  readonly #remote: string;

  constructor(metrics: Metrics, localId: bigint, remoteId: bigint) {
    this.#metrics = metrics;
    this.#local = formatId(localId);
    this.#remote = formatId(remoteId);
  }

  reached(): void {
    this.#metrics.set('etcd_network_active_peers', 1, this.#local, this.#remote);
  }

  lost(): void {
    this.#metrics.set('etcd_network_active_peers', 0, this.#local, this.#remote);
    this.#metrics.add('etcd_network_disconnected_peers_total', 1, this.#local, this.#remote);
  }

  sent(bytes: number): void {
    this.#metrics.add('etcd_network_peer_sent_bytes_total', bytes, this.#remote);
  }

  notSent(): void {
    this.#metrics.add('etcd_network_peer_sent_failures_total', 1, this.#remote);
  }

  received(bytes: number): void {
    this.#metrics.add('etcd_network_peer_received_bytes_total', bytes, this.#remote);
  }

  probed(seconds: number): void {
    this.#metrics.observe('etcd_network_peer_round_trip_time_seconds', seconds, this.#remote);
  }

  async sendingSnapshot(bytes: number, clock: Clock, send: () => Promise<void>): Promise<void> {
    const [metrics, to, sinceMs] = [this.#metrics, this.#remote, clock.nowMs()];
    metrics.add('etcd_network_snapshot_send_inflights_total', 1, to);
    using _inFlight = onRelease(() => metrics.add('etcd_network_snapshot_send_inflights_total', -1, to));
    try {
      await send();
      this.sent(bytes);
      metrics.add('etcd_network_snapshot_send_success', 1, to);
      metrics.observe('etcd_network_snapshot_send_total_duration_seconds', secondsSince(clock, sinceMs), to);
    } catch (error) {
      this.notSent();
      metrics.add('etcd_network_snapshot_send_failures', 1, to);
      throw error;
    }
  }

  async receivingSnapshot(clock: Clock, receive: () => Promise<void>): Promise<void> {
    const [metrics, from, sinceMs] = [this.#metrics, this.#remote, clock.nowMs()];
    metrics.add('etcd_network_snapshot_receive_inflights_total', 1, from);
    using _inFlight = onRelease(() => metrics.add('etcd_network_snapshot_receive_inflights_total', -1, from));
    try {
      await receive();
      metrics.add('etcd_network_snapshot_receive_success', 1, from);
      metrics.observe('etcd_network_snapshot_receive_total_duration_seconds', secondsSince(clock, sinceMs), from);
    } catch (error) {
      metrics.add('etcd_network_snapshot_receive_failures', 1, from);
      throw error;
    }
  }
}
