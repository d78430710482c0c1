/**
 * Finds out why a stopped member would exit immediately if it were started. `doctor` never runs the etcd binary, so it
 * does not know the binary's version. It knows only a lower bound: no release older than the cluster version in the
 * data directory can start.
 */
import { etcdutl } from '../../../base/index.ts';
import { type RefusedSetting, TARGETS } from '../../../upgrade/index.ts';
import type { Finding } from '../report.ts';
import { inTurn, rejoinFix } from './joining.ts';
import { hasQuorum, type Situation } from './situation.ts';

export const stoppedFindings = (situation: Situation): Finding[] =>
  situation.isRunning ? [] : [...gapFindings(situation), ...invalidFindings(situation), ...settingFindings(situation)];

function invalidFindings({ node }: Situation): Finding[] {
  const invalid = node.isGenerated ? [] : node.invalidSettings();
  if (invalid.length === 0) return [];
  const text = invalid.map((each) => each.text).join('; ');
  const fix = inTurn(...invalid.map((each) => each.fix), node.advice.start);
  return [{ level: 'fail', code: 'setting-refused', text, fix }];
}

function gapFindings(situation: Situation): Finding[] {
  const { node, stored, storedList, other } = situation;
  if (node.data === undefined || stored?.kind !== 'member' || storedList?.kind !== 'list') return [];
  const gap = node.data.databaseGap();
  if (gap === undefined) return [];
  const entry = other?.members.find(({ ID }) => ID === stored.memberId);
  const { path, walDir } = node.data;
  return [
    {
      level: 'fail',
      code: 'data-unreadable',
      text: `its data is damaged: ${gap}, so etcd does not start with "snapshot file doesn't exist"`,
      fix:
        other !== undefined && entry !== undefined && hasQuorum(other)
          ? rejoinFix(situation, other, entry)
          : `keep its files, and follow the steps that this prints: ${etcdutl`inspect ${path} ${{ walDir }}`}`,
    },
  ];
}

const storedSeries = ({ node, stored }: Situation): string | undefined =>
  stored?.kind === 'member' ? /^\d+\.\d+/.exec(node.data?.clusterVersion() ?? '')?.[0] : undefined;

/**
 * Returns the number of minor releases from `series` to the first etcd release that refuses the setting. For example,
 * from 3.4 to 3.6 it is 2. etcd 3.3 is not in `TARGETS`, so its index is -1, which correctly places it just before 3.4.
 */
const stepsAhead = ({ since }: RefusedSetting, series: string): number =>
  TARGETS.indexOf(since) - TARGETS.indexOf(series);

function settingFindings(situation: Situation): Finding[] {
  const { node } = situation;
  const refused = node.isGenerated ? [] : node.refusedSettings;
  const series = refused.length > 0 ? storedSeries(situation) : undefined;
  if (series === undefined) return [];
  const certain = refused.filter((each) => stepsAhead(each, series) <= 0);
  if (certain.length === 0) return [];
  const text = `${certain.map((each) => each.text).join('; ')}. Its data needs etcd ${series} or later`;
  const fix = inTurn(...certain.map((each) => each.fix), node.advice.start);
  return [{ level: 'fail', code: 'setting-refused', text, fix }];
}

/**
 * Returns the instructions for starting a stopped member in which no definite fault was found. They also cover the
 * faults that would occur only with certain etcd releases.
 */
export function startFix(situation: Situation): string {
  const { node } = situation;
  const series = storedSeries(situation);
  const possible = node.isGenerated
    ? []
    : node.refusedSettings.filter((each) => series === undefined || stepsAhead(each, series) === 1);
  const changes = possible.map(({ since, fix }) => `if its program is etcd ${since} or later, ${fix}`);
  const older =
    series === undefined ? '' : `; if it logs "cannot be downgraded", install etcd ${series}, which its data needs`;
  return `${inTurn(...changes, node.advice.start)}${older}`;
}
