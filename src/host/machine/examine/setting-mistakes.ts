/** Compares a member's settings with the flags that etcd 3.3 to 3.7 have, and with the types of their values. */
import { TextError } from '../../../base/index.ts';
import type { MemberSetting, SettingMistake } from '../facts/index.ts';
import { checkValue } from '../../../server/process/flags/check-value.ts';
import { everyFlag, findFlag, OBSOLETE_FLAGS } from '../../../server/process/flags/table.ts';
import { REMOVED_FLAGS } from '../../../ecosystem/upgrade/index.ts';
import type { MemberDefinition } from '../definition/definition.ts';
import { exists } from '../files/node-root.ts';
import { editDistance, nearestFlag } from '../../../base/text/suggest.ts';

const KNOWN = [...Array.from(everyFlag(), ({ name }) => name), ...REMOVED_FLAGS, 'config-file', 'version', 'help', 'h'];

export const isFlagOfEtcd = (flag: string): boolean => findFlag(flag) !== undefined;

/** @throws FileError if the working directory cannot be examined */
export function settingMistakes(definition: MemberDefinition): SettingMistake[] {
  const { settings, configFile, requiredFolder, secondCommandFile, user } = definition;
  // With a configuration file, etcd ignores the variables, but still parses the flags.
  const read = settings.filter(({ kind }) => kind !== 'variable' || configFile === undefined);
  const mistakes = read.flatMap((setting): SettingMistake | [] =>
    isMisplaced(setting) ? { kind: 'misplaced', setting } : (unknown(setting) ?? invalid(setting) ?? []),
  );
  if (secondCommandFile !== undefined) mistakes.unshift({ kind: 'second-command', file: secondCommandFile });
  if (requiredFolder === undefined || exists(definition.pathOf(requiredFolder))) return mistakes;
  const owner = user && (user.name ?? String(user.uid));
  return [
    { kind: 'missing-folder', folder: requiredFolder, path: definition.pathOf(requiredFolder), owner },
    ...mistakes,
  ];
}

/** In a configuration file, a TLS key counts only in a section such as `client-transport-security`. */
export const isMisplaced = ({ kind, name, flag }: MemberSetting): boolean =>
  kind === 'key' &&
  (/^(peer-)?((cert|key|trusted-ca)-file|client-cert-auth|auto-tls)$/.test(name) || flag.includes('-security.'));

function unknown(setting: MemberSetting): SettingMistake | undefined {
  const { kind, flag } = setting;
  if (KNOWN.includes(flag) || OBSOLETE_FLAGS.has(flag) || flag.startsWith('test.')) return undefined;
  const meant = nearestFlag(flag.replaceAll('_', '-'), KNOWN);
  if (kind === 'flag') return { kind: 'unknown', setting, meant };
  // Images and start scripts have variables of their own, such as ETCD_CONF_FILE. So a variable or a key counts only
  // if it is very close to the name of a flag.
  const isClose = meant !== undefined && editDistance(flag.replaceAll('_', '-'), meant) <= meant.length / 8;
  return isClose ? { kind: 'unknown', setting, meant } : undefined;
}

function invalid(setting: MemberSetting): SettingMistake | undefined {
  const flag = findFlag(setting.flag);
  if (flag === undefined || !setting.value || setting.form !== undefined) return undefined;
  const type = flag.kind === 'count' ? 'integer' : flag.kind;
  // The other types differ between releases, or are written differently in a configuration file.
  if (type !== 'integer' && type !== 'urls' && (setting.kind === 'key' || (type !== 'duration' && type !== 'switch')))
    return undefined;
  try {
    checkValue(flag, setting.value);
    return undefined;
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    return { kind: 'invalid', setting, type };
  }
}
