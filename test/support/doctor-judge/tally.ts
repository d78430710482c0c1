/** Counts what a run of the judge has reached and excused, so that it cannot pass by looking at little or excusing much. */
import { EXCUSES, type Excuse } from './excuses.ts';
import { type Checkpoint, FAULTS, type Fault } from './truth.ts';
import type { Judgement } from './verdict.ts';

/** The reports of a sequence depend on each other, so a short run may exceed a ceiling by the reports of one sequence. */
const SLACK = 18;

const add = <Key>(counts: Map<Key, number>, key: Key): unknown => counts.set(key, (counts.get(key) ?? 0) + 1);

export class Tally {
  #reports = 0;
  readonly #excused = new Map<Excuse, number>();
  readonly #reached = new Map<Fault, number>();
  readonly #found = new Map<string, number>();

  addState({ truth, steps }: Checkpoint): void {
    for (const fault of truth.standing) add(this.#reached, fault);
    // A stall is over when its step ends.
    if (steps.at(-1)?.startsWith('stall')) add(this.#reached, 'stall');
  }

  addReport({ excuses, faults }: Judgement): void {
    this.#reports++;
    for (const excuse of new Set(excuses)) add(this.#excused, excuse);
    for (const fault of faults) add(this.#found, fault.replace(/^the last \d+ lines/, 'a tail'));
  }

  /** Returns the faults that stood in fewer states than `min`. */
  rarelyReached(min: number, faults: readonly Fault[] = FAULTS): Fault[] {
    return faults.filter((fault) => (this.#reached.get(fault) ?? 0) < min);
  }

  #allowed(excuse: Excuse): number {
    const share = Math.floor((EXCUSES[excuse].ceiling * this.#reports) / 100);
    return this.#reports < 1000 ? share + SLACK : share;
  }

  /** Returns the excuses that were needed more often than their ceilings allow. */
  overused(): Excuse[] {
    return [...this.#excused].flatMap(([excuse, count]) => (count > this.#allowed(excuse) ? excuse : []));
  }

  toString(): string {
    return [
      `${this.#reports} reports were judged.`,
      `States with each fault: ${FAULTS.map((fault) => `${fault} ${this.#reached.get(fault) ?? 0}`).join(', ')}`,
      ...[...this.#excused].map(([excuse, count]) => `excused: ${excuse}: ${count}, at most ${this.#allowed(excuse)}`),
      ...[...this.#found].map(([fault, count]) => `wrong ${count} times: ${fault}`),
    ].join('\n');
  }
}
