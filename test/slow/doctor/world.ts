/** A real cluster that goes through a sequence. The faults and doctor's view concern its first member. */
import type { ChildProcess } from 'node:child_process';
import type { Server } from 'node:net';
import { type Host, initialCluster, Scene } from '../../integration/operations/doctor/incidents/scene.ts';
import type { EtcdRelease } from '../../support/binaries.ts';
import type { Fault, Setup, Truth } from '../../support/doctor-judge/truth.ts';
import { eventually } from '../../support/until.ts';
import { Supervised } from './supervised.ts';

const QUOTA_BYTES = 4_000_000;

export class World {
  readonly setup: Setup;
  readonly scene: Scene;
  readonly member: Supervised;
  /** The other members of the member list. */
  peers: Host[];
  process: Truth['process'] = 'down';
  readonly standing = new Set<Fault>();
  readonly happened = new Set<Fault>();
  readonly logged = new Set<Fault>();
  recentCrashes = 0;
  /** The program that has taken the member's peer port. */
  squatter: Server | undefined;
  /** The client whose watch delays a shutdown. */
  watcher: ChildProcess | undefined;

  constructor(setup: Setup, release: EtcdRelease) {
    this.setup = setup;
    this.scene = new Scene(release);
    this.member = new Supervised(this.scene, setup.wrapper);
    this.peers = setup.size === 1 ? [] : [this.scene.host(2), this.scene.host(3)];
  }

  get host(): Host {
    return this.member.host;
  }

  get hosts(): Host[] {
    return [this.host, ...this.peers];
  }

  get isHealthy(): boolean {
    return this.standing.size === 0;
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

  cause(...faults: Fault[]): void {
    for (const set of [this.standing, this.happened, this.logged]) for (const fault of faults) set.add(fault);
  }

  async start(): Promise<void> {
    this.member.start();
    await this.host.serves();
    this.member.reportReady();
    this.process = 'running';
    for (const fault of ['stop', 'kill', 'port', 'flag', 'pre-start'] as const) this.standing.delete(fault);
  }

  async stop(): Promise<void> {
    if (this.process === 'running') this.member.beginStop();
    this.watcher?.kill('SIGKILL');
    await this.member.finishStop();
    this.process = 'down';
    // A log without systemd's lines does not tell a planned stop from the signal of a failed probe.
    if (this.setup.wrapper === 'systemd') this.recentCrashes = 0;
    else this.happened.add('loop');
  }

  /** Runs Go's etcdctl once at a member. Returns undefined if it fails. */
  ask(host: Host, ...args: string[]): Promise<string | undefined> {
    return this.scene.go(`--endpoints=${host.clientUrl}`, ...args).catch(() => undefined);
  }

  /** Whether an election or the end of a shutdown has happened since `epoch` was called. */
  async hasChanged(epoch: string): Promise<boolean> {
    return (this.process === 'stopping' && !this.host.process.alive) || (await this.epoch()) !== epoch;
  }

  /** The raft term, if the member can lose an election. */
  async epoch(): Promise<string> {
    const isAsked = this.process === 'running' && this.peers.length > 0 && !this.standing.has('quorum');
    const status = isAsked ? await this.ask(this.host, 'endpoint', 'status', '-w=json') : '';
    return /"raftTerm":\d+/.exec(status ?? '')?.[0] ?? '';
  }

  /** Waits until Go's etcdctl sees the state that the steps have aimed at, and returns what it has seen. */
  settle(): Promise<Truth> {
    const shouldServe = this.process === 'running' && !this.standing.has('quorum');
    return eventually(async () => {
      const truth = await this.#observe(shouldServe);
      const hasAlarm = shouldServe && this.standing.has('quota');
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
    if (serves && !this.standing.has('peer')) for (const peer of this.peers) await peer.go('get', 'probe');
    const { process, standing, happened, logged } = this;
    return {
      process,
      serves,
      writes,
      hasAlarm,
      standing: [...standing],
      happened: [...happened],
      logged: [...logged],
      recentCrashes: this.recentCrashes,
      endsOfPod: this.member.endsOfPod,
    };
  }

  async end(): Promise<void> {
    this.squatter?.close();
    this.watcher?.kill('SIGKILL');
    await this.scene.end();
  }
}
