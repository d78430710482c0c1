/**
 * target/: finds out which cluster and which endpoints a command line means, and checks that its sources agree. Every
 * command that contacts a cluster gets its connection here.
 */
import { hint } from '../../../base/index.ts';
import { includesEndpoint, loadResolver, type Settings, type SettingsSource } from '../../connection/index.ts';
import { commandError } from '../../errors/errors.ts';
import type { Io } from '../../io/io.ts';
import { hasTrait } from '../../io/release-traits.ts';
import type { Printer } from '../../printers/printer.ts';
import { LiveContext, type OpenClient, openRealClient } from '../live-context.ts';
import type { CommandLine } from './command-line.ts';

/** The dependencies that all steps of running a command share. */
export interface Run {
  readonly io: Io;
  readonly openClient: OpenClient | undefined;
  /** With `-w prometheus`, takes the place of the printer that the settings would select. */
  readonly metricsPrinter?: Printer;
}

export interface Target {
  readonly settings: Settings;
  readonly openClient: OpenClient;
}

/** Chooses among flags, variables, a context, `--local`, `--kube-pod` and DNS. Sends no request to etcd. */
export async function resolveTarget({ io, openClient = openRealClient }: Run, line: CommandLine): Promise<Target> {
  const { command, flags, set, typed, invocation } = line;
  const source = {
    flags,
    set,
    endpointLists: invocation.endpointLists?.lists,
    use: useOf(line),
    examinesStoppedPod: command.examinesStoppedPod,
    hasMetrics: command.metrics !== undefined,
    beforeLoginPrompt: async () => command.readsBeforeLogin?.(io, line.options),
  };
  let settings = await (await loadResolver()).resolveSettings(io, source, typed);
  const api = io.env['ETCDCTL_API'];
  if (api === '2' || (api !== '3' && hasTrait(io.replaces, 'defaultsToV2'))) refuseDroppedEndpoint(io, line, settings);
  const check = command.checksHealth?.(line.options);
  if (check !== undefined)
    settings = (await import('./unchecked-endpoints.ts')).withAllEndpoints(io, line, settings, check);
  return { settings, openClient: (await settings.route?.clientsFor(command, openClient)) ?? openClient };
}

function useOf({ command, mutation }: CommandLine): SettingsSource['use'] {
  if (mutation === true) return 'write';
  return command.savesData === true ? 'save' : 'read';
}

/** A script for v2 has named its cluster in a variable that v3 does not read. Another cluster may be at the default. */
function refuseDroppedEndpoint(
  { env }: Io,
  { set, flags }: CommandLine,
  { context, local, route, client }: Settings,
): void {
  const variable = ['ETCDCTL_ENDPOINT', 'ETCDCTL_PEERS'].find((name) => env[name]);
  const isNamed = set.has('endpoints') || flags.discoverySrv !== '' || (context ?? local ?? route) !== undefined;
  if (variable === undefined || isNamed) return;
  if (client.endpoints.every((endpoint) => includesEndpoint(env[variable]?.split(',') ?? [], endpoint))) return;
  throw commandError(`only the v3 API has this command, and v3 does not read ${variable}: nothing was done`, [
    hint`name the cluster with --endpoints=URLS or ETCDCTL_ENDPOINTS`,
  ]);
}

/**
 * Asks the servers if the command line may name more than one cluster.
 * @returns the settings with the endpoints that the command may use
 * @throws {CliError} if the command must not run
 */
export async function checkTarget(run: Run, line: CommandLine, target: Target, print: Printer): Promise<Settings> {
  const { endpointLists } = line.invocation;
  let { settings } = target;
  const probe = new LiveContext(run.io, settings, print, target.openClient, false);
  try {
    if (endpointLists !== undefined && line.flags.discoverySrv === '')
      settings = await (await import('./one-cluster.ts')).checkEndpointLists(probe, line.command, endpointLists);
    if (settings.local !== undefined && line.typed.has('endpoints'))
      settings = await (await import('./local-cluster.ts')).checkLocalCluster(probe, line, settings, settings.local);
    return settings;
  } finally {
    probe.close();
  }
}
