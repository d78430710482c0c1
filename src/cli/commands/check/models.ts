import { badFeature, validValues } from '../../errors/errors.ts';
import { bool, type FlagValues, freeText, string } from '../../flags/index.ts';

/** The size of a check's workload: the number of clients, and of threads if the machine has enough processors. */
export interface Model {
  readonly clients: number;
  readonly threads: number;
  /** `check perf`: the rate of puts that the cluster must sustain. */
  readonly putsPerSecond: number;
  /** `check datascale`: the number of keys to write. */
  readonly keys: number;
}

/** The workloads of etcdctl. One Node thread can send about 8000 puts per second. */
const models = {
  s: { clients: 50, threads: 1, putsPerSecond: 150, keys: 10_000 },
  m: { clients: 200, threads: 1, putsPerSecond: 1000, keys: 100_000 },
  l: { clients: 500, threads: 3, putsPerSecond: 8000, keys: 1_000_000 },
  xl: { clients: 1000, threads: 4, putsPerSecond: 15_000, keys: 3_000_000 },
} as const satisfies Record<string, Model>;

const byName: ReadonlyMap<string, Model> = new Map([
  ...Object.entries(models),
  ['small', models.s],
  ['medium', models.m],
  ['large', models.l],
  ['xLarge', models.xl],
]);

/** @throws {CliError} exit code 4 */
export function modelOf(load: string): Model {
  const model = byName.get(load);
  if (model === undefined) throw badFeature(`unknown load option ${load}`, validValues([...byName.keys()]));
  return model;
}

/** The flags that `check perf` and `check datascale` share. */
export const checkFlags = (defaultPrefix: string) =>
  ({
    load: string('s', 'size of the workload: s(small), m(medium), l(large), xl(xLarge)', {
      values: ['small', 'medium', 'large', 'xLarge'],
      empty: 'invalid',
    }),
    prefix: freeText(defaultPrefix, 'prefix for the keys that the check writes; it must not contain any keys yet', {
      empty: 'meaningful',
    }),
    autoCompact: bool(false, 'compact the history when the check is done'),
    autoDefrag: bool(false, 'defragment the members when the check is done'),
  }) as const;

export type CheckFlags = FlagValues<ReturnType<typeof checkFlags>>;
