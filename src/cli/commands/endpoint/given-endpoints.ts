/** Finds out whether the given endpoints serve one cluster, while `endpoint health` checks the members of that cluster. */
import { childController, etcdctl } from '../../../base/index.ts';
import { ClientError } from '../../../client/index.ts';
import {
  addToGroups,
  type ClusterGroup,
  describeGroup,
  type Inspector,
  type MemberDirectory,
  type MetricsDependencies,
  requestFailure,
  viewEndpoint,
} from '../../../operations/cluster/index.ts';
import type { ClusterAccess } from '../../../operations/index.ts';
import { distinctEndpoints, includesEndpoint, shownEndpoint } from '../../connection/index.ts';
import { clientOf, type Clients } from './check-endpoint.ts';
import type { Round } from './rounds.ts';

/**
 * Runs a check of the members. Within the same deadline, it asks the given endpoints who they are, and fails the check
 * if those that answer belong to several clusters.
 */
export async function withGivenEndpoints(
  { access, inspector }: MetricsDependencies,
  { members }: Pick<MemberDirectory, 'members'>,
  clients: Clients,
  check: () => Promise<Round>,
): Promise<Round> {
  const given = distinctEndpoints(access.endpoints.filter((endpoint) => endpoint !== ''));
  if (given.length < 2) return check();
  const done = childController();
  const deps = sharingOneDeadline(access, inspector, done.signal);
  const urls = members.flatMap(({ clientURLs }) => clientURLs);
  const failures = new Map<string, ClientError>();
  // An endpoint is compared as soon as it answers, because a frozen endpoint uses up the whole deadline.
  let groups = Promise.resolve<readonly ClusterGroup[]>([]);
  const comparisons = given.map((endpoint) => {
    // The check of a member has a connection and a login already.
    const url = urls.find((each) => includesEndpoint([each], endpoint)) ?? endpoint;
    const compare = async (): Promise<void> => {
      const client = await clientOf(access, clients, url).catch(requestFailure);
      const view = client instanceof ClientError ? client : await viewEndpoint(deps, url, client);
      if (view instanceof ClientError) failures.set(endpoint, view);
      else await (groups = groups.then((known) => addToGroups(deps, known, view)));
    };
    const ended = compare();
    ended.catch(() => undefined); // thrown below, unless the check fails anyway
    return { url, ended };
  });
  try {
    const round = await check();
    // A check that fails anyway does not wait for a silent endpoint, so that `--wait` can try again in time.
    const hasAnswered = (url: string): boolean =>
      round.findings.some((each) => each.endpoint === url && each.hasQuorum);
    await Promise.all(comparisons.flatMap(({ url, ended }) => (round.isHealthy || hasAnswered(url) ? [ended] : [])));
    const found = await groups;
    if (found.length < 2) return { ...round, failures };
    return { ...round, isHealthy: false, hasSeveralClusters: true, details: separationLines(found) };
  } finally {
    done.abort();
  }
}

function sharingOneDeadline(access: ClusterAccess, inspector: Inspector, signal: AbortSignal): MetricsDependencies {
  const bounds = { ...access.freshBounds(), signal };
  const remainingMs = (timeoutMs: number): number =>
    Math.min(timeoutMs, (bounds.deadline?.remainingMs() ?? Infinity) + 1);
  return {
    access: { ...access, freshBounds: () => bounds },
    inspector: { ...inspector, metrics: (url, timeoutMs) => inspector.metrics(url, remainingMs(timeoutMs)) },
  };
}

function separationLines(groups: readonly ClusterGroup[]): string[] {
  return [
    `the given endpoints serve ${groups.length} separate clusters:`,
    ...groups.map((group) => `  ${describeGroup(group, shownEndpoint)}`).sort(),
    `hint: if they should be one cluster, get the next steps from: ${etcdctl`doctor`}`,
  ];
}
