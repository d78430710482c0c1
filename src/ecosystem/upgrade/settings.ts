import type { Definition, Setting, SettingProblem } from './facts.ts';
import type { RemovedFlag, Step } from './rules.ts';

/** etcd refuses to start with an unknown flag or an invalid value. It ignores unknown variables and keys. */
export function removedSettings(step: Step, { settings, configFile }: Definition): SettingProblem[] {
  return settings.flatMap((setting): SettingProblem[] => {
    const { kind, flag, value } = setting;
    const rule = step.removed.find((each) => each.flag === flag && (each.value ?? value) === value);
    if (rule === undefined) return [];
    if (kind !== 'flag' && (value === '' || (kind === 'variable' && configFile !== undefined))) return [];
    // In a configuration file, etcd validates only the value of `logger`.
    const isRefused = kind === 'flag' || (rule.value !== undefined && (kind === 'variable' || flag === 'logger'));
    const what = rule.value === undefined ? setting.name : written(setting, flag, rule.value);
    return [
      {
        level: isRefused || (rule.isEssential && !isFalse(value ?? '')) ? 'fail' : 'warn',
        code: 'removed-setting',
        isRefused,
        setting,
        what,
        change: change(setting, rule, what),
        source: step.removedSource,
      },
    ];
  });
}

function change(setting: Setting, { use, also, gate, key, isList }: RemovedFlag, what: string): string {
  const { kind, value = 'VALUE' } = setting;
  if (gate !== undefined) {
    const entry = `${gate}=${value}`;
    // The --feature-gates flag can be repeated. Its variable or configuration key cannot, so the entry must be added to
    // the existing list.
    return kind === 'flag'
      ? `replace ${what} with ${written(setting, 'feature-gates', entry)}`
      : `remove ${what}, and add ${entry} to the list in ${nameOf(setting, 'feature-gates')}`;
  }
  if (use === undefined || value === '' || (use[1] !== undefined && isFalse(value))) return `remove ${what}`;
  // etcd ignores a line with a dotted key, so the section is named in words.
  const [, section, field] = /^(?:(.*)\.)?(.*)$/.exec((kind === 'key' && key) || setting.name) ?? [];
  const place = section === undefined ? '' : ` in the section ${section}`;
  if (kind === 'key' && (key !== undefined || isList))
    return `replace ${what} with ${key ? field : use[0]}: ${isList ? `[${value}]` : value}${place}`;
  const added = also === undefined ? '' : ` and ${written(setting, also, 'true')}`;
  return `replace ${what} with ${written(setting, use[0], use[1] ?? value)}${added}${place}`;
}

/** A fix often ends with a flag, which must not be followed by punctuation because it gets copied. */
export const withAdvice = (fix: string, advice: string | undefined): string =>
  advice === undefined ? fix : `${fix} (${advice})`;

export const isFalse = (value: string): boolean => /^(0|f|false)$/i.test(value);

export const variableOf = (flag: string): string => `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`;

/** Spells a flag's name in the same form as `setting`: as a flag, a variable or a configuration key. */
function nameOf({ kind, name }: Setting, flag: string): string {
  if (kind === 'flag') return `--${flag}`;
  if (kind === 'variable') return variableOf(flag);
  return name.includes('.') ? flag.replace(/^peer-/, '') : flag;
}

const written = (setting: Setting, flag: string, value: string): string =>
  `${nameOf(setting, flag)}${setting.kind === 'key' ? ': ' : '='}${value}`;

export const valueIn = (definition: Definition | undefined, flag: string): string | undefined =>
  settingIn(definition, flag)?.value;

/** Returns the setting in effect. A flag overrides a variable, and a configuration file overrides both. */
export function settingIn(definition: Definition | undefined, flag: string): Setting | undefined {
  const last = (kind: Setting['kind']): Setting | undefined =>
    definition?.settings.findLast((each) => each.kind === kind && each.flag === flag);
  return definition?.configFile === undefined ? (last('flag') ?? last('variable')) : last('key');
}
