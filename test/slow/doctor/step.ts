/** What the steps of a sequence have in common. */
import { withClient } from '../../integration/operations/doctor/incidents/load.ts';
import type { Fault } from '../../support/doctor-judge/truth.ts';
import type { Random } from '../../support/random.ts';
import type { World } from './world.ts';

export interface Step {
  /** How often the step is picked, compared with the other steps that are possible. */
  readonly weight: number;
  isPossible(world: World): boolean;
  run(world: World, random: Random): Promise<void>;
}

export const isHealthy = (world: World): boolean => world.isHealthy;
/** The member serves, although it may refuse writes. */
export const serves = ({ ledger }: World): boolean => [...ledger.standing].every((fault) => fault === 'quota');
export const has = (fault: Fault) => (world: World) => world.ledger.standing.has(fault);
export const isThree = (world: World): boolean => world.isHealthy && world.peers.length === 2;

export function rotate({ member, ledger }: World): void {
  member.collect();
  member.diary.rotate();
  ledger.noteRotation();
}

/** Writes through the client library, because a process for each write would take too long. */
export const write = (world: World, turn: Parameters<typeof withClient>[1]) => withClient(world.host, turn);
