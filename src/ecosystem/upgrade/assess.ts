import { advice, compareReleases, etcdctl, seriesOf } from '../../base/index.ts';
import { certificateObstacles } from './certificate-obstacles.ts';
import { isUnread, type MemberFacts, type Obstacle, type UpgradeFacts, type UpgradeReport } from './facts.ts';
import { authObstacles, memberObstacles } from './obstacles.ts';
import { advisedRelease, advisedReleases, mendedFaultsOf, newest, releaseFor } from './releases.ts';
import { type Step, STEPS } from './rules.ts';
import { settingObstacles } from './setting-obstacles.ts';
import { withAdvice } from './settings.ts';
import { notChecked, unchecked } from './unchecked.ts';

/** @param target a result of `parseTarget` */
export function assessUpgrade(facts: UpgradeFacts, target: string): UpgradeReport {
  const { clusterVersion } = facts;
  const to = seriesOf(target);
  const from = isUnread(clusterVersion) ? undefined : seriesOf(clusterVersion);
  const steps = stepsBetween(from, to);
  const [next, ...later] = steps;
  const obstacles = [
    ...facts.obstacles,
    ...ofEach(facts.members, (member) => member.obstacles ?? []),
    ...clusterVersionObstacles(facts, to),
    ...targetObstacles(target),
    ...(next === undefined ? [] : nextObstacles(next, facts, target)),
  ];
  return {
    from,
    to: target,
    verdict: verdictOf(obstacles, next !== undefined),
    steps: steps.map((step) => ({ from: step.from, to: step.to, advised: advisedRelease(step.to), guide: step.guide })),
    obstacles,
    later: later.flatMap((step) => laterObstacles(step, facts, target, from)),
  };
}

function stepsBetween(from: string | undefined, to: string): Step[] {
  const first = STEPS.findIndex((step) => step.from === from);
  return first < 0 ? [] : STEPS.slice(first).filter((step) => compareReleases(step.to, to) <= 0);
}

/** Collects the obstacles of some members, and gives each obstacle the name of its member. */
const ofEach = (members: readonly MemberFacts[], find: (member: MemberFacts) => readonly Obstacle[]): Obstacle[] =>
  members.flatMap((member) => find(member).map((obstacle) => ({ ...obstacle, member: member.name })));

const nextObstacles = (step: Step, facts: UpgradeFacts, target: string): Obstacle[] => [
  ...stepObstacles(step, facts, target),
  ...ofEach(membersBefore(step, facts), (member) => unchecked(step, member, facts, target)),
];

/** @param from the series with which the whole upgrade begins */
const laterObstacles = (step: Step, facts: UpgradeFacts, target: string, from: string | undefined) =>
  stepObstacles(step, facts, target)
    .filter(({ level, code }) => (level === 'fail' || level === 'warn') && code !== 'certificate-outdated')
    // An upgrade from etcd 3.3 needs no advice about the v2 API, because 3.4 turns that API off by default.
    .filter(({ code }) => code !== 'v2-api' || from !== '3.3')
    .map((obstacle) => ({ ...obstacle, before: step.to }));

/** Like `assessUpgrade`, for when only the data directories of the cluster are available. */
export function assessFiles(
  members: readonly MemberFacts[],
  found: readonly Obstacle[],
  target: string,
): UpgradeReport {
  const states = members.flatMap(({ stored }) => (stored === undefined || isUnread(stored) ? [] : stored));
  const unread = ofEach(members, ({ stored }) => (isUnread(stored) ? [notChecked('unknown', stored.error)] : []));
  const [oldest] = states.flatMap(({ clusterVersion }) => clusterVersion ?? []).toSorted(compareReleases);
  const error =
    states.length > 0
      ? 'the database does not record the cluster version until etcd has run on these files'
      : 'the files cannot be read';
  const size = Math.max(0, ...states.map((state) => state.size));
  const others = size > members.length ? [notChecked('skipped', 'not checked: the files of the other members')] : [];
  const isAuthEnabled = states.some((state) => state.isAuthEnabled);
  const obstacles = [...found, ...unread, ...others];
  return assessUpgrade({ clusterVersion: oldest ?? { error }, isAuthEnabled, size, members, obstacles }, target);
}

/** @param isStrict whether warnings and skipped checks count as failures */
export const hasPassed = ({ obstacles }: UpgradeReport, isStrict = false): boolean =>
  obstacles.every(({ level }) => !isStrict && (level === 'warn' || level === 'skipped'));

