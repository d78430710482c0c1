/** Formats the start settings of a new member in the form that the other members use: flags, variables or a file. */
import { shellWord } from '../../../base/index.ts';
import { type Distribution, distributionOfCommandLine } from '../../../ecosystem/distributions/index.ts';
import { initialClusterOf } from '../../printers/member-text.ts';
import {
  isAnswering,
  type MemberState,
  type MetricsDependencies,
  readDebugVars,
} from '../../../operations/cluster/index.ts';
import type { MemberAddResponse } from '../../../protocol/wire/index.ts';
import {
  definitionOfCommandLine,
  type LocalMember,
  type MemberSetting,
  settingKindOf,
} from '../../../host/machine/index.ts';

export type SettingKind = MemberSetting['kind'];

/**
 * Finds out which distribution has installed the members, and whether they are configured by flags, variables or a file.
 * The new member's settings must have the same form: etcd refuses to start if a setting is given both as a flag and as a
 * variable, and ignores flags and variables if it has a configuration file.
 * @param old the member that is replaced. If it is down, another member is inspected instead.
 */
export async function findSetup(
  deps: MetricsDependencies,
  states: readonly MemberState[],
  old: MemberState | undefined,
  local: LocalMember | undefined,
): Promise<{ readonly kind: SettingKind; readonly distribution: Distribution | undefined }> {
  const asked = [...(old ? [old] : []), ...states].find(isAnswering);
  const words = asked ? (await readDebugVars(deps, asked.endpoint)).commandLine : [];
  const distribution = local?.distribution ?? distributionOfCommandLine(words);
  const seen = definitionOfCommandLine(words);
  const own = local?.nextStart ?? local?.running;
  // The best evidence is the command line of the replaced member. If that member did not report it, go by the settings
  // of this node's member.
  if (own !== undefined && (seen === undefined || asked !== old)) return { kind: settingKindOf(own), distribution };
  if (seen?.configFile !== undefined) return { kind: 'key', distribution };
  const hasFlags = seen?.settings.some(({ flag }) => flag === 'name' || flag.startsWith('initial-'));
  return { kind: hasFlags ? 'flag' : 'variable', distribution };
}

/** Returns the settings as flags or as keys of a configuration file, below a line that says where they belong. */
export function startSettingsAs(
  kind: 'flag' | 'key',
  response: MemberAddResponse,
  name: string,
  peerUrls: string,
): string {
  const settings = Object.entries({
    name,
    'initial-cluster': initialClusterOf(response, name),
    'initial-advertise-peer-urls': peerUrls,
    'initial-cluster-state': 'existing',
  });
  const lines =
    kind === 'flag'
      ? [
          'Start the new etcd with these flags. If its manifest or unit already has them, change their values:',
          ...settings.map(([flag, value]) => shellWord(`--${flag}=${value}`)),
        ]
      : [
          "Set these keys in the new etcd's configuration file (with a configuration file, etcd ignores flags and variables):",
          ...settings.map(([flag, value]) => `${flag}: ${JSON.stringify(value)}`),
        ];
  return lines.join('\n');
}
