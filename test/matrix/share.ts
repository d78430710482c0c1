/** Selects which cells of the matrix run on real servers and on routes. In a soak, all cells run. */
import { DEPTH } from '../support/depth.ts';
import type { Row } from './row.ts';
import type { StateName } from './states.ts';

/** Maps the first word of a command to the states in which it runs. Each such cell needs its own cluster. */
export type Changes = Readonly<Record<string, readonly StateName[]>>;

/**
 * @param reads the states for all commands that change nothing, which share a cluster
 * @param impossible states that these servers cannot be in, or that no client can detect by this route
 */
export const share =
  (reads: readonly StateName[], changes: Changes, impossible: readonly StateName[] = []) =>
  (row: Row & { readonly name: string }, state: StateName): boolean => {
    if (impossible.includes(state)) return false;
    if (DEPTH === 'soak') return true;
    if (row.changes && row.isVariant) return false;
    return (row.changes ? (changes[row.name.split(' ')[1]!] ?? []) : reads).includes(state);
  };
