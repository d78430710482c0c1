/** The latest run of each part of the benchmarks, as kept in testdata/results.json. */
export type Results = Readonly<Record<string, Run>>;

export interface Run {
  /** As `2026-11-23`. */
  readonly date: string;
  readonly machine: string;
  /** What ours is compared with, the first of them everywhere. */
  readonly builds: readonly Build[];
  /** Sentences: what else used the processors. */
  readonly warnings: readonly string[];
  readonly sections: readonly Section[];
}

/** A build of the real tools and server. */
export interface Build {
  /** As `etcd 3.7.1`. */
  readonly name: string;
  /** How its etcdctl was linked, which decides how fast it starts; null where that is not known. */
  readonly linked: 'statically' | 'dynamically' | null;
}

/** One subject: contenders side by side. */
export interface Section {
  readonly title: string;
  /** What we want to reach. */
  readonly goal?: string;
  readonly figures: readonly Figure[];
  readonly growth: readonly Growth[];
  /** Sentences. */
  readonly notes: readonly string[];
  /** Output of another program, in columns. */
  readonly lines: readonly string[];
}

export type Unit = 'ms' | 'us' | 'MiB' | 'bytes' | '/s' | 'MB/s';

/** One thing that all contenders do, in turn. */
export interface Figure {
  /** Empty where the section has one figure alone. */
  readonly label: string;
  readonly unit: Unit;
  readonly contenders: readonly Measured[];
}

export interface Measured {
  readonly name: string;
  readonly value: Spread;
  /** CPU time: of a whole process in milliseconds, beside a rate in microseconds of each request. */
  readonly cpu: Spread | null;
  /** Highest resident memory; null where it is not known. */
  readonly peakMib: number | null;
  /** Empty for those that the others are compared with. */
  readonly against: readonly Against[];
}

/** Ratios of cost, taken in each turn: below 1 is cheaper than the other. For rates, cost is the time of a request. */
export interface Against {
  readonly base: string;
  readonly ratio: Spread;
  readonly cpuRatio: Spread | null;
}

/** The median, and the quarters below and above it. */
export interface Spread {
  readonly low: number;
  readonly median: number;
  readonly high: number;
}

/** What each item costs in a tenth of the usual amount, in that amount, and in ten times as much. */
export interface Growth {
  readonly label: string;
  readonly unit: Unit;
  readonly sizes: readonly number[];
  readonly each: readonly number[];
}

export const isOurs = (name: string): boolean => name.startsWith('ours');

/** With its unit: a larger one where it would have four digits. */
export function amount(value: number, unit: Unit): string {
  if (unit === 'ms' && value >= 1000) return `${(value / 1000).toFixed(2)} s`;
  if (unit === 'us' && value >= 1000) return amount(value / 1000, 'ms');
  if (unit === '/s') return `${value.toFixed(0)}/s`;
  return `${value.toFixed(value < 10 ? 2 : value < 100 ? 1 : 0)} ${unit}`;
}
