/** How to start the node's member, and what to do about settings that its release may refuse. */
import { type RefusedSetting, TARGETS } from '../../../ecosystem/upgrade/index.ts';
import type { Situation } from '../evidence/node/situation.ts';
import { fallback, type Fix, inTurn, phrase } from '../fix.ts';

/** Adds the step that starts the node's member, unless it runs. */
export const andStart = ({ node, isRunning }: Situation, fix: Fix): Fix =>
  inTurn(fix, isRunning ? undefined : node.advice.start);

/**
 * `doctor` never runs the etcd binary, so it does not know the version of a stopped member. It knows only a lower bound:
 * no release older than the cluster version in the data directory can start.
 */
export const storedSeries = ({ node, stored }: Situation): string | undefined =>
  stored?.kind === 'member' ? /^\d+\.\d+/.exec(node.data?.clusterVersion() ?? '')?.[0] : undefined;

/**
 * Returns the number of minor releases from `series` to the first etcd release that refuses the setting. For example,
 * from 3.4 to 3.6 it is 2. etcd 3.3 is not in `TARGETS`, so its index is -1, which correctly places it just before 3.4.
 */
export const stepsAhead = ({ since }: RefusedSetting, series: string): number =>
  TARGETS.indexOf(since) - TARGETS.indexOf(series);

/**
 * Returns the instructions for starting a stopped member in which no definite fault was found. They also cover the
 * faults that would occur only with certain etcd releases.
 * @param readsLog whether doctor reads the member's log, so that its next run would quote etcd's refusal
 */
export function startFix(situation: Situation, readsLog: boolean = false): Fix {
  const { node } = situation;
  const series = storedSeries(situation);
  const possible = node.isGenerated
    ? []
    : node.refusedSettings.filter((each) => series === undefined || stepsAhead(each, series) === 1);
  const changes = possible.map(({ since, fix }) => `if its program is etcd ${since} or later, ${fix}`);
  const older =
    series === undefined || readsLog
      ? ''
      : `; if it logs "cannot be downgraded", install etcd ${series}, which its data needs`;
  return phrase`${inTurn(...changes, node.advice.start)}${fallback(older)}`;
}
