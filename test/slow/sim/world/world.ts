/** A simulated cluster in which a seed determines the clock, the network, the disks and all random choices. */
import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';
import { MemberNetwork } from '../../../../src/embed/network/index.ts';
import { type Random, seededRandom } from '../../../../src/embed/random.ts';
import type { Member, MemberOptions } from '../../../../src/server/member/index.ts';
import { Auditor } from './auditor.ts';
import { Machine, peerUrlOf } from './machine.ts';

export interface Setting {
  readonly seed: number;
  readonly members: number;
  /** The options of all members. Small limits make snapshots, purges and slow watchers common. */
  readonly options: Partial<MemberOptions>;
  /** The quota of the first member. The others have the default, so they never reach their quota. */
  readonly firstQuotaBytes?: number | undefined;
  readonly segmentBytes: number;
  /** Receives the members' log, for debugging. */
  readonly trace?: (line: string, fields: object) => void;
}

/** The error for a request that waits for a member that is gone. */
export class Unanswered extends Error {}

/** The members are idle after this many turns of the event loop without a message. */
const QUIET_TURNS = 3;
const COMPARE_EVERY_MS = 50;
/** No run takes this long unless something waits for ever. */
const LONGEST_MS = 300_000;

export class World {
  readonly clock = new VirtualClock();
  readonly auditor = new Auditor(this.clock);
  readonly setting: Setting;
  readonly random: Random;
  readonly network: MemberNetwork;
  /** The machines of all members, including those of removed members. */
  readonly allMachines: Machine[];
  #moment = 0;
  #comparedMs = 0;

  constructor(setting: Setting) {
    this.setting = setting;
    this.random = seededRandom(setting.seed).fork('world');
    this.network = new MemberNetwork(this.clock, this.random.fork('network'));
    const names = Array.from({ length: setting.members }, (_, at) => `m${at + 1}`);
    const initialCluster = new Map(names.map((name) => [name, [peerUrlOf(name)]]));
    this.allMachines = names.map((name) => new Machine(this, name, { initialCluster }));
  }

  get machines(): Machine[] {
    return this.allMachines.filter(({ isRemoved }) => !isRemoved);
  }

  /** The leader of the newest term, if there is one. */
  get leader(): Machine | undefined {
    const leaders = this.machines.filter(({ isLeader }) => isLeader);
    return leaders.toSorted((a, b) => Number(b.running!.term - a.running!.term))[0];
  }

  anyMachine(): Machine {
    return this.pick(this.machines);
  }

  trace(name: string, message: string, fields: object = {}): void {
    this.setting.trace?.(`${Math.round(this.clock.nowMs())} ${name}: ${message}`, fields);
  }

  /** Advances the clock until `work` has finished. */
  async run<Result>(work: Promise<Result>): Promise<Result> {
    const state = { isDone: false };
    const done = work.finally(() => (state.isDone = true));
    done.catch(() => undefined);
    for (await this.#settle(); !state.isDone; await this.#settle()) {
      const nowMs = this.clock.nowMs();
      if (nowMs > LONGEST_MS) throw new Error(`the run does not end: ${this.auditor.problems.join('; ')}`);
      if (nowMs >= this.#comparedMs + COMPARE_EVERY_MS) {
        this.#comparedMs = nowMs;
        this.auditor.compareStates();
      }
      this.clock.advance((this.clock.nextDueMs() ?? nowMs + COMPARE_EVERY_MS) - nowMs);
    }
    return done;
  }

  async close(): Promise<void> {
    for (const machine of this.allMachines) machine.crash(false);
    await this.#settle();
    this.network.close();
  }

  /** Returns a time later than all earlier results, so that events are ordered even within a millisecond. */
  moment(): number {
    this.#moment += 1;
    return this.#moment;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.clock.after(ms, resolve));
  }

  async until(holds: () => boolean): Promise<void> {
    while (!holds()) await this.sleep(20);
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.random.int(items.length)]!;
  }

  /**
   * Sends a request to a member, as a client with a timeout would. A paused member executes the request when it
   * resumes, even if the client has given up.
   * @throws Unanswered
   */
  within<Result>(machine: Machine, timeoutMs: number, work: (member: Member) => Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const cancel = this.clock.after(timeoutMs, () => reject(new Unanswered('no answer in time')));
      void this.#awake(machine).then(work).then(resolve, reject).then(cancel);
    });
  }

  /** Like `within`, but returns undefined if the request fails. */
  attempt<Result>(machine: Machine, work: (member: Member) => Promise<Result>): Promise<Result | undefined> {
    return this.within(machine, 700, work).catch(() => undefined);
  }

  async #awake(machine: Machine): Promise<Member> {
    if (machine.isPaused) await this.until(() => !machine.isPaused);
    if (!machine.running) throw new Unanswered('the member does not run');
    return machine.running;
  }

  async #settle(): Promise<void> {
    for (let turn = 0; turn < QUIET_TURNS; turn++) {
      await new Promise((resolve) => setImmediate(resolve));
      if (!this.network.delivery.isQuiet) turn = -1;
    }
  }
}
