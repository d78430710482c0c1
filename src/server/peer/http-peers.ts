import type { IncomingMessage, ServerResponse } from 'node:http';
import { assert, type Clock, type LogSink, messageOf } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { Metrics } from '../metrics/index.ts';
import type { PeerIdentity, PeerLink, PeerNetwork, PeerReceiver, RemoteCluster, Version } from '../member/index.ts';
import type { Message } from '../raft/index.ts';
import { askCluster, askPeer } from './ask.ts';
import { PeerError } from './errors.ts';
import { handlePeerRequest } from './handler.ts';
import { answer } from './host.ts';
import { goVersionOf, header, parseId, type PeerInfo, peerUrlsOf } from './headers.ts';
import { Peer } from './peer.ts';
import { Remote } from './remote.ts';
import { Dialer } from './request.ts';
import type { PeerTls } from './tls-agent.ts';
import { sendSnapshot } from './send-snapshot.ts';
import { PeerUrls } from './urls.ts';

export interface HttpPeersOptions {
  readonly clock: Clock;
  readonly log: LogSink;
  /** The metrics to update. Default: a private instance. */
  readonly metrics?: Metrics;
  /** This member's version, such as `3.7.0`. */
  readonly version: string;
  /** Returns the TLS settings for https URLs. Called for each request, because files can be replaced. */
  readonly tls: () => PeerTls | undefined;
  /** A stream is closed if nothing is received on it for this long. Default: 5,000, as in etcd. */
  readonly readTimeoutMs?: number;
  /** The local address of outgoing connections. Default: chosen by the operating system. */
  readonly localAddress?: string | undefined;
}

const READ_TIMEOUT_MS = 5_000;
/**
 * A snapshot may be silent for this many read timeouts, because its receiver syncs gigabytes before it responds. There
 * has to be a limit, because raft sends nothing else to that member until the transfer has ended.
 */
const READ_TIMEOUTS_PER_SNAPSHOT = 12;

/** A member's HTTP transport to peers that run in other processes. */
export class HttpPeers implements PeerNetwork {
  readonly #options: HttpPeersOptions;
  readonly #dialer: Dialer;
  #link: HttpLink | undefined;

  constructor(options: HttpPeersOptions) {
    this.#options = options;
    const { tls, localAddress, readTimeoutMs = READ_TIMEOUT_MS } = options;
    this.#dialer = new Dialer({ tls, localAddress, idleTimeoutMs: readTimeoutMs });
  }

