import type { Sample } from '../../client/inspect/index.ts';

export interface Slowest {
  /** More than 1 % of the cases took longer than this: the lower bound of the bucket with the 99th percentile. */
  readonly aboveMs: number;
  readonly count: number;
}

/** With fewer cases, the slowest 1 % is one case. */
const MIN_SAMPLES = 100;

/** Reads the 99th percentile of a histogram in seconds. Returns undefined if it has too few cases. */
export function slowestOf(samples: readonly Sample[], name: string): Slowest | undefined {
  const buckets = samples
    .filter((sample) => sample.name === `${name}_bucket`)
    .map(({ labels, value }) => ({ upTo: Number(labels.get('le')?.replace('+Inf', 'Infinity')), count: value }))
    .toSorted((a, b) => a.upTo - b.upTo);
  const count = buckets.at(-1)?.count ?? 0;
  if (count < MIN_SAMPLES) return undefined;
  const below = buckets.filter((bucket) => bucket.count < 0.99 * count).at(-1);
  return { aboveMs: Math.round((below?.upTo ?? 0) * 1e6) / 1e3, count };
}
