/**
 * Two identical clusters ("twins"), one for each tool. They get the same commands, so revisions, terms and IDs stay
 * equal and outputs can be compared directly. Both are reset to the same empty state before each case. If a recording
 * replaces Go's side, only our cluster runs.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { EtcdRelease } from '../../support/servers/binaries.ts';
import { startCluster } from '../../support/servers/etcd-server.ts';
import type { Case } from './case.ts';
import { isTypicalMemberId } from './ids.ts';
import { alignClusters, resetCluster, type Start } from './reset.ts';
import type { Surroundings } from './rules.ts';
import { layoutOf, type Topology } from './topology.ts';
import { World, type Outcome } from './world.ts';

export type Side = 'theirs' | 'ours';

/** The programs of one side. */
export interface Programs {
  /** The server, and the etcdctl that runs `setup` and `after`. */
  readonly release: EtcdRelease;
  /** The etcdctl that runs the line. */
  readonly tool: string;
}

export interface Played {
  readonly start: Start;
  readonly outcomes: Partial<Record<Side, Outcome>>;
}

/** If a busy machine misses the awaited second, an added member gets a typical ID in only 7 of 16 tries. */
const MAX_PLAYS = 40;
const MAX_STARTS = 5;
/** etcd refuses changes of membership until its members have been connected for 5 seconds. */
const ACQUAINTANCE_MS = 6000;

export class Twins {
  readonly #topology: Topology;
  readonly #programs: Partial<Record<Side, Programs>>;
  readonly #worlds = new Map<Side, World>();
  #startedAtMs = 0;
  /** Whether the previous case declared that it leaves the cluster unusable. */
  #soiled = false;
  #played = 0;

  constructor(topology: Topology, programs: Partial<Record<Side, Programs>>) {
    this.#topology = topology;
    this.#programs = programs;
  }

  /**
   * Runs a case on the given sides at the same time. The ID of an added member is random, so such a case is repeated
   * until the IDs are comparable.
   * @param start the state in which a recording of the case began
   */
  async run(parityCase: Case, sides: readonly Side[], start?: Start): Promise<Played> {
    for (let plays = 1; ; plays += 1) {
      const played = await this.#play(parityCase, sides, start);
      const added = Object.values(played.outcomes).map(({ addedMembers }) => addedMembers);
      // If only one side added a member, the case is not repeated, and the comparison reports the difference.
      if (added.flat().every(isTypicalMemberId) || plays === MAX_PLAYS) return played;
    }
  }

  surroundings(side: Side): Surroundings {
    const world = this.#worlds.get(side);
    if (!world) throw new Error('the twins do not run');
    return { endpoints: world.cluster.endpoints, knownIds: world.knownIds, generated: [] };
  }

  logTails(): string {
    return [...this.#worlds.values()].map((world) => world.cluster.logTails()).join('\n');
  }

  async close(): Promise<void> {
    const worlds = [...this.#worlds.values()];
    this.#worlds.clear();
    await Promise.all(worlds.map((world) => world.close()));
  }

  async #play(parityCase: Case, sides: readonly Side[], wanted: Start | undefined): Promise<Played> {
    const start = await this.#ready(wanted);
    const worlds = [...this.#worlds].filter(([side]) => sides.includes(side));
    if (parityCase.addsMember && layoutOf(this.#topology).members === 3) {
      await sleep(Math.max(0, this.#startedAtMs + ACQUAINTANCE_MS - Date.now()));
    }
    for (const [path, body] of parityCase.prepare ?? []) {
      await Promise.all(worlds.map(([, world]) => world.cluster.gateway.call(path, body)));
    }
    this.#soiled = parityCase.spoils ?? false;
    this.#played += 1;
    const outcomes = await Promise.all(
      worlds.map(async ([side, world]) => [side, await world.play(parityCase, this.#played)] as const),
    );
    return { start, outcomes: Object.fromEntries(outcomes) };
  }

  /** Starts new clusters if the running ones cannot be brought into the wanted state. */
  async #ready(wanted: Start | undefined): Promise<Start> {
    if (this.#soiled) await this.close();
    this.#soiled = false;
    for (let starts = 1; ; starts += 1) {
      if (this.#worlds.size === 0) await this.#start();
      const clusters = [...this.#worlds.values()].map((world) => world.cluster);
      try {
        return await alignClusters(clusters, await Promise.all(clusters.map(resetCluster)), wanted);
      } catch (error) {
        if (starts === MAX_STARTS) throw error;
        await this.close();
      }
    }
  }

  async #start(): Promise<void> {
    const start = async (side: Side): Promise<World | undefined> => {
      const programs = this.#programs[side];
      if (programs === undefined) return undefined;
      const { release, tool } = programs;
      const cluster = await startCluster({ release, ...layoutOf(this.#topology) });
      return World.create(cluster, { path: tool, isOurs: side === 'ours' });
    };
    const [theirs, ours] = await Promise.all([start('theirs'), start('ours')]);
    if (theirs) this.#worlds.set('theirs', theirs);
    if (ours) this.#worlds.set('ours', ours);
    this.#startedAtMs = Date.now();
  }
}
