import type { FileSystem, LogSink } from '../base/index.ts';
import { formatId } from '../base/etcd/member-ids.ts';
import { Channel } from '../protocol/grpc/index.ts';
import { Member, MemberRemovedError, REMOVAL_GRACE_MS } from '../server/member/index.ts';
import { type Listener, serveMember, type Served, type ServeOptions, type ServerTls } from '../server/api/index.ts';
import type { ClientFaults } from './client-faults.ts';
import type { EmbeddedClock } from './cluster-clock.ts';
import { methodsAfter } from './emulation.ts';
import { MemberGate } from './gate.ts';
import { coversLocalhost } from './cluster-tls.ts';
import { MemberClock } from './member-clock.ts';
import type { MemberNetwork } from './network/index.ts';
import type { ListenSettings, Settings } from './settings.ts';
import { IMITATED_SERIES } from '../base/etcd/releases.ts';

/** The configuration of a member, which stays the same across restarts. */
export interface ProcessSetup {
  readonly name: string;
  readonly peerUrl: string;
  /** Where to listen; undefined for no listener. Port 0 picks a free port. */
  readonly listen: ListenSettings | undefined;
  readonly directory: string;
  readonly files: FileSystem;
  readonly clock: EmbeddedClock;
  /** Called when the member has started again, resumed or joined the cluster. */
  readonly contactPeers: () => void;
  readonly network: MemberNetwork;
  readonly clientFaults: ClientFaults;
  readonly tls: ServerTls | undefined;
  readonly randomInt: (bound: number) => number;
  readonly log: LogSink;
  readonly settings: Settings;
}

/** The cluster that a member creates or joins on its first start. */
export interface Beginning {
  readonly initialCluster: ReadonlyMap<string, readonly string[]>;
  readonly initialClusterState: 'new' | 'existing';
}

/** One run of a member, from opening its listener to closing its files. It corresponds to one etcd process. */
export class MemberProcess {
  readonly served: Served;
  readonly channel: Channel;
  readonly #setup: ProcessSetup;
  readonly #gate: MemberGate;
  readonly #clock: MemberClock;
  #member: Member | undefined;
  #isPaused = false;
  #isOver = false;
  #isRemoved = false;
  /** Aborts when a leader that is being stopped has to give up waiting for the other members. */
  readonly #hurry = new AbortController();
  #closed: Promise<void> | undefined;

  private constructor(setup: ProcessSetup, gate: MemberGate, clock: MemberClock, served: Served) {
    this.#setup = setup;
    this.#gate = gate;
    this.#clock = clock;
    this.served = served;
    this.channel = new Channel({ kind: 'unix', path: setup.name }, { connect: () => served.connect() });
  }

