/** Checks both the settings for a member's next start and the settings of its running process. */
import type { Definition, DefinitionAdvice, MemberFacts, Obstacle, RefusedSetting, SettingProblem } from './facts.ts';
import { invalidSettings } from './invalid-settings.ts';
import { type Step, STEPS } from './rules.ts';
import { removedSettings, withAdvice } from './settings.ts';

const problemsOf = (step: Step, definition: Definition): SettingProblem[] => [
  ...removedSettings(step, definition),
  ...invalidSettings(step, definition),
];

function textOf({ to }: Step, { isRefused, what, setting: { file } }: SettingProblem): string {
  const effect = isRefused ? 'does not start with' : 'ignores';
  return `etcd ${to} ${effect} ${what}${file === undefined ? '' : `, which is in ${file}`}`;
}

const fixOf = ({ change, setting }: SettingProblem, advice: DefinitionAdvice | undefined): string =>
  withAdvice(change, advice?.origin(setting.kind));

/**
 * Finds the settings that keep any newer etcd release from starting. `doctor` looks for them in a stopped member, which
 * may have been upgraded without a check by `--upgrade-to`.
 */
export const refusedSettings = (definition: Definition, advice: DefinitionAdvice): RefusedSetting[] =>
  STEPS.flatMap((step) =>
    problemsOf(step, definition)
      .filter(({ isRefused }) => isRefused)
      .map((problem) => ({
        since: step.to,
        flag: problem.setting.flag,
        text: textOf(step, problem),
        fix: fixOf(problem, advice),
      })),
  );

/** Whether two problems are the same, although one may be in the manifest or unit and the other in the process. */
const isSame = (a: SettingProblem, b: SettingProblem): boolean =>
  a.code === b.code &&
  a.isRefused === b.isRefused &&
  a.setting.kind === b.setting.kind &&
  a.setting.name === b.setting.name &&
  a.check === b.check;

export function settingObstacles(step: Step, { definition, running, advice }: MemberFacts): Obstacle[] {
  const obstacleOf = (problem: SettingProblem): Obstacle => ({
    level: problem.level,
    code: problem.code,
    text: textOf(step, problem),
    fix: `for ${step.to}, ${fixOf(problem, advice)}`,
    source: problem.source,
  });
  if (definition === undefined) return [];
  const defined = problemsOf(step, definition);
  if (running === undefined) return defined.map(obstacleOf);

  // Assume that the running process's settings also apply at the next start, unless the manifest or unit is known to
  // change them. A start script may add settings that are in no manifest or unit.
  const lasting = problemsOf(step, {
    ...running,
    settings: running.settings.filter(({ flag }) => !running.changedFlags.includes(flag)),
  });
  const ofProcess = problemsOf(step, running)
    .filter((problem) => !defined.some((each) => isSame(each, problem)))
    .map((problem): Obstacle => {
      const obstacle = obstacleOf({ ...problem, setting: { ...problem.setting, file: undefined } });
      const text = `${obstacle.text}, which the running process has`;
      if (lasting.some((each) => isSame(each, problem))) return { ...obstacle, text };
      const fix =
        'its manifest or unit file is already corrected: restart etcd with its current release, and check again';
      return { ...obstacle, level: 'warn', text, fix };
    });
  return [...defined.map(obstacleOf), ...ofProcess];
}