  join(self: PeerIdentity, receiver: PeerReceiver): PeerLink {
    assert(this.#link === undefined, 'an HTTP network supports one member');
    this.#link = new HttpLink(self, receiver, this.#dialer, this.#options);
    return this.#link;
  }

  async clusterAt(peerUrls: readonly string[]): Promise<RemoteCluster> {
    const reasons: string[] = [];
    for (const url of peerUrls) {
      try {
        return await askCluster(this.#dialer, url);
      } catch (error) {
        reasons.push(messageOf(error));
      }
    }
    throw new PeerError('unreachable', reasons.join('; ') || 'no peer URL is known');
  }

  /** Answers a request to one of this member's peer URLs. */
  async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (this.#link === undefined) return answer(response, 503, 'the member is starting');
    await this.#link.handle(request, response);
  }

  close(): void {
    this.#link?.close();
    this.#dialer.close();
  }
}

class HttpLink implements PeerLink {
  readonly #self: PeerIdentity;
  readonly #receiver: PeerReceiver;
  readonly #dialer: Dialer;
  readonly #options: HttpPeersOptions;
  readonly #metrics: Metrics;
  readonly #snapshotTimeoutMs: number;
  readonly #peers = new Map<bigint, Peer>();
  readonly #remotes = new Map<bigint, Remote>();
  /** Kept apart from the peers, because installing a snapshot removes all peers and adds them again. */
  readonly #goVersions = new Map<bigint, Version | undefined>();
  #isClosed = false;

  constructor(self: PeerIdentity, receiver: PeerReceiver, dialer: Dialer, options: HttpPeersOptions) {
    this.#self = self;
    this.#receiver = receiver;
    this.#dialer = dialer;
    this.#options = options;
    this.#metrics = options.metrics ?? new Metrics();
    this.#snapshotTimeoutMs = READ_TIMEOUTS_PER_SNAPSHOT * (options.readTimeoutMs ?? READ_TIMEOUT_MS);
  }

  send(messages: readonly Message[]): void {
    for (const m of messages) (this.#peers.get(m.to) ?? this.#remotes.get(m.to))?.send(m);
    // Flush at once, so that the other members process the messages while this member applies entries.
    for (const m of messages) this.#peers.get(m.to)?.flush();
  }

  async sendSnapshot(m: Message, image: Parameters<PeerLink['sendSnapshot']>[1]): Promise<void> {
    const peer = this.#peers.get(m.to);
    if (peer === undefined) throw new PeerError('unreachable', 'the receiver of a snapshot is not a peer');
    const { log, clock } = this.#options;
    const route = {
      dialer: this.#dialer,
      urls: peer.urls,
      localInfo: this.#localInfo,
      log,
      idleTimeoutMs: this.#snapshotTimeoutMs,
    };
    await peer.status.metrics.sendingSnapshot(Number(image.sizeBytes), clock, () => sendSnapshot(route, m, image));
  }

  ask(id: bigint): ReturnType<PeerLink['ask']> {
    return askPeer(this.#dialer, this.#peers.get(id)?.urls ?? new PeerUrls([]), this.#localInfo);
  }

  addPeer(id: bigint, peerUrls: readonly string[]): void {
    if (!this.#isNew(id)) return;
    this.#forgetRemote(id);
    const { clock, log, readTimeoutMs = READ_TIMEOUT_MS } = this.#options;
    this.#peers.set(
      id,
      new Peer({
        id,
        peerUrls,
        localInfo: this.#localInfo,
        dialer: this.#dialer,
        clock,
        log,
        metrics: this.#metrics,
        receiver: this.#receiver,
        streamHeartbeatMs: readTimeoutMs / 3,
      }),
    );
  }

  updatePeer(id: bigint, peerUrls: readonly string[]): void {
    this.#peers.get(id)?.urls.update(peerUrls);
  }

  removePeer(id: bigint): void {
    this.#peers.get(id)?.close();
    this.#peers.delete(id);
  }

  activeSince(id: bigint): number | undefined {
    return this.#peers.get(id)?.status.activeSinceMs;
  }

  goVersions(): Version[] {
    return [...this.#peers.keys()].flatMap((id) => this.#goVersions.get(id) ?? []);
  }

  async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const from = parseId(header(request.headers, 'X-Server-From'));
    if (from !== undefined && this.#peers.has(from)) this.#goVersions.set(from, goVersionOf(request.headers));
    const host = {
      localInfo: this.#localInfo,
      receiver: this.#receiver,
      peer: (id: bigint) => this.#peers.get(id),
      learnSender: () => this.#learn(from, peerUrlsOf(request.headers)),
      isRemoved: (id: bigint) => this.#receiver.isRemoved(id),
      snapshotTimeoutMs: this.#snapshotTimeoutMs,
      log: this.#options.log,
      clock: this.#options.clock,
      metrics: this.#metrics,
    };
    await handlePeerRequest(host, request, response);
  }

  close(): void {
    this.#isClosed = true;
    for (const peer of [...this.#peers.values(), ...this.#remotes.values()]) peer.close();
    this.#peers.clear();
    this.#remotes.clear();
  }

  /** A closed link takes no new peers, because their connections and timers would keep the process alive. */
  #isNew(id: bigint): boolean {
    return !this.#isClosed && id !== this.#self.id && !this.#peers.has(id);
  }

  #learn(id: bigint | undefined, peerUrls: readonly string[]): void {
    if (id === undefined || peerUrls.length === 0 || !this.#isNew(id) || this.#receiver.isRemoved(id)) return;
    const known = this.#remotes.get(id);
    if (known) return known.update(peerUrls);
    const { clock, log } = this.#options;
    const shared = { localInfo: this.#localInfo, dialer: this.#dialer, metrics: this.#metrics };
    this.#remotes.set(id, new Remote({ ...shared, id, peerUrls, clock, log, receiver: this.#receiver }));
    const fields = {
      'local-member-id': formatId(this.#self.id),
      'remote-peer-id': formatId(id),
      'remote-peer-urls': peerUrls,
    };
    log({ level: 'info', message: 'added new remote peer', fields });
  }

  #forgetRemote(id: bigint): void {
    this.#remotes.get(id)?.close();
    this.#remotes.delete(id);
  }

  readonly #localInfo = (): PeerInfo => ({ ...this.#self, version: this.#options.version });
}
