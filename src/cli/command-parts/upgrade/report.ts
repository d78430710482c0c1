import { type AdviceText } from '../../io/adviser.ts';
import { assert, compareReleases, printable } from '../../../base/index.ts';
import {
  advisedReleases,
  type Obstacle,
  REVIEWED_UNTIL,
  type UpgradeReport,
} from '../../../ecosystem/upgrade/index.ts';
import type { Report, View } from '../../printers/report.ts';
import { metricFinding } from '../doctor/metrics.ts';
import { jsonObject, Struct } from '../../printers/shapes/struct.ts';
import type { Listing } from '../../printers/table/draw.ts';
import type { ObstacleJson, UpgradeJson } from '../../printers/documents/doctor.ts';

const MARKS = { fail: 'FAIL', warn: 'WARN', unknown: '?   ', skipped: 'skip' } as const;
const ORDER = Object.keys(MARKS);

/** An obstacle that several members have in common. */
type Group = Obstacle & { readonly members: readonly string[] };

/** Appends the upgrade report to a command's own report. JSON and YAML output remains a single document. */
export const withUpgrade = (own: Report, upgrade: UpgradeReport, print: AdviceText): Report => ({
  lines: (view) => [...own.lines(view), '', ...stepLines(upgrade, view, print), verdictLine(upgrade)],
  table: (view) => [own.table(view), upgradeTable(upgrade, print)].flat(),
  shape() {
    const document = own.shape();
    assert(document instanceof Struct, 'a report is an object');
    return new Struct([...document.fields, ['upgrade', upgradeShape(upgrade, print)]]);
  },
  metrics() {
    const { findings = [], gauges = [] } = own.metrics?.() ?? {};
    return { findings: [...findings, ...upgrade.obstacles.map(metricFinding)], gauges };
  },
});

const upgradeTable = (upgrade: UpgradeReport, print: AdviceText): Listing => ({
  texts: [],
  head: ['BEFORE', 'LEVEL', 'MEMBERS', 'OBSTACLE', 'FIX'],
  rows: [
    ...(upgrade.steps.length === 0 ? [upgrade] : upgrade.steps).flatMap(({ to }, at) =>
      groupsOf(upgrade, at).map(({ level, members, text, fix = '' }) => [
        to,
        level,
        members.join(', '),
        text,
        print(fix),
      ]),
    ),
    [upgrade.steps[0]?.to ?? upgrade.to, upgrade.verdict, '', verdictLine(upgrade), ''],
  ].map((row) => row.map((cell) => printable(cell))),
});

/** Returns the obstacles to one upgrade step, the worst first. An obstacle that several members share appears once. */
function groupsOf({ steps, obstacles, later }: UpgradeReport, at: number): Group[] {
  const groups = new Map<string, Group>();
  for (const obstacle of at === 0 ? obstacles : later.filter(({ before }) => before === steps[at]?.to)) {
    const key = JSON.stringify([obstacle.level, obstacle.text, obstacle.fix]);
    const members = [...(groups.get(key)?.members ?? []), ...(obstacle.member === undefined ? [] : [obstacle.member])];
    groups.set(key, { ...obstacle, members });
  }
  return [...groups.values()].toSorted((a, b) => ORDER.indexOf(a.level) - ORDER.indexOf(b.level));
}

function stepLines(upgrade: UpgradeReport, { paint }: View, print: AdviceText): string[] {
  const mark = (level: Obstacle['level']): string =>
    paint?.out === undefined || level === 'skipped'
      ? MARKS[level]
      : paint.out[level === 'fail' ? 'bad' : 'doubtful'](MARKS[level]);
  const obstacleLines = (at: number): string[] =>
    groupsOf(upgrade, at).flatMap(({ level, members, text, fix }) => [
      `  ${mark(level)}  ${printable(members.length === 0 ? text : `${members.join(', ')}: ${text}`)}`,
      ...(fix === undefined ? [] : [`        ${printable(print(fix))}`]),
    ]);
  if (upgrade.steps.length === 0) return obstacleLines(0);
  return upgrade.steps.flatMap(({ from, to, advised }, at) => [
    `${at === 0 ? 'next' : 'then'}: ${from} to ${to} (use ${advisedReleases(advised)})`,
    ...obstacleLines(at),
  ]);
}

function verdictLine({ verdict, from, to, obstacles, steps: [next, following] }: UpgradeReport): string {
  const step = next === undefined ? `the upgrade to ${to}` : `the step to ${next.to}`;
  const again = next && following ? `; finish it on all members, and check again before ${following.to}` : '';
  // If an upgrade step is already in progress, avoid the words "not safe", which users would take as advice to roll
  // back.
  const isUnderWay = obstacles.every(({ level, code }) => level !== 'fail' || code === 'cluster-version');
  const downgrade = compareReleases(next?.to ?? to, '3.6') < 0 ? '' : '`downgrade`, or ';
  const back = `. Once all members run ${next?.to}, you can return only with ${downgrade}a snapshot from before the step`;
  return {
    safe: `${step} is safe${again}${back}`,
    partial: `no obstacle to ${step} was found, but not everything was checked${again}${back}`,
    done: `the cluster version is already ${from}: no step is left`,
    unsafe: `${step} is not ${isUnderWay ? 'finished' : 'safe'}`,
    unknown: `it is unknown whether ${step} is safe`,
  }[verdict];
}

const obstacleShape = (
  { level, code, member, text, fix, source }: Obstacle,
  print: AdviceText,
  before?: string,
): Struct<ObstacleJson> => jsonObject({ before, level, code, member, text, fix: fix && print(fix), source });

const upgradeShape = (
  { from, to, verdict, steps, obstacles, later }: UpgradeReport,
  print: AdviceText,
): Struct<UpgradeJson> =>
  jsonObject({
    from: from ?? null,
    to,
    verdict,
    steps: steps.map((step) => jsonObject({ from: step.from, to: step.to, advised: step.advised, guide: step.guide })),
    obstacles: obstacles.map((obstacle) => obstacleShape(obstacle, print)),
    later: later.map((obstacle) => obstacleShape(obstacle, print, obstacle.before)),
    reviewed_until: REVIEWED_UNTIL,
  });
