import { type Clock, secondsSince } from '../../../base/index.ts';
import { type Family, Histogram } from '../../metrics/index.ts';

/** In seconds: the default buckets of Prometheus clients. */
const BOUNDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

type Labels = Readonly<Record<string, string>>;

/** Measures the duration of calls by method (etcd's --metrics=extensive). */
export class CallTimes {
  readonly #clock: Clock;
  readonly #byPath = new Map<string, { readonly labels: Labels; readonly histogram: Histogram }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  serve(path: string, labels: Labels): void {
    this.#byPath.set(path, { labels, histogram: new Histogram(BOUNDS) });
  }

  /** Records the time from now until the call succeeds or fails. */
  take(path: string, ended: Promise<unknown>): void {
    const histogram = this.#byPath.get(path)?.histogram;
    const sinceMs = this.#clock.nowMs();
    const note = (): void => histogram?.observe(secondsSince(this.#clock, sinceMs));
    ended.then(note, note);
  }

  family(): Family {
    const samples = [...this.#byPath.values()].flatMap(({ labels, histogram }) => histogram.samples(labels));
    return { name: 'grpc_server_handling_seconds', type: 'histogram', help: 'Duration of RPCs, in seconds.', samples };
  }
}
