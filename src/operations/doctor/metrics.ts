import type { Sample } from '../../client/inspect/index.ts';

/** The bucket of a histogram that has the 99th percentile. */
export interface Slowest {
  /** More than 1 % of the cases took longer than this. */
  readonly aboveMs: number;
  /** 99 % took this long at most; undefined in the last bucket. */
  readonly belowMs: number | undefined;
  readonly count: number;
}

/** Reads the 99th percentile of a histogram in seconds. */
export function slowestOf(samples: readonly Sample[], name: string): Slowest {
  const buckets = samples
    .filter((sample) => sample.name === `${name}_bucket`)
    .map(({ labels, value }) => ({ upTo: Number(labels.get('le')?.replace('+Inf', 'Infinity')), count: value }))
    .toSorted((a, b) => a.upTo - b.upTo);
  const count = buckets.at(-1)?.count ?? 0;
  const below = buckets.filter((bucket) => bucket.count < 0.99 * count);
  const limit = buckets[below.length]?.upTo ?? Number.POSITIVE_INFINITY;
  const belowMs = count > 0 && Number.isFinite(limit) ? toMs(limit) : undefined;
  return { aboveMs: toMs(below.at(-1)?.upTo ?? 0), belowMs, count };
}

const toMs = (seconds: number): number => Math.round(seconds * 1e6) / 1e3;
