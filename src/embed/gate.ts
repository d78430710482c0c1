import type { Caller, MemberApi, WatchSession, WatchSink } from '../server/member/index.ts';
import { etcdErrors } from '../protocol/wire/etcd-error.ts';
import type { ResponseHeader } from '../protocol/wire/index.ts';
import type { ClientFaults } from './client-faults.ts';
import type { EmbeddedClock } from './cluster-clock.ts';
import { responseOf, type Series } from './emulation.ts';
import { GatedWatch } from './gated-watch.ts';
import { IMITATED_SERIES } from '../base/etcd/releases.ts';

const NO_HEADER: ResponseHeader = { cluster_id: 0n, member_id: 0n, revision: 0n, raft_term: 0n };

type Faults = Pick<ClientFaults, 'isActive' | 'admit'>;
type Call = (...args: readonly unknown[]) => Promise<unknown>;

/**
 * Passes client requests to a member that may be starting, running, paused or stopped. The member's port is opened
 * before the member starts, because the member needs the port number for its client URL. Requests that arrive in
 * between wait here until the member has started.
 */
export class MemberGate implements MemberApi {
  readonly kv: MemberApi['kv'] = this.#group('kv');
  readonly lease: MemberApi['lease'] = this.#group('lease');
  readonly cluster: MemberApi['cluster'] = this.#group('cluster');
  readonly maintenance: MemberApi['maintenance'] = this.#group('maintenance');
  readonly auth: MemberApi['auth'] = this.#group('auth');
  readonly #faults: Faults | undefined;
  readonly #series: Series;
  readonly #clock: EmbeddedClock | undefined;
  #member: MemberApi | undefined;
  #isPaused = false;
  #isShut = false;
  readonly #waiting: (() => void)[] = [];
  readonly #watches = new Set<GatedWatch>();
  readonly #leaderListeners = new Set<() => void>();
  #unsubscribe: () => void = () => undefined;

  /** @param series the release of etcd that the member emulates */
  constructor(faults?: Faults, series: Series = IMITATED_SERIES, clock?: EmbeddedClock) {
    this.#faults = faults;
    this.#series = series;
    this.#clock = clock;
  }

  /** Connects the started member and processes the waiting requests. */
  open(member: MemberApi): void {
    this.#member = member;
    this.#unsubscribe = member.onLeaderChange(() => {
      for (const listener of this.#leaderListeners) listener();
    });
    this.#goOn();
  }

  pause(): void {
    this.#isPaused = true;
    for (const watch of this.#watches) watch.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#goOn();
  }

  /** Rejects all waiting and future requests. */
  shut(): void {
    this.#isShut = true;
    this.#unsubscribe();
    this.#goOn();
  }

  watch(caller: Caller, sink: WatchSink): WatchSession {
    const watch: GatedWatch = new GatedWatch(sink, () => this.#watches.delete(watch));
    this.#watches.add(watch);
    const begin = (): void => {
      if (this.#member !== undefined && !this.#isShut) watch.begin(this.#member, caller);
      else watch.refuse(etcdErrors.stopped());
    };
    if (this.#isOpen) begin();
    else this.#waiting.push(begin);
    return watch;
  }

  header(): ResponseHeader {
    return this.#member?.header() ?? NO_HEADER;
  }

  watcherCounts(): ReturnType<NonNullable<MemberApi['watcherCounts']>> {
    return this.#member?.watcherCounts?.() ?? { all: 0, behind: 0, streams: 0, waitingEvents: 0 };
  }

  isAuthEnabled(): boolean {
    return this.#member?.isAuthEnabled?.() ?? false;
  }

  clusterVersion(): string | undefined {
    return this.#member?.clusterVersion?.();
  }

  hasLeader(): boolean {
    return this.#member?.hasLeader() ?? false;
  }

  alarms(): ReturnType<MemberApi['alarms']> {
    return this.#member?.alarms() ?? [];
  }

  isLearner(): boolean {
    return this.#member?.isLearner() ?? false;
  }

  onLeaderChange(listener: () => void): () => void {
    this.#leaderListeners.add(listener);
    return () => void this.#leaderListeners.delete(listener);
  }

  get #isOpen(): boolean {
    return this.#isShut || (this.#member !== undefined && !this.#isPaused);
  }

  #goOn(): void {
    if (!this.#isOpen) return;
    for (const watch of this.#watches) watch.resume();
    for (const go of this.#waiting.splice(0)) go();
  }

  /** Returns the methods of one service. Requests and responses wait while the member is not available. */
  #group<Name extends 'kv' | 'lease' | 'cluster' | 'maintenance' | 'auth'>(name: Name): MemberApi[Name] {
    const calls = new Map<string | symbol, Call>();
    const callOf = (method: string | symbol): Call => {
      const known = calls.get(method);
      if (known !== undefined) return known;
      const call: Call = async (...args) => {
        if (this.#faults?.isActive === true) await this.#faults.admit();
        const held = this.#clock?.admit();
        if (held) await held;
        if (!this.#isOpen) await this.#opened();
        if (this.#member === undefined || this.#isShut) throw etcdErrors.stopped();
        const service: object = this.#member[name];
        const answer: unknown = await Reflect.get(service, method)(...args);
        if (this.#isPaused) await this.#opened();
        return responseOf(this.#series, `${name}.${String(method)}`, answer);
      };
      calls.set(method, call);
      return call;
    };
    return new Proxy(Object.create(null), { get: (_, method) => callOf(method) });
  }

  #opened(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }
}
