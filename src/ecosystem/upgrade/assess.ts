import { advice, type Advice, compareReleases, etcdctl, etcdctlAt, seriesOf } from '../../base/index.ts';
import { certificateObstacles } from './certificate-obstacles.ts';
import { isUnread, type MemberFacts, type Obstacle, type UpgradeFacts, type UpgradeReport } from './facts.ts';
import { untriedSettings } from './invalid-settings.ts';
import { authObstacles, memberObstacles, needsDataDir } from './obstacles.ts';
import { advisedRelease, advisedReleases, mendedFaultsOf, newest, releaseFor } from './releases.ts';
import { type Step, STEPS } from './rules.ts';
import { settingObstacles } from './setting-obstacles.ts';
import { withAdvice } from './settings.ts';

/** @param target a result of `parseTarget` */
export function assessUpgrade(facts: UpgradeFacts, target: string): UpgradeReport {
  const { clusterVersion } = facts;
  const to = seriesOf(target);
  const from = isUnread(clusterVersion) ? undefined : seriesOf(clusterVersion);
  const first = STEPS.findIndex((step) => step.from === from);
  const steps = first < 0 ? [] : STEPS.slice(first).filter((step) => compareReleases(step.to, to) <= 0);
  const [next, ...rest] = steps;
  const obstacles = [
    ...facts.obstacles,
    ...facts.members.flatMap(({ name, obstacles: own = [] }) => own.map((each) => ({ ...each, member: name }))),
    ...clusterVersionObstacles(facts, to),
    ...targetObstacles(target),
    ...(next === undefined ? [] : [...stepObstacles(next, facts, target), ...unchecked(next, facts, target)]),
  ];
  return {
    from,
    to: target,
    verdict: verdictOf(obstacles, next !== undefined),
    steps: steps.map((step) => ({
      from: step.from,
      to: step.to,
      advised: advisedRelease(step.to),
      guide: step.guide,
    })),
    obstacles,
    later: rest.flatMap((step) =>
      stepObstacles(step, facts, target)
        .filter(({ level, code }) => (level === 'fail' || level === 'warn') && code !== 'certificate-outdated')
        // An upgrade from etcd 3.3 needs no advice about the v2 API, because 3.4 turns that API off by default.
        .filter(({ code }) => code !== 'v2-api' || from !== '3.3')
        .map((obstacle) => ({ ...obstacle, before: step.to })),
    ),
  };
}

/** Like `assessUpgrade`, for when only the data directories of the cluster are available. */
export function assessFiles(
  members: readonly MemberFacts[],
  found: readonly Obstacle[],
  target: string,
): UpgradeReport {
  const states = members.flatMap(({ stored }) => (stored === undefined || isUnread(stored) ? [] : stored));
  const unread = members.flatMap(({ name, stored }): Obstacle[] =>
    isUnread(stored) ? [{ level: 'unknown', code: 'not-checked', member: name, text: stored.error }] : [],
  );
  const [oldest] = states.flatMap(({ clusterVersion }) => clusterVersion ?? []).toSorted(compareReleases);
  const error =
    states.length > 0
      ? 'the database does not record the cluster version until etcd has run on these files'
      : 'the files cannot be read';
  const size = Math.max(0, ...states.map((state) => state.size));
  const others: Obstacle[] =
    size > members.length
      ? [{ level: 'skipped', code: 'not-checked', text: 'not checked: the files of the other members' }]
      : [];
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
    return [{ level: 'unknown', code: 'not-checked', text: `the cluster version is unknown: ${clusterVersion.error}` }];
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
    return [{ level: 'unknown', code: 'not-checked', text: `there are no rules for an upgrade from ${from}` }];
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
  const own = membersBefore(step, facts).flatMap((member) =>
    [...leastPatch(step, member), ...memberObstacles(step, member, target), ...settingObstacles(step, member)]
      .concat(certificateObstacles(step, member, facts.size > 1))
      .map((obstacle) => ({ ...obstacle, member: member.name })),
  );
  return [...authObstacles(step, facts), ...own];
}

function leastPatch({ from, to, leastPatch: least, guide }: Step, { version, advice }: MemberFacts): Obstacle[] {
  if (least === undefined || version === undefined) return [];
  if (seriesOf(version) !== from || compareReleases(version, least.release) >= 0) return [];
  const text = `it runs ${version}, and etcd's upgrade guide asks for ${least.release} or later before ${to}`;
  const fix = withAdvice(`first upgrade each member to ${advisedRelease(from)}`, advice?.release());
  return [{ level: least.level, code: 'least-patch', text, fix, source: guide }];
}

/**
 * Lists the checks that were not made. If no member's data directory or no member's definition was read at all, the
 * level is `unknown` instead of `skipped`, because most obstacles are found there.
 */
function unchecked(step: Step, facts: UpgradeFacts, target: string): Obstacle[] {
  const needed = needsDataDir(step).join(', ');
  const isOnHost = facts.members.some(({ stored }) => stored !== undefined);
  const hasDefinition = facts.members.some(({ stored, definition }) => stored && definition);
  const ofSettings = hasDefinition ? 'skipped' : 'unknown';
  const onItsHost = advice`on that node, run: ${etcdctlAt({})`doctor --local --upgrade-to=${target}`}`;
  return membersBefore(step, facts).flatMap(({ name, version, stored, definition, v2Api }) => {
    const found: Obstacle[] = [];
    const add = (level: Obstacle['level'], text: string, fix?: Advice): void =>
      void found.push({ level, code: 'not-checked', member: name, text, ...(fix !== undefined && { fix }) });
    const isRunning = version !== undefined;
    if (needed !== '' && isUnread(stored)) add('unknown', `not checked: ${needed}: ${stored.error}`);
    if (needed !== '' && stored === undefined)
      add(isOnHost ? 'skipped' : 'unknown', `not checked without its data directory: ${needed}`, onItsHost);
    if (isRunning && v2Api === undefined && (step.rules['v2-api'] ?? step.rules['v2-off-by-default']) !== undefined)
      add('skipped', "not checked: its v2 API, which needs an HTTP connection to the member's own address");
    const definitionFix = isRunning
      ? onItsHost
      : "add --definition=FILE with the member's manifest, unit or configuration file";
    if (definition === undefined)
      add(ofSettings, 'not checked without its definition: removed settings', definitionFix);
    for (const gap of definition?.gaps ?? [])
      add(ofSettings, `not all settings are checked: ${gap}`, stored === undefined ? onItsHost : undefined);
    const untried = definition === undefined ? [] : untriedSettings(step, definition, version);
    return [...found, ...untried.map((each) => ({ ...each, member: name }))];
  });
}
