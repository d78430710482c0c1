import { type Connection, connectionFlags, kubeFlags, secretFlags, targetFlags } from '../contexts/connection.ts';
import { badArgs } from '../errors/errors.ts';
import { flagName } from '../flags/index.ts';
import type { Io } from '../io/io.ts';
import type { Notices } from '../io/notices.ts';
import { variableName } from '../settings/environment.ts';
import { globalFlags } from '../settings/globals.ts';
import type { SettingsSource } from '../settings/settings.ts';
import { localFlagsOf } from '../contexts/choose.ts';
import { findLocalMember, type LocalMember, rootOf } from './local-member.ts';

interface Applied extends SettingsSource {
  readonly local: LocalMember;
  /** The connection flags that the user has set, and that are in effect. */
  readonly own: ReadonlySet<string>;
}

/**
 * Finds the member of this node, and takes from it what the user has not set.
 * @param typed the flags on the command line
 */
export function applyLocal(
  io: Io,
  notices: Notices,
  { flags, set }: SettingsSource,
  typed: ReadonlyMap<string, unknown>,
): Applied {
  const other = (['context', 'discoverySrv', ...kubeFlags] as const).find((flag) => typed.get(flag));
  if (other !== undefined) throw badArgs(`--local and --${flagName(other)} exclude each other`);

  // Variables that come with another cluster's endpoints belong to that cluster. A node has no user of its own.
  const isForeign = targetFlags.some((flag) => set.has(flag) && !typed.has(flag));
  const kept: readonly string[] = localFlagsOf(typed).length > 0 ? [...secretFlags, 'metricsUrls'] : connectionFlags;
  const own = connectionFlags.filter((flag) => typed.has(flag) || (set.has(flag) && !isForeign && kept.includes(flag)));
  const unused = connectionFlags.filter((flag) => set.has(flag) && !own.includes(flag)).map(variableName);
  if (unused.length > 0) notices.add(`Warning: --local was given, which leaves out ${unused.join(', ')}`);

  const given: Connection = Object.fromEntries(own.map((flag) => [flag, flags[flag]]));
  const local = findLocalMember(io, { root: rootOf(flags.localRoot), member: flags.localMember }, given);
  notices.add(local.summary);
  for (const warning of local.warnings) notices.add(`Warning: ${warning}`);
  // The member's own URLs for metrics are not those of --metrics-urls, which all members need.
  const { metricsUrls: _, ...connection } = { ...local.connection, ...given };
  const found: Connection = { ...connection, ...(given.metricsUrls && { metricsUrls: given.metricsUrls }) };
  const values = connectionFlags.map((flag) => [flag, found[flag] ?? globalFlags[flag].default]);
  const rest = [...set].filter((flag) => !connectionFlags.some((each) => each === flag));
  return {
    local,
    own: new Set(own),
    flags: { ...flags, ...Object.fromEntries(values) },
    set: new Set([...rest, ...Object.keys(found)]),
  };
}
