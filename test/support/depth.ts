/**
 * How much a test run does, from the variable TEST_DEPTH.
 *
 * - `gate`: one release of etcd, and a share of some suites' cases. `npm test` and `npm run test:gate` have this depth.
 * - `full`: all cases. `npm run test:nightly` has this depth.
 * - `soak`: every release, with many more rounds. It takes hours, so it is run by hand on chosen files.
 */
const DEPTHS = ['gate', 'full', 'soak'] as const;

export type Depth = (typeof DEPTHS)[number];

/** Throws for an unknown value, because a misspelt depth would otherwise run other tests than the caller believes. */
export function depthOf(env: NodeJS.ProcessEnv): Depth {
  const named = env['TEST_DEPTH'] || 'full';
  const depth = DEPTHS.find((known) => known === named);
  if (depth === undefined) throw new Error(`TEST_DEPTH is "${named}", but must be one of ${DEPTHS.join(', ')}`);
  return depth;
}

export const DEPTH = depthOf(process.env);

/** Chooses an amount or a list of cases by the depth of this run. A depth that is not given has the value of `full`. */
export const byDepth = <T>(values: { readonly gate?: T; readonly full: T; readonly soak?: T }): T =>
  values[DEPTH] ?? values.full;

/** The seed of all random inputs. It is 1 unless the variable SEED is set, as in the stage "random" of `.ci/run --full`. */
export const SEED = Number(process.env['SEED'] || 1);

/** This many seeds, counted up from `SEED`. */
export const seeds = (count: number): number[] => Array.from({ length: count }, (_, at) => SEED + at);
