import { type Detail, explained, hint, warning } from '../../base/index.ts';
import { type CallBounds, type Client, ClientError } from '../../client/index.ts';
import {
  connectTo,
  connectToAny,
  isDenied,
  isProxy,
  listMembers,
  type MemberDirectory,
  requestFailure,
} from '../../operations/cluster/index.ts';
import type { ClusterAccess } from '../../operations/index.ts';
import { clusterAccess } from './cluster-access.ts';
import { commandError } from '../errors/errors.ts';
import type { Context } from '../program/context.ts';
import { type Answered, missedMembers } from './endpoint-coverage.ts';

export interface Targets {
  readonly access: ClusterAccess;
  readonly endpoints: readonly string[];
  /** With `--cluster`, the member list. */
  readonly directory?: MemberDirectory;
  /** True if the member list came from a gRPC proxy, which lists only itself instead of the members. */
  readonly isProxy?: boolean;
  /** Describes the members that were not checked even though no request failed, such as unstarted members. */
  readonly missed: (answers: readonly Answered[]) => string[];
}

/**
 * Returns the endpoints that a per-member command contacts individually: the configured endpoints, or with --cluster
 * the client URLs of all members. Without a quorum, the member list comes from a single member and may be outdated.
 */
export async function findTargets(
  context: Context,
  wholeCluster: boolean,
  access = clusterAccess(context),
): Promise<Targets> {
  if (!wholeCluster) return { access, endpoints: endpointsToVisit(context), missed: () => [] };
  const directory = await clusterMembers(access);
  if (!directory.isConfirmed)
    context.report(warning`the cluster has no leader, so the member list comes from one member and may be outdated`);
  const endpoints = directory.members.flatMap((member) => member.clientURLs);
  if (endpoints.length === 0) throw new ClientError('rpc', 'no member has a client URL yet: nothing was checked');
  return {
    access,
    endpoints,
    directory,
    isProxy: isProxy(directory),
    missed: (answers) => missedMembers(directory, answers),
  };
}

/**
 * Returns the configured endpoints for a command that visits each of them. Empty entries stay in the list and fail, because
 * such an entry may stand for a member whose address a script could not find.
 * @throws {CliError} exit code 1 if there is no entry
 */
export function endpointsToVisit({ settings }: Context): readonly string[] {
  if (settings.client.endpoints.length > 0) return settings.client.endpoints;
  throw commandError('the list of endpoints is empty: nothing was done', [
    hint`a variable in --endpoints may be unset`,
  ]);
}

/** Lists the members for `--cluster`. @param freshBounds limits each request; the default is `--command-timeout` */
export async function clusterMembers(access: ClusterAccess, freshBounds?: () => CallBounds): Promise<MemberDirectory> {
  await requireClient(access);
  try {
    return await listMembers(access, freshBounds);
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    throw error.wrap(`failed to fetch endpoints from etcd cluster member list: ${error.message}`);
  }
}

/**
 * If the client that fetches the member list cannot be created, Go's etcdctl exits with code 1. Its other commands exit
 * with 2 or 128 for the same failure.
 */
async function requireClient(access: ClusterAccess): Promise<void> {
  try {
    await connectToAny(access);
  } catch (error) {
    throw error instanceof ClientError ? error.wrap(error.message, 'rpc') : error;
  }
}

/** The answer of one endpoint to a request that was sent to several. */
export interface Asked<Answer> {
  readonly endpoint: string;
  readonly answer: Answer | ClientError;
}

/**
 * Sends a request to all endpoints in parallel, so that the timeouts of unresponsive endpoints do not add up. The
 * results are in the order of the endpoints. Failures, and members that were not checked, are reported on stderr.
 * @param what names the answer in etcdctl's line for a failure
 */
export async function askEach<Answer extends Pick<Answered, 'header'>>(
  context: Context,
  { access, endpoints, missed }: Targets,
  what: 'hash' | 'status',
  ask: (client: Client, endpoint: string) => Promise<Answer>,
  report = (message: Detail): void => context.report(message),
): Promise<Asked<Answer>[]> {
  const clients = await Promise.all(endpoints.map((endpoint) => connectTo(access, endpoint).catch(requestFailure)));
  // If a login is denied, or the only endpoint cannot be connected, the whole command ends. Any other failure, such as
  // a login timeout, affects only its own endpoint.
  const isOnlyEndpoint = endpoints.length === 1 && endpoints[0] !== '';
  for (const client of clients) {
    if (client instanceof ClientError && (isDenied(client) || isOnlyEndpoint)) throw client;
  }
  const requests = clients.map((client, i) => {
    const endpoint = endpoints[i] ?? '';
    const request =
      client instanceof ClientError ? Promise.reject(client.wrap(client.message, 'rpc')) : ask(client, endpoint);
    request.catch(() => undefined); // the error is seen when the request is awaited
    return { endpoint, request };
  });
  const results: Asked<Answer>[] = [];
  for (const { endpoint, request } of requests) {
    const answer = await request.catch((error: unknown) => {
      if (!(error instanceof ClientError)) throw error;
      report(explained(`Failed to get the ${what} of endpoint ${endpoint} (${error.message})`, error.details));
      return error;
    });
    results.push({ endpoint, answer });
  }
  const answers = results.flatMap(({ endpoint, answer }) =>
    answer instanceof ClientError ? [] : { endpoint, header: answer.header },
  );
  for (const text of missed(answers)) report(warning`${text}`);
  return results;
}
