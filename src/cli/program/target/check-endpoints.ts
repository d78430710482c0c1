import { onRelease } from '../../../base/index.ts';
import type { Settings } from '../../connection/index.ts';
import type { Invocation } from '../invocation.ts';
import type { LiveContext } from '../live-context.ts';
import { checkLocalCluster } from './local-cluster.ts';
import { checkEndpointLists } from './one-cluster.ts';

/** Asks the servers whether a command line names one cluster. Returns the settings with the endpoints that it may use. */
export async function checkEndpoints(invocation: Invocation, probe: LiveContext): Promise<Settings> {
  const { command, endpointLists, flags, typed } = invocation;
  using _probe = onRelease(() => probe.close());
  const hasLists = endpointLists !== undefined && flags.discoverySrv === '';
  const settings = hasLists ? await checkEndpointLists(probe, command, endpointLists) : probe.settings;
  if (settings.local === undefined || !typed.has('endpoints')) return settings;
  return await checkLocalCluster(probe, invocation, settings, settings.local);
}
