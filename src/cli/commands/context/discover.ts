import type { ConfigChanges, Context } from '../../program/context.ts';
import { endpointsOfOneCluster } from '../../program/target/one-cluster.ts';
import { configOf } from '../../command-parts/other-connection.ts';
import { type Connection, type EndpointList, includesEndpoint } from '../../connection/index.ts';
import { commandError } from '../../errors/errors.ts';

const loopback = /^\w+:\/\/(localhost|127\.|\[::1\])/;

/**
 * Under an alias, the typed `--endpoints` add up with the alias's, and the context would mix two clusters.
 * @throws {CliError} exit code 1 if the lists name different clusters
 */
export async function withOneCluster(
  context: Context,
  connection: Connection,
  lists: readonly EndpointList[],
): Promise<Connection> {
  const config = await configOf(context, connection).catch(() => undefined);
  // A context may name files that do not exist yet. Nothing can be asked then.
  if (config === undefined) return connection;
  return { ...connection, endpoints: await endpointsOfOneCluster(context, { lists, config }) };
}

/**
 * Asks the cluster for one client URL of each voting member. A URL that is not loopback is preferred. The given endpoints
 * that answer for this cluster are kept too, because an alias or a script goes on naming them.
 */
export async function discoverMembers(context: Context, connection: Connection): Promise<readonly string[]> {
  const config = await configOf(context, connection);
  const ask = async (changes: ConfigChanges) =>
    (await context.connect(changes)).cluster.memberList({ linearizable: true }, context.freshBounds());
  const { header, members } = await ask(config);
  const voters = members.filter(({ isLearner }) => !isLearner);
  const urls = voters.flatMap(({ clientURLs }) => clientURLs.find((url) => !loopback.test(url)) ?? clientURLs[0] ?? []);
  if (urls.length === 0) throw commandError('no voting member has a client URL');
  const { endpoints: given = [] } = connection;
  const answersToo = async (endpoint: string): Promise<boolean> => {
    const answer = await ask({ ...config, endpoints: [endpoint] }).catch(() => undefined);
    return answer !== undefined && answer.header?.cluster_id === header?.cluster_id;
  };
  const others = given.filter((endpoint) => !includesEndpoint(urls, endpoint));
  const isKept = await Promise.all(others.map(async (endpoint) => given.length === 1 || answersToo(endpoint)));
  return [...urls, ...others.filter((_, at) => isKept[at])];
}
