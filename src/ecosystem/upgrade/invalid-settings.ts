/** Finds settings that a release still supports, but whose values or combination would stop it from starting. */
import { compareReleases } from '../../base/index.ts';
import type { Definition, Obstacle, SettingProblem } from './facts.ts';
import type { SettingCheck, Step } from './rules.ts';
import { settingIn, variableOf } from './settings.ts';

type Invalid = Pick<SettingProblem, 'setting' | 'what' | 'change'>;

/**
 * Finds settings given both as a flag and as a variable, even an empty variable. The fix keeps the variable, because a
 * systemd unit may compute the flag from it.
 */
function shadowedVariables({ settings, emptyVariables = [], configFile }: Definition): Invalid[] {
  if (configFile !== undefined) return [];
  const flags = new Map(settings.filter(({ kind }) => kind === 'flag').map((setting) => [setting.flag, setting]));
  return [...flags].flatMap(([flag, setting]) => {
    const variable = variableOf(flag);
    if (!emptyVariables.includes(variable) && !settings.some(({ name }) => name === variable)) return [];
    const change = `give ${variable} the value of ${setting.name}, and remove that flag`;
    return { setting, what: `both ${variable} and ${setting.name}`, change };
  });
}

const emptyHosts = (definition: Definition): Invalid[] =>
  ['advertise-client-urls', 'initial-advertise-peer-urls'].flatMap((flag) => {
    const setting = settingIn(definition, flag);
    if (setting === undefined || !/(^|,)\s*https?:\/\/:/.test(setting.value ?? '')) return [];
    return { setting, what: `a URL without a host in ${setting.name}`, change: "add the member's address to it" };
  });

function logOutputText(definition: Definition): Invalid[] {
  const setting = settingIn(definition, 'log-output');
  if (setting?.kind !== 'key' || setting.form !== undefined) return [];
  const change = `replace log-output with log-outputs: [${setting.value || 'default'}]`;
  return [{ setting, what: 'a log-output that is not a list', change }];
}

function emptyCompactionMode(definition: Definition): Invalid[] {
  const setting = settingIn(definition, 'auto-compaction-mode');
  if (setting?.value !== '' || setting.form === 'null') return [];
  return [{ setting, what: `an empty ${setting.name}`, change: 'remove it' }];
}

const CHECKS: readonly (readonly [SettingCheck, (definition: Definition) => Invalid[]])[] = [
  ['shadowed-variable', shadowedVariables],
  ['empty-host', emptyHosts],
  ['log-output-text', logOutputText],
  ['empty-compaction-mode', emptyCompactionMode],
];

export const invalidSettings = ({ checks }: Step, definition: Definition): SettingProblem[] =>
  CHECKS.flatMap(([name, find]) => {
    const source = checks?.[name];
    if (source === undefined) return [];
    return find(definition).map((invalid) => ({
      ...invalid,
      level: 'fail',
      code: 'invalid-setting',
      check: name,
      isRefused: true,
      source,
    }));
  });

const SWITCH = ['true', 'false'];

/** The values with which a new setting is known to work. */
export const KNOWN_VALUES: Readonly<Record<string, readonly string[]>> = {
  'enable-grpc-gateway': SWITCH,
  'pre-vote': SWITCH,
  'log-format': ['json', 'console'],
  'log-level': ['debug', 'info', 'warn', 'error', 'panic', 'fatal'],
  logger: ['zap', 'capnslog'],
  'tls-min-version': ['TLS1.2', 'TLS1.3'],
};

/**
 * Names the variables and keys that have had no effect so far, and that the new release reads. An unknown flag would have
 * kept the running release from starting.
 * @param version the running release, if it is known
 */
export function untriedSettings({ to, added, backported }: Step, definition: Definition, version?: string): Obstacle[] {
  const isBackported = backported && version !== undefined && compareReleases(version, backported.until) >= 0;
  const names = [...added, ...(isBackported ? [] : (backported?.flags ?? []))];
  return definition.settings.flatMap((setting): Obstacle | [] => {
    const { kind, flag, name, value = '', file } = setting;
    const isNew = names.some((each) => (each.endsWith('*') ? flag.startsWith(each.slice(0, -1)) : flag === each));
    const known = KNOWN_VALUES[flag];
    // Go also accepts the True that Ansible's templates write.
    const isKnown = known === SWITCH ? /^(true|True|TRUE|false|False|FALSE)$/.test(value) : known?.includes(value);
    if (!isNew || kind === 'flag' || settingIn(definition, flag) !== setting || isKnown) return [];
    const text = `not checked: ${name}${file === undefined ? '' : ` in ${file}`}, which etcd ${to} reads and the present release may ignore`;
    const fix = `${known ? `set it to ${known.join(' or ')}` : `check that etcd ${to} accepts its value`}, or remove it`;
    // Another value is most likely invalid, and a configuration file takes the place of all settings that were checked.
    return { level: known || flag === 'config-file' ? 'unknown' : 'skipped', code: 'not-checked', text, fix };
  });
}
