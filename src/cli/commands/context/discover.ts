import type { Context } from '../../program/context.ts';
import { endpointsOfOneCluster } from '../../program/target/one-cluster.ts';
import { configOf } from '../../command-parts/other-connection.ts';
import type { Connection, EndpointList } from '../../connection/index.ts';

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

/** Asks the cluster for one client URL of each voting member. A URL that is not loopback is preferred. */
export async function discoverMembers(context: Context, connection: Connection): Promise<readonly string[]> {
  const { cluster } = await context.connect(await configOf(context, connection));
  const { members } = await cluster.memberList({ linearizable: true }, context.freshBounds());
  const voters = members.filter(({ isLearner }) => !isLearner);
  return voters.flatMap(({ clientURLs }) => clientURLs.find((url) => !loopback.test(url)) ?? clientURLs[0] ?? []);
}
