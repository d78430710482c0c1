/** The faults that a simulated cluster suffers. They overlap, and the cluster can always recover from them. */
import type { Faults } from '../../../../src/embed/network/faults.ts';
import type { Machine } from './machine.ts';
import type { World } from './world.ts';

export const FAULTS = [
  'isolate',
  'one way',
  'loss',
  'delay',
  'pause',
  'stall',
  'stall and isolate',
  'stall and pause',
  'isolate and return',
  'stop',
  'kill',
  'power failure',
  'kill, then power failure',
  'power failure everywhere',
  'move leader',
] as const;

export type Fault = (typeof FAULTS)[number];

export interface Storm {
  readonly faults: readonly Fault[];
  /** How many faults can be under way at the same time. */
  readonly sources: number;
  /** The longest time that a sync usually takes. */
  readonly syncMs: number;
  /** The share of the syncs that stall. */
  readonly stallRate: number;
}

export const LONGEST_DELAY_MS = 800;

/** Injects faults until `isOver`. Afterwards, the network and the disks are sound, and no member is held down. */
export async function runStorm(world: World, storm: Storm, log: string[], isOver: () => boolean): Promise<void> {
  const { random } = world;
  const injector = new Injector(world);
  const source = async (): Promise<void> => {
    while (!isOver()) {
      for (const { disk } of world.machines) Object.assign(disk, { syncMs: storm.syncMs, stallRate: storm.stallRate });
      await world.sleep(random.int(3000));
      const machine = (random.int(2) === 0 && world.leader) || world.anyMachine();
      const [fault, ms] = [world.pick(storm.faults), random.int(world.pick([300, 3000, 5000]))];
      log.push(`${Math.round(world.clock.nowMs())}: ${fault} ${machine.name} for ${ms} ms`);
      world.trace(machine.name, `FAULT ${fault} for ${ms} ms`);
      await injector.inject(fault, machine, ms);
    }
  };
  await Promise.all(Array.from({ length: storm.sources }, source));
  for (const { disk } of world.machines) Object.assign(disk, { syncMs: 0, stallRate: 0 });
}

/** Begins a fault, waits, and ends only that fault. */
class Injector {
  readonly #world: World;
  readonly #networkRules = new Set<(faults: Faults) => void>();

  constructor(world: World) {
    this.#world = world;
  }

  async inject(fault: Fault, machine: Machine, ms: number): Promise<unknown> {
    const world = this.#world;
    const [{ id }, other, amount] = [machine, world.anyMachine(), world.random.fraction()];
    switch (fault) {
      case 'isolate':
        return this.#disturb(ms, (faults) => {
          faults.drop(1, { from: id });
          faults.drop(1, { to: id });
        });
      case 'one way':
        return this.#disturb(ms, (faults) => faults.drop(1, amount < 0.5 ? { from: id } : { from: other.id, to: id }));
      case 'loss':
        return this.#disturb(ms, (faults) => faults.drop(amount / 2, { to: id }));
      case 'delay':
        return this.#disturb(ms, (faults) =>
          faults.delay({ minMs: 0, maxMs: amount * LONGEST_DELAY_MS }, { from: id }),
        );
      case 'pause':
        machine.pause();
        await world.sleep(ms);
        return machine.resume();
      case 'stall':
        machine.disk.stall = { paths: world.pick([/./, /wal/, /snap/]), untilMs: world.clock.nowMs() + ms };
        return world.sleep(amount * ms);
      case 'stall and isolate':
        // The member hears of the next leader while it is still writing its own entries.
        machine.disk.stall = { paths: /./, untilMs: world.clock.nowMs() + ms + amount * 1000 };
        return this.inject('isolate', machine, ms);
      case 'stall and pause':
        // The pause is too short for an election. Afterwards, a leader confirms its leadership while its state is behind.
        machine.disk.stall = { paths: /wal/, untilMs: world.clock.nowMs() + 1500 };
        await world.sleep(amount * 500);
        return this.inject('pause', machine, 350);
      case 'isolate and return':
        // Leases expire on a leader that is cut off. It leads again until their revocations have timed out.
        await world.sleep((world.auditor.nextExpiryMs(machine.name) ?? 0) - world.clock.nowMs() - 50);
        await this.inject('isolate', machine, 1000 + amount * 1000);
        await world.sleep(300);
        await this.#moveLeader(machine);
        return world.sleep(5000);
      case 'stop':
        return this.#restart(machine, amount * ms, () => machine.stop());
      case 'kill':
      case 'power failure':
        return this.#restart(machine, amount * ms, () => this.#crashSoon(machine, fault === 'power failure'));
      case 'kill, then power failure':
        await this.inject('kill', machine, 0);
        await world.sleep(amount * 300);
        return this.inject('power failure', machine, ms);
      case 'power failure everywhere':
        return Promise.all(
          world.machines.map((each) => this.#restart(each, world.random.int(500), () => each.crash(true))),
        );
      case 'move leader':
      default:
        return this.#moveLeader(other);
    }
  }

  #moveLeader(to: Machine): Promise<unknown> {
    const world = this.#world;
    return world.attempt(world.leader ?? to, ({ maintenance }) => maintenance.moveLeader({ targetID: to.id }, {}));
  }

  async #disturb(ms: number, rule: (faults: Faults) => void): Promise<void> {
    this.#networkRules.add(rule);
    this.#applyNetworkRules();
    await this.#world.sleep(ms);
    this.#networkRules.delete(rule);
    this.#applyNetworkRules();
  }

  #applyNetworkRules(): void {
    const { network } = this.#world;
    network.faults.heal();
    for (const rule of this.#networkRules) rule(network.faults);
    network.changed();
  }

  async #restart(machine: Machine, downMs: number, end: () => Promise<void> | void): Promise<void> {
    if (machine.isHeldDown || !machine.running) return;
    machine.isHeldDown = true;
    await end();
    this.#world.trace(machine.name, 'DOWN');
    await this.#world.sleep(downMs);
    await machine.start();
    machine.isHeldDown = false;
  }

  /** Half of the crashes happen at once. The others happen between two changes of the disk, where most harm can be done. */
  #crashSoon(machine: Machine, isPowerFailure: boolean): Promise<void> {
    const { clock, random } = this.#world;
    return new Promise((resolve) => {
      const blow = (): void => {
        cancel();
        machine.crash(isPowerFailure);
        resolve();
      };
      const cancel = clock.after(random.int(2) * 1000, blow);
      machine.disk.fuse = { changes: random.int(40), blow };
    });
  }
}
