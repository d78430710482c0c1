import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';
import type { Caller } from '../../../../src/server/member/index.ts';
import { Member, type MemberOptions } from '../../../../src/server/member/index.ts';
import { RangeRequest as RangeCodec } from '../../../../src/protocol/wire/gen/rpc/kv.ts';
import type { PutRequest, RangeRequest, RangeResponse } from '../../../../src/protocol/wire/index.ts';
import { LoopBack } from './loop-back.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
export const text = (value: Uint8Array | undefined): string => new TextDecoder().decode(value);

export const ANYONE: Caller = {};

export const put = (key: string, value: string, lease = 0n): PutRequest => ({
  key: bytes(key),
  value: bytes(value),
  lease,
  prev_kv: false,
  ignore_value: false,
  ignore_lease: false,
});

export const range = (key: string, fields: Partial<RangeRequest> = {}): RangeRequest =>
  RangeCodec.fromPartial({ key: bytes(key), ...fields });

export const valueOf = ({ kvs }: RangeResponse): string | undefined =>
  kvs[0] === undefined ? undefined : text(kvs[0].value);

/** Returns a pseudo-random number generator for a seed. */
export function randomFrom(seed: number): (bound: number) => number {
  let state = seed >>> 0;
  return (bound) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
}

/** Runs all pending work without advancing the clock. */
export async function settle(rounds = 30): Promise<void> {
  for (let i = 0; i < rounds; i++) await new Promise<void>((resolve) => setImmediate(resolve));
}

export type SomeOptions = Partial<MemberOptions>;

/** A virtual clock that counts its active timers. */
export class CountingClock extends VirtualClock {
  readonly #pending = new Set<object>();

  get pending(): number {
    return this.#pending.size;
  }

  override after(delayMs: number, callback: () => void): () => void {
    const timer = {};
    this.#pending.add(timer);
    const cancel = super.after(delayMs, () => {
      this.#pending.delete(timer);
      callback();
    });
    return () => {
      this.#pending.delete(timer);
      cancel();
    };
  }
}

/** Members on one virtual clock. */
export class Lab {
  readonly clock = new CountingClock();
  readonly network = new LoopBack(this.clock);
  readonly members: Member[] = [];
  readonly #seed: number;
  readonly #options = new Map<Member, MemberOptions>();
  readonly #releases: (readonly [Member, () => void])[] = [];

  constructor(seed = 1) {
    this.#seed = seed;
  }

  /** Starts a cluster and waits until it has a leader and all members are published. */
  static async start(
    size: number,
    options: SomeOptions | ((lab: Lab, i: number) => SomeOptions) = {},
    seed = 1,
  ): Promise<Lab> {
    const lab = new Lab(seed);
    const initialCluster = new Map(Array.from({ length: size }, (_, i) => [`m${i}`, [peerUrl(i)]]));
    for (let i = 0; i < size; i++)
      await lab.add({
        ...lab.options(i),
        initialCluster,
        ...(typeof options === 'function' ? options(lab, i) : options),
      });
    await lab.until(() => lab.members.every((member) => member.hasLeader()));
    await lab.wait(Promise.all(lab.members.map(({ whenReady }) => whenReady)));
    return lab;
  }

  options(i: number): MemberOptions {
    return {
      name: `m${i}`,
      peerUrls: [peerUrl(i)],
      clientUrls: [`http://client:${i}`],
      initialCluster: new Map([[`m${i}`, [peerUrl(i)]]]),
      storage: { dataDir: '/data', files: new MemoryFiles(), segmentBytes: 100_000 },
      clock: this.clock,
      network: this.network,
      randomInt: randomFrom(this.#seed * 100 + i),
      bcryptCost: 4,
    };
  }

  async add(options: MemberOptions): Promise<Member> {
    const member = await Member.start(options);
    this.members.push(member);
    this.#options.set(member, options);
    return member;
  }

  diskOf(member: Member): MemoryFiles {
    return this.#options.get(member)!.storage.files as MemoryFiles;
  }

  /** Holds back the syncs of a member's log, or of other files, until the returned function or `stop` is called. */
  stall(member: Member, paths?: RegExp): () => void {
    const release = this.diskOf(member).stall(paths);
    this.#releases.push([member, release]);
    return release;
  }

  /** Kills a member, and starts it again on `files`. By default, these are the files that a power failure leaves. */
  async restart(member: Member, files = this.diskOf(member).crash()): Promise<Member> {
    await this.#kill(member);
    const options = this.#options.get(member)!;
    this.members.splice(this.members.indexOf(member), 1);
    return this.add({ ...options, storage: { ...options.storage, files } });
  }

  /** Waits until one of these members is the leader. */
  async leaderAmong(members: readonly Member[]): Promise<Member> {
    const leads = (member: Member): boolean => member.leaderId === member.id;
    await this.until(() => members.some(leads));
    return members.find(leads)!;
  }

  async write(member: Member, key: string, value = 'x', lease = 0n): Promise<void> {
    await this.wait(member.kv.put(put(key, value, lease), ANYONE));
  }

  async read(member: Member, key: string): Promise<string | undefined> {
    await this.until(() => member.hasLeader());
    return valueOf(await this.wait(member.kv.range(range(key), ANYONE)));
  }

  get leader(): Member {
    const leader = this.members.find((member) => member.id === member.leaderId);
    if (!leader) throw new Error('no one leads');
    return leader;
  }

  get followers(): Member[] {
    const { leader } = this;
    return this.members.filter((member) => member !== leader);
  }

  async pass(durationMs: number, stepMs = 20): Promise<void> {
    for (let passedMs = 0; passedMs < durationMs; passedMs += stepMs) {
      this.clock.advance(stepMs);
      await settle(3);
    }
  }

  /** Advances the clock until the condition holds. */
  async until(holds: () => boolean, limitMs = 60_000): Promise<void> {
    for (let passedMs = 0; !holds(); passedMs += 20) {
      if (passedMs > limitMs) throw new Error('it did not come to be');
      await this.pass(20);
    }
  }

  /** Advances the clock until the promise settles. */
  async wait<T>(promise: Promise<T>, limitMs = 60_000): Promise<T> {
    let isSettled = false;
    const settled = promise.finally(() => (isSettled = true));
    settled.catch(() => undefined);
    await settle(3);
    await this.until(() => isSettled, limitMs);
    return promise;
  }

  async stop(): Promise<void> {
    for (const member of this.members) await this.#kill(member);
  }

  async #kill(member: Member): Promise<void> {
    const killed = member.kill();
    for (const [stalled, release] of this.#releases) if (stalled === member) release();
    await this.wait(killed);
  }
}

export const peerUrl = (i: number): string => `http://peer:${2380 + i}`;
