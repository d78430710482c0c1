import { quantile, type Sample } from './measure.ts';
import { sectionText } from './section-text.ts';
import { type Against, isOurs, type Growth, type Measured, type Section, type Spread, type Unit } from './results.ts';

/** The measurement of one contender in one turn. */
export interface Point {
  readonly value: number;
  readonly cpu?: number | undefined;
  readonly peakBytes?: number | undefined;
}

/** Gathers what was measured, and prints each section when it is complete. */
export class Report {
  readonly sections: Section[] = [];
  readonly #print: (text: string) => void;
  #open: Section | undefined;

  constructor(print: (text: string) => void) {
    this.#print = print;
  }

  section(title: string, about: Pick<Section, 'goal'> = {}): void {
    this.end();
    this.#open = { title, ...about, figures: [], growth: [], notes: [] };
  }

  /** Adds a sentence below the tables. */
  note(text: string): void {
    this.#change(({ notes }) => ({ notes: [...notes, text] }));
  }

  growth(growth: Growth): void {
    this.#change(({ growth: others }) => ({ growth: [...others, growth] }));
  }

  /** Adds a comparison of the time and memory of whole processes. */
  compare(samples: ReadonlyMap<string, readonly Sample[]>): void {
    const points = [...samples].map(
      ([name, list]) =>
        [name, list.map(({ wallMs, cpuMs, peakBytes }) => ({ value: wallMs, cpu: cpuMs, peakBytes }))] as const,
    );
    this.figure('', 'ms', new Map(points));
  }

  /**
   * Adds a figure from each contender's turns. Our builds are compared with all other contenders. If none of the
   * contenders is ours, the others are compared with the first.
   */
  figure(label: string, unit: Unit, turns: ReadonlyMap<string, readonly Point[]>): void {
    const names = [...turns.keys()];
    const bases = names.some(isOurs) ? names.filter((name) => !isOurs(name)) : names.slice(0, 1);
    const contenders = [...turns].map(([name, points]): Measured => {
      const peaks = points.flatMap(({ peakBytes }) => peakBytes ?? []);
      return {
        name,
        value: spreadOf(points.map(({ value }) => value)),
        cpu: spreadOrNull(points.map(({ cpu }) => cpu)),
        peakMib: peaks.length === 0 ? null : Math.max(...peaks) / 2 ** 20,
        against: bases.includes(name) ? [] : bases.map((base) => against(base, turns.get(base) ?? [], points, unit)),
      };
    });
    this.#change(({ figures }) => ({ figures: [...figures, { label, unit, contenders }] }));
  }

  /** Completes the last section. */
  end(): void {
    if (this.#open === undefined) return;
    this.sections.push(this.#open);
    this.#print(sectionText(this.#open));
    this.#open = undefined;
  }

  #change(change: (section: Section) => Partial<Section>): void {
    if (this.#open === undefined) throw new Error('a report begins with a section');
    this.#open = { ...this.#open, ...change(this.#open) };
  }
}

/** Computes ratios pairwise: each of our turns is divided by the same turn of the other contender. */
function against(base: string, theirs: readonly Point[], ours: readonly Point[], unit: Unit): Against {
  const pairs = ours.slice(0, theirs.length).map((point, turn) => [point, theirs[turn] ?? point] as const);
  const isRate = unit.endsWith('/s');
  return {
    base,
    ratio: spreadOf(pairs.map(([our, their]) => (isRate ? their.value / our.value : our.value / their.value))),
    cpuRatio: spreadOrNull(pairs.map(([our, their]) => (our.cpu && their.cpu ? our.cpu / their.cpu : undefined))),
  };
}

const spreadOf = (values: readonly number[]): Spread => ({
  low: quantile(values, 0.25),
  median: quantile(values, 0.5),
  high: quantile(values, 0.75),
});

const spreadOrNull = (values: readonly (number | undefined)[]): Spread | null => {
  const known = values.flatMap((value) => value ?? []);
  return known.length === 0 ? null : spreadOf(known);
};
