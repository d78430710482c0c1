import type { PrintedConnection } from '../../../base/advice/render.ts';
import { advice, etcdutl, warning } from '../../../base/index.ts';
import { type LocalMember, valueOf } from '../../../host/machine/index.ts';
import { admitTarget } from '../contexts/admit.ts';
import { localFlagsOf, replacedContext } from '../contexts/choose.ts';
import { type Connection, connectionFlags, kubeFlags, secretFlags, targetFlags } from '../contexts/connection.ts';
import { badArgs } from '../../errors/errors.ts';
import { flagName } from '../../flags/index.ts';
import type { Io } from '../../io/io.ts';
import type { Run } from '../../io/run.ts';
import { variableName } from '../environment.ts';
import { globalFlags } from '../globals.ts';
import { settingsOf } from '../make-settings.ts';
import { printedConnection } from '../printed-connection.ts';
import type { Choice, Settings, SettingsSource, Typed } from '../settings.ts';
import { localMemberOf, rootOf } from './member.ts';

interface Applied extends SettingsSource {
  readonly local: LocalMember;
  /** Whether the user has set the endpoints. */
  readonly hasOwnEndpoints: boolean;
}

export function localChoice(run: Run, source: SettingsSource, typed: Typed): Choice {
  const own = ownSettings(run, source, typed);
  return {
    printed: () => printedLocal(run.io, own),
    async settings() {
      const applied = { ...source, ...applyLocal(run, own, source.set) };
      const { advertisedUrls } = applied.local;
      // Like an alias's endpoints, its `--local` must not beat a context that the user has named.
      const isChecked = localFlagsOf(typed).length === 0 || Boolean(run.io.env['ETCDCTL_CONTEXT']);
      const given = new Set(typed.keys());
      const replaced = isChecked ? replacedContext(run.io, given, source.use) : undefined;
      if (replaced !== undefined) await admitTarget(run, replaced, { ...applied, given, advertisedUrls });
      return withLocal(await settingsOf(run, applied), applied);
    },
  };
}

/**
 * Returns the connection settings of the user that apply beside `--local`.
 */
function ownSettings(
  { io, reporter }: Run,
  { flags: merged, set, endpointLists }: SettingsSource,
  typed: Typed,
): SettingsSource {
  const other = (['context', 'discoverySrv', ...kubeFlags] as const).find((flag) => typed.get(flag));
  if (other !== undefined) throw badArgs(`--local cannot be combined with --${flagName(other)}`);

  // If an ETCDCTL_* variable names a cluster that the command line does not name, all connection variables are assumed
  // to be meant for that cluster, and `--local` ignores them. Otherwise the user and password variables still apply,
  // because a node's files rarely provide a user.
  const isForeign = targetFlags.some((flag) => {
    const named = io.env[variableName(flag)];
    return Boolean(named) && named !== String(typed.get(flag));
  });
  // Use --user exactly as typed if the variables are meant for another cluster, because merging may have added that
  // cluster's password from ETCDCTL_USER.
  const flags = isForeign && typed.has('user') ? { ...merged, user: String(typed.get('user')) } : merged;
  const kept: readonly string[] = localFlagsOf(typed).length > 0 ? [...secretFlags, 'metricsUrls'] : connectionFlags;
  const own = connectionFlags.filter((flag) => typed.has(flag) || (set.has(flag) && !isForeign && kept.includes(flag)));
  const unused = connectionFlags.filter((flag) => set.has(flag) && !own.includes(flag)).map(variableName);
  if (io.env['ETCDCTL_CONTEXT']) unused.push('ETCDCTL_CONTEXT');
  if (unused.length > 0) reporter.inform(warning`--local was given, which overrides ${unused.join(', ')}`);
  return { flags, set: new Set(own), endpointLists };
}

/**
 * Finds this node's member, and uses its connection settings for all flags that the user has not set.
 * @param set the names of all flags that the command line or a variable has set
 */
function applyLocal(
  { io, reporter }: Run,
  { flags, set: ownFlags }: SettingsSource,
  set: ReadonlySet<string>,
): Applied {
  const own = connectionFlags.filter((flag) => ownFlags.has(flag));
  const given: Connection = Object.fromEntries(own.map((flag) => [flag, flags[flag]]));
  const local = localMemberOf(io, { root: rootOf(flags.localRoot || io.nodeRoot), member: flags.localMember }, given);
  reporter.inform(local.summary);
  for (const each of local.warnings) reporter.inform(each);
  // Leave out the local member's metrics URLs, because --metrics-urls is taken as the list for all members of the
  // cluster.
  const { metricsUrls: _, ...connection } = local.connection;
  const found: Connection = { ...connection, ...given };
  const values = connectionFlags.map((flag) => [flag, found[flag] ?? globalFlags[flag].default]);
  const rest = [...set].filter((flag) => !connectionFlags.some((each) => each === flag));
  return {
    local,
    hasOwnEndpoints: own.includes('endpoints'),
    flags: { ...flags, ...Object.fromEntries(values) },
    set: new Set([...rest, ...Object.keys(found)]),
  };
}

/** Suggested commands repeat `--local` and its options instead of the endpoints and certificates that were found. */
function printedLocal(io: Io, source: SettingsSource): PrintedConnection {
  const { localMember, localRoot } = source.flags;
  const printed = printedConnection(io, source, '');
  const { context: _, ...own } = printed.flags;
  const search = { localMember: localMember || undefined, localRoot: localRoot || undefined };
  // Otherwise the context of the variable could refuse the command.
  const context = io.env['ETCDCTL_CONTEXT'] ? '' : undefined;
  return { ...printed, flags: { local: true, ...search, ...own, context } };
}

/**
 * Adds what else is known about this node's member to the settings: its metrics URLs, the peer CA and a hint for failed
 * connections.
 */
function withLocal(settings: Settings, { local, hasOwnEndpoints }: Applied): Settings {
  const { connection, peerCaFile, definition } = local;
  const compactionRetention = definition && valueOf(definition, 'auto-compaction-retention');
  const localMember = { metricsUrls: connection.metricsUrls ?? [], peerCaFile, compactionRetention };
  const client = { ...settings.client, localMember, redirects: local.redirects };
  if (hasOwnEndpoints) return { ...settings, client, local };
  const { dataDir, walDir } = definition ?? {};
  const inspect =
    dataDir === undefined ? '' : advice`; if it does not start: ${etcdutl`inspect ${dataDir} ${{ walDir }}`}`;
  const hint = advice`while this node's member is down, add --endpoints=URL with the client URL of another member${inspect}`;
  return { ...settings, client, local, suggestion: async (obstacle) => (obstacle === 'connection' ? hint : undefined) };
}
