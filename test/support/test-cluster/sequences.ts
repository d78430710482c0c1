/** Runs a random sequence of a test cluster's operations beside a busy client. Each operation has to succeed. */
import { messageOf } from '../../../src/base/index.ts';
import { type Cluster, type ClusterMember, startCluster } from '../../../src/embed/index.ts';
import { type Random, seededRandom } from '../../../src/embed/random.ts';
import { BusyClient } from './busy-client.ts';
import { step } from './table.ts';

export interface SequenceSpec {
  readonly seed: number;
  readonly clock: 'system' | 'virtual';
  readonly steps: number;
  /** Default: true. */
  readonly isBusy?: boolean;
}

/** One member at a time has a fault, so that the others always have a quorum. */
interface Fault {
  readonly member: ClusterMember;
  readonly end: () => unknown;
}

class Sequence {
  readonly #cluster: Cluster;
  readonly #random: Random;
  #fault: Fault | undefined;

  constructor(cluster: Cluster, random: Random) {
    this.#cluster = cluster;
    this.#random = random;
  }

  /** Chooses one of the operations that are possible now. */
  next(): [name: string, run: () => unknown] {
    const cluster = this.#cluster;
    const member = this.#random.int(2) === 0 ? (cluster.leader ?? this.#anySound()) : this.#anySound();
    const operations = {
      ...(this.#fault ? this.#duringFault(this.#fault, member) : this.#withoutFault(member)),
      [`moveLeader to ${member.name}`]: () => this.elect().then(() => cluster.moveLeader(member)),
      'dump the keys': () => this.elect().then(() => cluster.dump()),
      ...(cluster.clock.isVirtual && { advance: () => cluster.clock.advance(this.#pick([0, 50, 1000, 60_000])) }),
    };
    return this.#pick(Object.entries(operations));
  }

  /** Ends the fault. Each member then has to answer a linearizable read. */
  async finish(): Promise<void> {
    await this.#endFault();
    await this.elect();
    for (const member of this.#cluster.members) await this.#cluster.client({ member }).get('busy');
  }

  /** Waits for a leader, for which a virtual clock has to advance. */
  async elect(): Promise<void> {
    const { clock } = this.#cluster;
    for (let turn = 0; clock.isVirtual && this.#cluster.leader === undefined && turn < 20; turn++)
      await clock.advance(1000);
    await this.#cluster.waitForLeader();
  }

  #withoutFault(member: ClusterMember): Record<string, () => unknown> {
    const cluster = this.#cluster;
    const { name } = member;
    const others = cluster.members.filter((other) => other !== member);
    const fault = (begin: () => unknown, end: () => unknown) => () => {
      this.#fault = { member, end };
      return begin();
    };
    const restart = () => member.restart();
    const isolate = () => cluster.network.partition([member], others);
    const [pause, resume, heal] = [() => member.pause(), () => member.resume(), () => cluster.network.heal()];
    const addTwo = () => Promise.all([cluster.addMember(), cluster.addLearner().then((one) => cluster.promote(one))]);
    return {
      [`pause ${name}`]: fault(pause, resume),
      [`pause ${name} until its restart`]: fault(pause, restart),
      [`stop ${name}`]: fault(() => member.stop(), restart),
      [`kill ${name}`]: fault(() => member.kill(), restart),
      [`isolate ${name}`]: fault(isolate, heal),
      [`restart ${name}`]: restart,
      ...(others.length === 2
        ? { 'add two members at once': () => this.elect().then(addTwo) }
        : { [`remove ${name}`]: () => this.elect().then(() => cluster.removeMember(member)) }),
    };
  }

  #duringFault({ member: faulty }: Fault, member: ClusterMember): Record<string, () => unknown> {
    const remove = async (): Promise<void> => {
      await this.elect();
      await this.#cluster.removeMember(faulty);
      this.#cluster.network.heal();
      this.#fault = undefined;
    };
    return {
      [`end the fault of ${faulty.name}`]: () => this.#endFault(),
      [`end the fault of ${faulty.name} after an election`]: () => this.elect().then(() => this.#endFault()),
      [`restart ${member.name}`]: () => member.restart(),
      ...(this.#cluster.members.length > 3 && { [`remove the faulty ${faulty.name}`]: remove }),
    };
  }

  async #endFault(): Promise<void> {
    await this.#fault?.end();
    this.#fault = undefined;
  }

  #anySound(): ClusterMember {
    return this.#pick(this.#cluster.members.filter((member) => member !== this.#fault?.member));
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.int(items.length)]!;
  }
}

/**
 * Returns each operation with the leader and the time after it.
 * @throws Error with the operations so far, if an operation fails or hangs
 */
export async function runSequence({ seed, clock, steps, isBusy = true }: SequenceSpec): Promise<string[]> {
  const cluster = await startCluster({ size: 3, clock, seed, listen: false });
  const sequence = new Sequence(cluster, seededRandom(seed).fork('sequence'));
  const trace: string[] = [];
  try {
    using _busy = isBusy ? new BusyClient(cluster.client()) : undefined;
    for (let i = 0; i <= steps; i++) {
      const [name, run] = i < steps ? sequence.next() : ['the final reads', () => sequence.finish()];
      trace.push(name);
      await step(name, run);
      trace.push(`(leader ${cluster.leader?.name}${clock === 'virtual' ? ` at ${cluster.clock.nowMs()}` : ''})`);
    }
    return trace;
  } catch (cause) {
    throw new Error(`${messageOf(cause)}, after: ${trace.join(' ')}`, { cause });
  } finally {
    await step('cluster.stop()', () => cluster.stop());
  }
}
