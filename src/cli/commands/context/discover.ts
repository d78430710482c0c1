import { hostOf, isLoopback } from '../../../base/etcd/member-urls.ts';
import { cause, hint } from '../../../base/index.ts';
import {
  type ClusterIdentity,
  identifyCluster,
  mayBeOneCluster,
  requestFailure,
} from '../../../operations/cluster/index.ts';
import type { ConfigChanges, Context } from '../../program/context.ts';
import { endpointsOfOneCluster } from '../../program/target/one-cluster.ts';
import { configOf } from '../../command-parts/other-connection.ts';
import { type Connection, type EndpointList, includesEndpoint, shownEndpoint } from '../../connection/index.ts';
import { commandError } from '../../errors/errors.ts';

const isOnLoopback = (url: string): boolean => isLoopback(hostOf(url));

/**
 * Under an alias, the typed `--endpoints` add up with the alias's, and the context would mix two clusters.
 * @throws {CliError} exit code 1 if the lists name different clusters
 */
export async function checkedEndpoints(
  context: Context,
  connection: Connection,
  lists: readonly EndpointList[],
): Promise<EndpointList | undefined> {
  const config = await configOf(context, connection).catch(() => undefined);
  // A context may name files that do not exist yet. Nothing can be asked then.
  return config && endpointsOfOneCluster(context, { lists, config });
}

interface Discovered {
  readonly endpoints: readonly string[];
  /** The given endpoints that the context does not need. An alias or a script goes on naming them. */
  readonly undialed: readonly string[];
}

/**
 * Asks the cluster for one client URL of each voting member. A URL that is not loopback is preferred. The given
 * endpoints are dialed only if no such URL answers, because another etcd may later listen at a tunnel's port.
 * @throws {CliError} exit code 1 if the given endpoints lead to different clusters
 */
export async function discoverMembers(context: Context, connection: Connection): Promise<Discovered> {
  const config = await configOf(context, connection);
  const client = await context.connect(config);
  const { members } = await client.cluster.memberList({ linearizable: true }, context.freshBounds());
  const voters = members.filter(({ isLearner }) => !isLearner);
  const urls = voters.flatMap(({ clientURLs }) => clientURLs.find((url) => !isOnLoopback(url)) ?? clientURLs[0] ?? []);
  if (urls.length === 0) throw commandError('no voting member has a client URL');
  const { endpoints: given = [] } = connection;
  const others = given.filter((endpoint) => !includesEndpoint(urls, endpoint));
  if (others.length === 0) return { endpoints: urls, undialed: [] };

  const cluster = await identifyCluster(client, context.freshBounds());
  const { same, foreign } = await askEach(context, config, cluster, [...urls, ...others]);
  const strangers = given.filter((endpoint) => includesEndpoint(foreign, endpoint));
  if (strangers.length > 0)
    throw commandError('the endpoints belong to different clusters: nothing was done', [
      cause`${strangers.map(shownEndpoint).join(', ')} is not in the cluster of ${urls.map(shownEndpoint).join(', ')}`,
      hint`name one member of the cluster that you mean with --only-endpoints=URL`,
    ]);
  const reached = others.filter((endpoint) => given.length === 1 || same.includes(endpoint));
  const ofMembers = urls.filter((url) => !foreign.includes(url));
  if (ofMembers.some((url) => same.includes(url))) return { endpoints: ofMembers, undialed: reached };
  // The members are on other machines, so their loopback URLs would lead to any etcd that is started here.
  return { endpoints: [...ofMembers.filter((url) => !isOnLoopback(url)), ...reached], undialed: [] };
}

/** Returns the endpoints that answer for this cluster, and the endpoints that answer for another cluster. */
async function askEach(
  context: Context,
  config: ConfigChanges,
  cluster: ClusterIdentity,
  endpoints: readonly string[],
): Promise<Record<'same' | 'foreign', readonly string[]>> {
  const isSame = async (endpoint: string): Promise<boolean> => {
    const client = await context.connect({ ...config, endpoints: [endpoint] });
    return mayBeOneCluster(cluster, await identifyCluster(client, context.freshBounds()), () => context.freshBounds());
  };
  const answers = await Promise.all(endpoints.map((endpoint) => isSame(endpoint).catch(requestFailure)));
  return {
    same: endpoints.filter((_, at) => answers[at] === true),
    foreign: endpoints.filter((_, at) => answers[at] === false),
  };
}
