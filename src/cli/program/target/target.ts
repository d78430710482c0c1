/**
 * target/: finds out which cluster and which endpoints a command line means, and checks that its sources agree. Every
 * command gets its settings here, and so do completion and the v2 command line.
 */
import { hint } from '../../../base/index.ts';
import { includesEndpoint, loadResolver, type Settings, type SettingsSource } from '../../connection/index.ts';
import { commandError } from '../../errors/errors.ts';
import type { Adviser } from '../../io/adviser.ts';
import { isPersonAtShell } from '../../io/audience.ts';
import { hasTrait } from '../../io/release-traits.ts';
import { outputUseOf } from '../command.ts';
import type { Invocation } from '../invocation.ts';
import type { OpenClient } from '../live-context.ts';

export interface Target {
  /** Gives suggested commands the flags with which they reach this target, as far as the target is known. */
  readonly adviser: Adviser;
  /** The endpoints, the route and the credentials. Undefined if the command needs no cluster, or after a failure. */
  readonly settings?: Settings;
  readonly openClient: OpenClient;
  /** Set if no settings could be made. `startMs` is the start of the attempt, by `performance.now`. */
  readonly failure?: { readonly error: unknown; readonly startMs: number };
}

/** Chooses among flags, variables, a context, `--local`, `--kube-pod` and DNS. Sends no request to etcd, and never throws. */
export async function resolve(invocation: Invocation): Promise<Target> {
  const { io, reporter, command, options, mutation, openClient } = invocation;
  // Warnings and --debug write from here on, and a blocked reader must not stop a long command.
  await io.useOutput?.({ ...outputUseOf(command, options, mutation), reporter });
  let { adviser } = invocation;
  if (command.offline || command.needsNoCluster?.(options)) return { adviser, openClient };
  const startMs = performance.now();
  try {
    const choice = await (await loadResolver()).chooseConnection(invocation, sourceOf(invocation), invocation.typed);
    // The failures of the next step suggest commands too.
    adviser = adviser.with({ findConnection: choice.printed });
    const chosen = await choice.settings();
    adviser = adviser.with({ findConnection: () => choice.printed(chosen) });
    if (io.env['ETCDCTL_ENDPOINT'] || io.env['ETCDCTL_PEERS']) refuseDroppedEndpoint(invocation, chosen);
    let settings = chosen;
    if (command.purpose === 'health') {
      const { withAllEndpoints } = await import('./unchecked-endpoints.ts');
      settings = withAllEndpoints(invocation, chosen);
    }
    return { adviser, settings, openClient: (await settings.route?.clientsFor(command, openClient)) ?? openClient };
  } catch (error) {
    return { adviser, openClient, failure: { error, startMs } };
  }
}

/** One `context use` must not end these jobs of cron, whichever flags they have. */
const NIGHTLY_JOBS = ['lock', 'defrag', 'compaction'];

function sourceOf(invocation: Invocation): SettingsSource {
  const { io, selected, command, options, mutation, flags, set, endpointLists } = invocation;
  return {
    flags,
    set,
    endpointLists: endpointLists?.lists,
    use: mutation === true ? 'write' : command.purpose === 'save' ? 'save' : 'read',
    mayUseDefault: invocation.isLenient || (NIGHTLY_JOBS.includes(selected.fullName) && !isPersonAtShell(io)),
    isOwnCheck: !invocation.isGoLine && command.isCheck?.(options),
    isV2: invocation.isV2,
    examinesStoppedPod: command.diagnoses !== undefined,
    hasMetrics: command.metrics !== undefined,
    beforeLoginPrompt: async () => command.readsBeforeLogin?.(invocation, options),
  };
}

/** A script for v2 has named its cluster in a variable that v3 does not read. Another cluster may be at the default. */
function refuseDroppedEndpoint(
  { io: { env }, replaces, set, flags }: Invocation,
  { context, local, route, client }: Settings,
): void {
  const api = env['ETCDCTL_API'];
  if (api !== '2' && (api === '3' || !hasTrait(replaces, 'defaultsToV2'))) return;
  const variable = ['ETCDCTL_ENDPOINT', 'ETCDCTL_PEERS'].find((name) => env[name]);
  const isNamed = set.has('endpoints') || flags.discoverySrv !== '' || (context ?? local ?? route) !== undefined;
  if (variable === undefined || isNamed) return;
  if (client.endpoints.every((endpoint) => includesEndpoint(env[variable]?.split(',') ?? [], endpoint))) return;
  throw commandError(`only the v3 API has this command, and v3 does not read ${variable}: nothing was done`, [
    hint`name the cluster with --endpoints=URLS or ETCDCTL_ENDPOINTS`,
  ]);
}
