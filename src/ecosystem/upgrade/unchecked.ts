/**
 * Lists the checks that were not made. If no member's data directory or no member's definition was read at all, the
 * level is `unknown` instead of `skipped`, because most obstacles are found there.
 */
import { advice, type Advice, etcdctlAt } from '../../base/index.ts';
import { isUnread, type MemberFacts, type Obstacle, type UpgradeFacts } from './facts.ts';
import { untriedSettings } from './invalid-settings.ts';
import { needsDataDir } from './obstacles.ts';
import type { Step } from './rules.ts';

export function unchecked(step: Step, member: MemberFacts, { members }: UpgradeFacts, target: string): Obstacle[] {
  const withData = members.filter(({ stored }) => stored !== undefined);
  const hasDefinition = withData.some(({ definition }) => definition !== undefined);
  const onItsHost = advice`on that node, run: ${etcdctlAt({})`doctor --local --upgrade-to=${target}`}`;
  return [
    ...uncheckedData(step, member, withData.length > 0 ? 'skipped' : 'unknown', onItsHost),
    ...uncheckedV2Api(step, member),
    ...uncheckedSettings(step, member, hasDefinition ? 'skipped' : 'unknown', onItsHost),
  ];
}

type Level = Obstacle['level'];

export const notChecked = (level: Level, text: string, fix?: Advice): Obstacle => ({
  level,
  code: 'not-checked',
  text,
  ...(fix !== undefined && { fix }),
});

function uncheckedData(step: Step, { stored }: MemberFacts, level: Level, onItsHost: Advice): Obstacle[] {
  const needed = needsDataDir(step).join(', ');
  if (needed === '') return [];
  if (stored === undefined) return [notChecked(level, `not checked without its data directory: ${needed}`, onItsHost)];
  return isUnread(stored) ? [notChecked('unknown', `not checked: ${needed}: ${stored.error}`)] : [];
}

function uncheckedV2Api({ rules }: Step, { version, v2Api }: MemberFacts): Obstacle[] {
  const hasRule = (rules['v2-api'] ?? rules['v2-off-by-default']) !== undefined;
  if (!hasRule || version === undefined || v2Api !== undefined) return [];
  return [notChecked('skipped', "not checked: its v2 API, which needs an HTTP connection to the member's own address")];
}

function uncheckedSettings(step: Step, member: MemberFacts, level: Level, onItsHost: Advice): Obstacle[] {
  const { version, stored, definition } = member;
  if (definition === undefined) {
    const isRunning = version !== undefined;
    const fix = isRunning ? onItsHost : "add --definition=FILE with the member's manifest, unit or configuration file";
    return [notChecked(level, 'not checked without its manifest or unit file: removed settings', fix)];
  }
  const fix = stored === undefined ? onItsHost : undefined;
  const gaps = definition.gaps.map((gap) => notChecked(level, `not all settings are checked: ${gap}`, fix));
  return [...gaps, ...untriedSettings(step, definition, version)];
}
