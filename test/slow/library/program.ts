/** A program that uses every feature of the client while members and connections fail. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Change, connect, type Etcd, EtcdError, type Held, type Lease } from '../../../src/library/index.ts';
import { Follower } from './follower.ts';

export const TTL_SECONDS = 5;
/** A request times out after 5 s. The rest is a margin for a busy machine. */
const LONGEST_CALL_MS = 30_000;

/** Sees the state of all programs on one cluster, in order to detect violated guarantees. */
export class Observer {
  /** Descriptions of the violations that were found. */
  readonly faults: string[] = [];
  readonly holders = { lock: new Set<Held>(), election: new Set<Held>() };
  readonly leases = new Map<string, Lease>();
  readonly written: string[] = [];
}

export class Program {
  /** How many times the program has completed each activity. */
  readonly counts = { put: 0, update: 0, lock: 0, election: 0, lease: 0, change: 0 };
  readonly follower = new Follower();
  readonly #name: string;
  readonly #etcd: Etcd;
  readonly #observer: Observer;
  readonly #stop = new AbortController();
  readonly #watchStop = new AbortController();
  readonly #tasks: Promise<void>[] = [];
  #lease: Lease | undefined;

  private constructor(name: string, etcd: Etcd, observer: Observer) {
    this.#name = name;
    this.#etcd = etcd;
    this.#observer = observer;
  }

  static async start(name: string, endpoints: readonly string[], observer: Observer): Promise<Program> {
    const program = new Program(name, await connect({ endpoints }), observer);
    program.#run('put', () => program.#put());
    program.#run('update', () => program.#update());
    program.#run('lease', () => program.#hold());
    program.#run('watch', () => program.#watch());
    program.#run('lock', () => program.#takeTurns('lock'));
    program.#run('election', () => program.#takeTurns('election'));
    return program;
  }

  /** The lease that the program currently holds. */
  get lease(): Lease | undefined {
    return this.#lease;
  }

  /** Stops all activities except the watch. */
  async finish(): Promise<void> {
    this.#stop.abort();
    await Promise.all(this.#tasks);
  }

  async close(): Promise<void> {
    this.#stop.abort();
    this.#watchStop.abort();
    await this.#etcd.close();
  }

  #fault(text: string): void {
    this.#observer.faults.push(`${this.#name}: ${text}`);
  }

  #run(task: string, work: () => Promise<void>): void {
    const done = work().catch((error: unknown) => this.#fault(`${task} failed: ${String(error)}`));
    if (task !== 'watch') this.#tasks.push(done);
  }

