/** The host of one member. It keeps its disk, while its process is paused, killed and started again. */
import { messageOf } from '../../../../src/base/index.ts';
import { MemberClock } from '../../../../src/embed/member-clock.ts';
import type { Random } from '../../../../src/embed/random.ts';
import { assemble } from '../../../../src/server/member/assemble.ts';
import { Member, type MemberOptions, MemberRemovedError } from '../../../../src/server/member/index.ts';
import { Disk } from './disk.ts';
import type { World } from './world.ts';

export const peerUrlOf = (name: string): string => `http://${name}.invalid:2380`;

export class Machine {
  readonly name: string;
  readonly disk: Disk;
  /** The cluster that the member creates or joins, if it has no data. */
  beginning: Pick<MemberOptions, 'initialCluster' | 'initialClusterState'>;
  /** 0 until the member has started once. */
  id = 0n;
  running: Member | undefined;
  isPaused = false;
  isStopping = false;
  isRemoved = false;
  /** While this is set, only the fault that has set it may start the member. */
  isHeldDown = false;
  readonly #world: World;
  readonly #random: Random;
  /** The clock of the process, from the beginning of its start until its end. */
  #clock: MemberClock | undefined;

  constructor(world: World, name: string, beginning: Machine['beginning']) {
    this.#world = world;
    this.#random = world.random.fork(name);
    this.name = name;
    this.disk = new Disk(this.#random.fork('disk'));
    this.beginning = beginning;
  }

  get isLeader(): boolean {
    return this.running?.leaderId === this.id;
  }

  /** A member that has never run may fail to reach the cluster. Any other failure is a problem. */
  async start(): Promise<void> {
    if (this.#clock || this.isRemoved) return;
    const { auditor, network, setting } = this.#world;
    const clock = (this.#clock = new MemberClock(this.#world.clock));
    const options: MemberOptions = {
      ...setting.options,
      ...this.beginning,
      ...(this.name === 'm1' && { quotaBytes: setting.firstQuotaBytes ?? 0 }),
      name: this.name,
      peerUrls: [peerUrlOf(this.name)],
      clientUrls: [`http://${this.name}.invalid:2379`],
      storage: { dataDir: '/data', files: this.disk.mount(clock), segmentBytes: setting.segmentBytes },
      clock,
      network,
      randomInt: (bound) => this.#random.int(bound),
      log: ({ message, fields }) => this.#world.trace(this.name, message, fields),
    };
    try {
      // These are the two steps of `Member.start`. The auditor needs the parts, which a member does not show.
      const parts = await assemble(options);
      auditor.attach(this.name, parts, () => this.#clock === clock);
      this.running = Reflect.construct(Member, [options, parts]) as Member;
    } catch (error) {
      const isJoining = /^(cannot fetch cluster info|error validating peerURLs)/.test(messageOf(error));
      if (!isJoining) auditor.report(`${this.name} does not start: ${messageOf(error)}`);
      return this.crash(false);
    }
    this.id = this.running.id;
    void this.running.whenEnded.then((reason) => this.#ended(clock, reason));
  }

  /** Ends the process at once, even in the middle of a call to its disk. */
  crash(isPowerFailure: boolean): void {
    const [member, clock] = [this.running, this.#clock];
    this.running = this.#clock = undefined;
    this.isPaused = this.isStopping = false;
    this.disk.unmount(isPowerFailure);
    clock?.stop();
    // The member may be the caller. It can no longer write or send, and its own end may wait for a sync for ever.
    queueMicrotask(() => void member?.kill().catch(() => undefined));
  }

  /** Stops the member gracefully. */
  async stop(): Promise<void> {
    const member = this.running;
    if (!member) return;
    this.resume();
    this.isStopping = true;
    let isStopped = false;
    const stopped = member.stop().catch((error: unknown) => {
      if (this.running === member) this.#world.auditor.report(`${this.name} fails to stop: ${messageOf(error)}`);
    });
    void stopped.then(() => (isStopped = true));
    await this.#world.until(() => isStopped || this.running !== member);
    if (this.running === member) this.crash(false);
  }

  pause(): void {
    if (!this.running) return;
    this.isPaused = true;
    this.#clock?.pause();
    this.#world.network.at(this.id)?.hold();
  }

  resume(): void {
    if (!this.isPaused) return;
    this.isPaused = false;
    this.#world.network.at(this.id)?.release();
    this.#clock?.resume();
  }

  #ended(clock: MemberClock, reason: Error): void {
    if (this.#clock !== clock) return;
    if (reason instanceof MemberRemovedError) this.isRemoved = true;
    else this.#world.auditor.report(`${this.name} has failed: ${reason.message}`);
    this.crash(false);
  }
}
