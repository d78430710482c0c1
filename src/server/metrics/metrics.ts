import { CATALOGUE, type Described, type Kind } from './catalogue.ts';
import type { Family } from '../../base/exposition.ts';
import { Histogram } from './histogram.ts';

type Catalogue = typeof CATALOGUE;
type NameOf<K extends Kind> = {
  [Name in keyof Catalogue]: Catalogue[Name]['type'] extends K ? Name : never;
}[keyof Catalogue];
/** The label values of a metric: one string per label, in the order in which `CATALOGUE` lists the labels. */
type LabelsOf<Name extends keyof Catalogue> = Texts<Catalogue[Name]['labels']>;
type Texts<Labels extends readonly string[]> = { readonly [At in keyof Labels]: string };

interface Series {
  readonly labels: Readonly<Record<string, string>>;
  value: number;
  readonly histogram: Histogram | undefined;
}

/**
 * A tree that finds a metric's series by its label values, one level per label. Joining the values into a single key
 * would allocate a string for each lookup.
 */
interface Branch {
  readonly next: Map<string, Branch>;
  series: Series | undefined;
}

const DESCRIBED: Readonly<Record<string, Described>> = CATALOGUE;

const newBranch = (): Branch => ({ next: new Map(), series: undefined });

/**
 * The metrics of one member. Metrics without labels exist from the start with the value 0, so that rates are correct
 * from the first event.
 */
export class Metrics {
  readonly #families = new Map<string, Series[]>();
  readonly #branches = new Map<string, Branch>();
  /** The metrics without labels. */
  readonly #singles = new Map<string, Series>();

  constructor() {
    for (const [name, described] of Object.entries<Described>(CATALOGUE)) {
      this.#families.set(name, []);
      this.#branches.set(name, newBranch());
      if (described.labels.length === 0) this.#singles.set(name, this.#series(name, []));
    }
  }

  /** Adds to a counter or a gauge. `by` may be negative only for a gauge. */
  add<Name extends NameOf<'counter' | 'gauge'>>(name: Name, by = 1, ...labels: LabelsOf<Name>): void {
    const single = this.#singles.get(name);
    if (single === undefined) this.#series(name, labels).value += by;
    else single.value += by;
  }

  set<Name extends NameOf<'gauge'>>(name: Name, value: number, ...labels: LabelsOf<Name>): void {
    this.#series(name, labels).value = value;
  }

  observe<Name extends NameOf<'histogram'>>(name: Name, value: number, ...labels: LabelsOf<Name>): void {
    this.#series(name, labels).histogram?.observe(value);
  }

  families(): Family[] {
    return Object.entries<Described>(CATALOGUE).map(([name, { type, help }]) => {
      const all = this.#families.get(name) ?? [];
      const samples = all.flatMap(({ labels, value, histogram }) => histogram?.samples(labels) ?? [{ labels, value }]);
      return { name, type, help, samples };
    });
  }

  #series(name: string, values: readonly string[]): Series {
    let branch = this.#branches.get(name) ?? newBranch();
    for (let at = 0, value = values[0]; value !== undefined; value = values[++at]) {
      let next = branch.next.get(value);
      if (next === undefined) branch.next.set(value, (next = newBranch()));
      branch = next;
    }
    return (branch.series ??= this.#begin(name, values));
  }

  #begin(name: string, values: readonly string[]): Series {
    const described = DESCRIBED[name];
    const labels = Object.fromEntries((described?.labels ?? []).map((label, at) => [label, values[at] ?? '']));
    const histogram = described?.bounds && new Histogram(described.bounds);
    const series = { labels, value: 0, histogram };
    this.#families.get(name)?.push(series);
    return series;
  }
}
