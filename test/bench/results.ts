/** The latest run of each part of the benchmarks, as kept in testdata/results.json. */
export type Results = Readonly<Record<string, Run>>;

export interface Run {
  /** For example `2026-11-23`. */
  readonly date: string;
  readonly machine: string;
  /** The etcd builds that ours is compared with. The first build is used in every comparison. */
  readonly builds: readonly Build[];
  /** Warnings about other load on the machine, one sentence each. */
  readonly warnings: readonly string[];
  readonly sections: readonly Section[];
}

/** A build of the real tools and server. */
export interface Build {
  /** For example `etcd 3.7.1`. */
  readonly name: string;
  /** How the build's etcdctl was linked, which affects its startup time. Null if unknown. */
  readonly linked: 'statically' | 'dynamically' | null;
}

/** The results for one topic, with the contenders side by side. */
export interface Section {
  readonly title: string;
  /** The performance goal, in words. */
  readonly goal?: string;
  readonly figures: readonly Figure[];
  readonly growth: readonly Growth[];
  /** Notes to print below the tables, one sentence each. */
  readonly notes: readonly string[];
}

export type Unit = 'ms' | 'us' | 'MiB' | 'bytes' | '/s' | 'MB/s';

/** One operation that is measured for all contenders. */
export interface Figure {
  /** Empty if the section has only one figure. */
  readonly label: string;
  readonly unit: Unit;
  readonly contenders: readonly Measured[];
}

export interface Measured {
  readonly name: string;
  readonly value: Spread;
  /** CPU time: milliseconds for a whole process, or microseconds per request if the figure is a rate. */
  readonly cpu: Spread | null;
  /** Highest resident memory; null where it is not known. */
  readonly peakMib: number | null;
  /** The ratios to other contenders. Empty for the baseline contenders themselves. */
  readonly against: readonly Against[];
}

/**
 * Cost ratios, computed per turn. A ratio below 1 means cheaper than the baseline. For rates, the cost is the time per
 * request.
 */
export interface Against {
  readonly base: string;
  readonly ratio: Spread;
  readonly cpuRatio: Spread | null;
}

/** The median with the lower and upper quartile. */
export interface Spread {
  readonly low: number;
  readonly median: number;
  readonly high: number;
}

/** The cost per item at a tenth of the usual size, at the usual size, and at ten times that. */
export interface Growth {
  readonly label: string;
  readonly unit: Unit;
  readonly sizes: readonly number[];
  readonly each: readonly number[];
}

export const isOurs = (name: string): boolean => name.startsWith('ours');

/** Formats a value with its unit, switching to a larger unit if it would have four digits. */
export function amount(value: number, unit: Unit): string {
  if (unit === 'ms' && value >= 1000) return `${(value / 1000).toFixed(2)} s`;
  if (unit === 'us' && value >= 1000) return amount(value / 1000, 'ms');
  if (unit === '/s') return `${value.toFixed(0)}/s`;
  return `${value.toFixed(value < 10 ? 2 : value < 100 ? 1 : 0)} ${unit}`;
}