  /** A request may fail while members are down, but it must then fail in time and with a reason. */
  async #call<T>(name: string, request: (onAnswer: () => void) => Promise<T>): Promise<T | undefined> {
    let beganMs = performance.now();
    const endWait = (): void => {
      const tookMs = performance.now() - beganMs;
      if (tookMs > LONGEST_CALL_MS) this.#fault(`${name} took ${tookMs} ms`);
      beganMs += tookMs;
    };
    try {
      return await request(endWait);
    } catch (error) {
      const isExpected = error instanceof EtcdError && ['timeout', 'unavailable'].includes(error.reason);
      if (!isExpected) this.#fault(`${name} failed: ${String(error)}`);
      return undefined;
    } finally {
      endWait();
    }
  }

  async #put(): Promise<void> {
    const key = `data/${this.#name}`;
    for (let value = 1; !this.#stop.signal.aborted; value++) {
      const revision = await this.#call('put', () => this.#etcd.put(key, String(value)));
      if (revision === undefined) continue;
      this.counts.put += 1;
      this.#observer.written.push(`${revision} ${key} ${value}`);
      await sleep(10);
    }
  }

  async #update(): Promise<void> {
    // An update repeats for as long as other programs get ahead of it, so only each attempt has to end in time.
    const increment = (onAnswer: () => void) =>
      this.#etcd.update('data/counter', (old = '0') => {
        onAnswer();
        return String(Number(old) + 1);
      });
    while (!this.#stop.signal.aborted) {
      const value = await this.#call('update', increment);
      if (value !== undefined) this.counts.update += 1;
      await sleep(50);
    }
  }

  /** Holds a lease with one key until the lease is lost. */
  async #hold(): Promise<void> {
    for (let turn = 0; !this.#stop.signal.aborted; turn++) {
      const lease = await this.#call('lease', () => this.#etcd.lease(TTL_SECONDS));
      if (lease === undefined) continue;
      const key = `data/leases/${this.#name}-${turn}`;
      this.#observer.leases.set(key, lease);
      // Ignore errors, because the server may end the lease before this put.
      await this.#etcd.put(key, '', { lease }).catch(() => undefined);
      this.#lease = lease;
      this.counts.lease += 1;
      await sleep(2 ** 30, undefined, { signal: AbortSignal.any([lease.lost, this.#stop.signal]) }).catch(
        () => undefined,
      );
      this.#observer.leases.delete(key);
      await lease.revoke();
    }
  }

  /** Acquires and releases a lock or a leadership in a loop. */
  async #takeTurns(kind: 'lock' | 'election'): Promise<void> {
    const { signal } = this.#stop;
    const options = { ttlSeconds: TTL_SECONDS, signal };
    const work = (held: Held): Promise<void> => this.#holdAlone(kind, held);
    while (!signal.aborted) {
      const turn = kind === 'lock' ? this.#etcd.withLock(kind, work, options) : this.#etcd.lead(kind, work, options);
      await turn.catch((error: unknown) => {
        const wasLost = kind === 'lock' && String(error).includes('was lost during its work');
        if (!signal.aborted && !wasLost) this.#fault(`${kind} failed: ${String(error)}`);
      });
    }
  }

  async #holdAlone(kind: 'lock' | 'election', held: Held): Promise<void> {
    const holders = this.#observer.holders[kind];
    const leave = (): void => void holders.delete(held);
    if (held.signal.aborted) return;
    holders.add(held);
    held.signal.addEventListener('abort', leave);
    // Real programs would run in separate processes. Let due timers run, so that the previous holder can notice its
    // loss.
    await sleep(1);
    if (holders.size > 1) this.#fault(`${kind}: ${holders.size} holders at once`);
    const fence = {
      if: [{ key: held.key, exists: true }],
      do: [{ put: `data/${kind}`, value: String(held.revision) }],
    } as const;
    for (let write = 0; write < 2 && !held.signal.aborted; write++) {
      await this.#etcd.transaction(fence, { signal: held.signal }).catch(() => undefined);
      await sleep(20);
    }
    if (!held.signal.aborted) this.counts[kind] += 1;
    leave();
  }

  async #watch(): Promise<void> {
    const { signal } = this.#watchStop;
    while (!signal.aborted) {
      const changes = await this.#call('watch', () => this.#etcd.watch({ prefix: '' }, { initial: true, signal }));
      if (changes === undefined) continue;
      this.follower.begin();
      try {
        for await (const change of changes) this.#see(change);
      } catch (error) {
        if (!(error instanceof EtcdError) || error.reason !== 'compacted') throw error;
      }
    }
  }

  readonly #fences = new Map<string, bigint>();

  #see(change: Change): void {
    this.counts.change += 1;
    const fault = this.follower.take(change);
    if (fault !== undefined) this.#fault(`watch: ${fault}`);
    const { key } = change;
    if (change.type === 'delete') {
      const lease = this.#observer.leases.get(key);
      // Check only after due timers have run, so that the holder can notice its loss.
      setTimeout(() => {
        if (lease?.lost.aborted === false && this.#observer.leases.has(key))
          this.#fault(`${key} is gone before its lease is lost`);
      }, 1);
    } else if (key === 'data/counter' && change.entry.value !== String(change.entry.version)) {
      this.#fault(`the counter is ${change.entry.value} after ${change.entry.version} changes`);
    } else if (key === 'data/lock' || key === 'data/election') {
      const [fence, before = 0n] = [BigInt(change.entry.value), this.#fences.get(key)];
      if (fence < before) this.#fault(`${key}: holder ${fence} writes after holder ${before}`);
      this.#fences.set(key, fence);
    }
  }
}