function verdictOf(obstacles: readonly Obstacle[], hasStep: boolean): UpgradeReport['verdict'] {
  const has = (wanted: Obstacle['level']): boolean => obstacles.some(({ level }) => level === wanted);
  if (has('fail')) return 'unsafe';
  if (has('unknown')) return 'unknown';
  if (!hasStep) return 'done';
  // After a warning about certificates, it is unknown whether all clients and peers will be accepted.
  return has('skipped') || obstacles.some(({ code }) => code.startsWith('certificate')) ? 'partial' : 'safe';
}

/**
 * The minor release that a member runs. If that is unknown, returns the cluster version from the member's files, which
 * is a lower bound.
 */
function seriesAt({ version, stored }: MemberFacts): string | undefined {
  const known = version ?? (isUnread(stored) ? undefined : stored?.clusterVersion);
  return known === undefined ? undefined : seriesOf(known);
}

function clusterVersionObstacles({ clusterVersion, members }: UpgradeFacts, to: string): Obstacle[] {
  if (isUnread(clusterVersion))
    return [notChecked('unknown', `the cluster version is unknown: ${clusterVersion.error}`)];
  const from = seriesOf(clusterVersion);
  const ahead = newest([from, ...members.flatMap((member) => seriesAt(member) ?? [])]) ?? from;
  if (compareReleases(ahead, to) > 0) {
    const fix = advice`this checks upgrades only; for the other direction: ${etcdctl`help downgrade`}`;
    return [
      { level: 'fail', code: 'target-older', text: `${ahead} is already in use, which is newer than ${to}`, fix },
    ];
  }
  const step = STEPS.find((each) => each.from === from);
  if (step === undefined && from !== to)
    return [notChecked('unknown', `there are no rules for an upgrade from ${from}`)];
  if (step === undefined || ahead === from) return [];
  const behind = members.filter((member) => seriesAt(member) === from).map(({ name }) => name);
  // Mixed versions are expected while the members are upgraded one by one to the target.
  if (behind.length > 0 && to === step.to) return [];
  const fix =
    behind.length > 0
      ? advice`first upgrade ${behind.join(', ')} to ${step.to}: ${etcdctl`doctor --upgrade-to=${step.to}`}`
      : 'wait a few seconds: the cluster version rises once the leader has reached every member, including learners, at its peer URL';
  const text = `the cluster version is still ${from}, although ${ahead} is in use`;
  return [{ level: 'fail', code: 'cluster-version', text, fix, source: step.guide }];
}

/** The faults that a series has never mended are no obstacle, because an upgrade cannot skip that series. */
function targetObstacles(target: string): Obstacle[] {
  const [worst] = mendedFaultsOf(releaseFor(seriesOf(target), target));
  if (worst === undefined) return [];
  const text = `${target} has a known data fault: ${worst.effect}`;
  const fix = `use ${advisedReleases(target)}`;
  return [{ level: 'warn', code: 'target-data-fault', text, fix, source: worst.source }];
}

/**
 * The members that do not run this upgrade step's target release yet. A member that already runs it has no obstacles
 * left.
 */
const membersBefore = (step: Step, { members }: UpgradeFacts): MemberFacts[] =>
  members.filter((member) => compareReleases(seriesAt(member) ?? step.from, step.to) < 0);

function stepObstacles(step: Step, facts: UpgradeFacts, target: string): Obstacle[] {
  const own = ofEach(membersBefore(step, facts), (member) => [
    ...leastPatch(step, member),
    ...memberObstacles(step, member, target),
    ...settingObstacles(step, member),
    ...certificateObstacles(step, member, facts.size > 1),
  ]);
  return [...authObstacles(step, facts), ...own];
}

function leastPatch({ from, to, leastPatch: least, guide }: Step, { version, advice }: MemberFacts): Obstacle[] {
  if (least === undefined || version === undefined) return [];
  if (seriesOf(version) !== from || compareReleases(version, least.release) >= 0) return [];
  const text = `it runs ${version}, and etcd's upgrade guide asks for ${least.release} or later before ${to}`;
  const fix = withAdvice(`first upgrade each member to ${advisedRelease(from)}`, advice?.release());
  return [{ level: least.level, code: 'least-patch', text, fix, source: guide }];
}
