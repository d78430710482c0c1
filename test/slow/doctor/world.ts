/** A real cluster that goes through a sequence. The faults and doctor's view concern its first member. */
import type { ChildProcess } from 'node:child_process';
import type { Server } from 'node:net';
import { type Host, initialCluster, Scene } from '../../integration/operations/doctor/incidents/scene.ts';
import type { EtcdRelease } from '../../support/servers/binaries.ts';
import { Ledger } from '../../support/doctor-judge/ledger.ts';
import type { Setup, Truth } from '../../support/doctor-judge/truth.ts';
import { eventually } from '../../support/until.ts';
import { Supervised } from './supervised.ts';

const QUOTA_BYTES = 4_000_000;

export class World {
  readonly setup: Setup;
  readonly scene: Scene;
  readonly member: Supervised;
  /** The other members of the member list. */
  peers: Host[];
  readonly ledger: Ledger;
  /** The program that has taken the member's peer port. */
  squatter: Server | undefined;
  /** The client whose watch delays a shutdown. */
  watcher: ChildProcess | undefined;

  constructor(setup: Setup, release: EtcdRelease) {
    this.setup = setup;
    this.scene = new Scene(release);
    this.member = new Supervised(this.scene, setup);
    this.ledger = new Ledger(setup);
    this.peers = setup.size === 1 ? [] : [this.scene.host(2), this.scene.host(3)];
  }

  get host(): Host {
    return this.member.host;
  }

  get hosts(): Host[] {
    return [this.host, ...this.peers];
  }

  get isHealthy(): boolean {
    return this.ledger.isHealthy;
  }

  async begin(): Promise<void> {
    const { release, isQuiet, seed, size } = this.setup;
    const flags = {
      'initial-cluster': initialCluster(this.hosts),
      'quota-backend-bytes': String(QUOTA_BYTES),
      'max-wals': '1',
      // A single member cannot lose an election, so it can start faster.
      ...(size === 1 && { 'heartbeat-interval': '40', 'election-timeout': '200' }),
      ...(release !== '3.3' && { 'log-level': isQuiet ? 'warn' : 'info' }),
      ...(release === '3.4' && (isQuiet || seed % 2 === 0) && { logger: 'zap' }),
    };
    for (const peer of this.peers) peer.start(flags);
    this.member.edit(flags);
    await this.start();
  }

  async start(): Promise<void> {
    const startMs = Date.now();
    this.member.start();
    await this.host.serves();
    this.member.reportReady();
    this.ledger.noteStart(startMs);
  }

  async stop(): Promise<void> {
    if (this.ledger.process === 'running') this.member.beginStop();
    this.watcher?.kill('SIGKILL');
    await this.member.finishStop();
    this.ledger.noteStop('down');
  }

  /** Runs Go's etcdctl once at a member. Returns undefined if it fails. */
  ask(host: Host, ...args: string[]): Promise<string | undefined> {
    return this.scene.go(`--endpoints=${host.clientUrl}`, ...args).catch(() => undefined);
  }

  /** Adds what has happened by itself since `settle` returned `truth` and `epoch` was called. */
  async truthAfter(truth: Truth, epoch: string): Promise<Truth> {
    const { standing } = this.ledger.books;
    const hasEnded = truth.process === 'stopping' && !this.host.process.alive;
    const election = (await this.epoch()) === epoch ? [] : ['election' as const];
    return {
      ...truth,
      process: hasEnded ? 'down' : truth.process,
      standing: [...standing, ...election],
      happened: [...truth.happened, ...election],
    };
  }

  /** The raft term, if the member can lose an election. */
  async epoch(): Promise<string> {
    const isAsked = this.ledger.process === 'running' && this.peers.length > 0 && !this.ledger.standing.has('quorum');
    const status = isAsked ? await this.ask(this.host, 'endpoint', 'status', '-w=json') : '';
    return /"raftTerm":\d+/.exec(status ?? '')?.[0] ?? '';
  }

  /** Waits until Go's etcdctl sees the state that the steps have aimed at, and returns what it has seen. */
  settle(): Promise<Truth> {
    const shouldServe = this.ledger.process === 'running' && !this.ledger.standing.has('quorum');
    return eventually(async () => {
      const truth = await this.#observe(shouldServe);
      const hasAlarm = shouldServe && this.ledger.standing.has('quota');
      const isSettled =
        truth.serves === shouldServe && truth.hasAlarm === hasAlarm && truth.writes === (shouldServe && !hasAlarm);
      if (!isSettled) throw new Error(`the cluster has not settled: ${JSON.stringify(truth)}`);
      return truth;
    });
  }

  async #observe(shouldServe: boolean): Promise<Truth> {
    const patience = shouldServe ? [] : ['--dial-timeout=300ms', '--command-timeout=300ms'];
    const serves = (await this.ask(this.host, ...patience, 'get', 'probe')) !== undefined;
    const writes = serves && (await this.ask(this.host, 'put', 'probe', 'x')) !== undefined;
    const hasAlarm = serves && !writes && /NOSPACE/.test((await this.ask(this.host, 'alarm', 'list')) ?? '');
    // A kubelet or a load balancer asks this all the time.
    if (serves) await fetch(`${this.host.metricsUrl}/health`).then((answer) => answer.text());
    if (serves && !this.ledger.standing.has('peer')) for (const peer of this.peers) await peer.go('get', 'probe');
    return { ...this.ledger.books, serves, writes, hasAlarm, ...this.member.counts };
  }

  async end(): Promise<void> {
    this.squatter?.close();
    this.watcher?.kill('SIGKILL');
    await this.scene.end();
  }
}