  /** Opens the listener first, so that the member can publish its port. Requests wait until `begin` has finished. */
  static async listen(setup: ProcessSetup): Promise<MemberProcess> {
    const { listen, tls, settings } = setup;
    const gate = new MemberGate(setup.clientFaults, settings.series, setup.clock);
    const clock = new MemberClock(setup.clock.members);
    const listeners: Listener[] = listen ? [listenerOf(listen, tls !== undefined)] : [];
    const { maxRequestBytes } = settings.limits;
    let process: MemberProcess | undefined;
    const served = await serveMember(gate, {
      listeners,
      metrics: () => (process === undefined ? [] : process.#peerMetrics()),
      clock,
      logger: setup.log,
      electionTimeoutMs: settings.electionTimeoutMs,
      access: { cors: [], hostWhitelist: [], needsLocalOrigin: true },
      without: methodsAfter(settings.series),
      ...(tls && { tls, commonNames: false }),
      ...(maxRequestBytes !== undefined && { maxRequestBytes }),
    });
    return (process = new MemberProcess(setup, gate, clock, served));
  }

  /**
   * Provides the metric that says which peers this member is connected to. It normally comes from the TCP peer
   * transport, which embedded members do not use. `doctor` needs it to judge members that it cannot reach directly.
   */
  #peerMetrics(): ReturnType<NonNullable<ServeOptions['metrics']>> {
    const id = this.#member?.id ?? 0n;
    const samples = [...(this.#setup.network.at(id)?.peerStates() ?? [])].map(([peer, isActive]) => ({
      labels: { Local: formatId(id), Remote: formatId(peer) },
      value: Number(isActive),
    }));
    return [{ name: 'etcd_network_active_peers', type: 'gauge', help: '1 if the peer is reachable.', samples }];
  }

  get clientUrl(): string | undefined {
    const [address] = this.served.addresses;
    if (address?.kind !== 'tcp') return undefined;
    const { tls, listen } = this.#setup;
    if (tls === undefined) return `http://${address.host}:${address.port}`;
    // Prefer localhost, because etcd3 gives the host to Node.js as the TLS server name, and Node.js 26 refuses an IP
    // address there. Other processes verify the host, so for them the certificate has to have that name.
    const needsAddress = listen?.isForOthers === true && (listen.isHostChosen || !coversLocalhost(tls.cert));
    return `https://${needsAddress ? address.host : 'localhost'}:${address.port}`;
  }

  get port(): number | undefined {
    const [address] = this.served.addresses;
    return address?.kind === 'tcp' ? address.port : undefined;
  }

  /**
   * The running member.
   * @throws Error if it has not started
   */
  get member(): Member {
    if (this.#member === undefined) throw new Error(`member ${this.#setup.name} has not started`);
    return this.#member;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /**
   * Starts the member, which continues from its log, or creates or joins a cluster.
   * @param restarts the number of the member's earlier runs
   * @param removed called when the member learns of its removal from the cluster. The caller must then stop it.
   */
  async begin(
    { initialCluster, initialClusterState }: Beginning,
    restarts: number,
    removed: () => void,
  ): Promise<void> {
    const { name, peerUrl, settings, network, randomInt, log } = this.#setup;
    this.#member = await Member.start({
      name,
      peerUrls: [peerUrl],
      // A member must publish a client URL. Without a listener, it publishes a URL whose host name never resolves.
      clientUrls: [this.clientUrl ?? `http://${name}.invalid:2379`],
      initialCluster,
      initialClusterState,
      storage: { dataDir: this.#setup.directory, files: this.#setup.files },
      clock: this.#clock,
      network,
      randomInt,
      log,
      heartbeatMs: settings.heartbeatMs,
      electionTicks: settings.electionTicks,
      ...(settings.series !== IMITATED_SERIES && { version: `${settings.series}.0` }),
      // A pause between the batches of a compaction would last until the clock advances.
      ...(this.#setup.clock.isVirtual && { restarts, compactionPauseMs: 0 }),
      unsavedPassword: settings.unsavedPassword,
      ...settings.limits,
    });
    this.#gate.open(this.#member);
    void this.#member.whenEnded.then((reason) => {
      this.#isRemoved = reason instanceof MemberRemovedError;
      return this.#isRemoved ? removed() : undefined;
    });
  }

  /** Has no effect on a member that is being stopped, because the call that stops it has to end. */
  pause(): void {
    if (this.#isOver) return;
    this.#isPaused = true;
    this.#clock.pause();
    this.#gate.pause();
    this.#setup.network.at(this.member.id)?.hold();
  }

  resume(): void {
    this.#isPaused = false;
    this.#setup.network.at(this.member.id)?.release();
    this.#gate.resume();
    this.#clock.resume();
  }

  /** Stops the member gracefully. */
  async stop(): Promise<void> {
    if (this.#isOver) return;
    if (this.#isPaused) this.resume();
    this.#isOver = true;
    const { network } = this.#setup;
    void this.#hurryWhenDone();
    await this.#member?.stop({ signal: this.#hurry.signal, canLead: (id) => network.at(id)?.isHeld === false });
    // The response to the request that has removed this member may not have been sent yet.
    await this.#close(this.#isRemoved ? REMOVAL_GRACE_MS : 0);
  }

  /** Makes a present or later `stop` skip the leadership transfer. */
  skipHandover(): void {
    this.#hurry.abort();
  }

  /** Stops the member immediately, even if `stop` is in progress. */
  async kill(): Promise<void> {
    this.#isOver = true;
    this.#gate.shut();
    const killed = this.#member?.kill();
    // The member waits for its file operations in progress, which may yield through timers.
    this.#clock.resume();
    await killed;
    await this.#close(0);
  }

  /** Ends a stopping leader's wait for the other members as soon as waiting longer cannot help them. */
  async #hurryWhenDone(): Promise<void> {
    const { clock, network } = this.#setup;
    if (this.#isRemoved) {
      await network.at(this.member.id)?.whenRemovalIsKnown();
      // The last messages still have to reach the queues of the paused members.
      await clock.catchUp();
    } else if (clock.isVirtual) await clock.whenStill();
    else return;
    this.#hurry.abort();
  }

  #close(graceMs: number): Promise<void> {
    const close = async (): Promise<void> => {
      this.#gate.shut();
      if (graceMs > 0) await this.served.close(graceMs);
      this.channel.close();
      await this.served.close();
      this.#clock.stop();
    };
    return (this.#closed ??= close());
  }
}

const listenerOf = ({ host, port, isForOthers }: ListenSettings, secure: boolean): Listener => ({
  address: { kind: 'tcp', host, port },
  secure,
  holdsProcess: isForOthers,
});
