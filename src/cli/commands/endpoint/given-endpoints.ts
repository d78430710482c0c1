/** Finds out whether the given endpoints serve one cluster, while `endpoint health` checks the members of that cluster. */
import { childController } from '../../../base/index.ts';
import { ClientError } from '../../../client/index.ts';
import {
  addToGroups,
  type ClusterGroup,
  type Inspector,
  type MemberDirectory,
  type MetricsDependencies,
  requestFailure,
  viewEndpoint,
} from '../../../operations/cluster/index.ts';
import type { ClusterAccess } from '../../../operations/index.ts';
import { distinctEndpoints, includesEndpoint, shownEndpoint } from '../../connection/index.ts';
import { clientOf, type Clients } from './check-endpoint.ts';
import type { Round } from './answers.ts';

/** Runs a check of the members. At the same time, it asks the given endpoints who they are. */
export async function withGivenEndpoints(
  { access, inspector }: MetricsDependencies,
  directory: MemberDirectory,
  clients: Clients,
  check: () => Promise<Round>,
): Promise<Round> {
  const endpoints = distinctEndpoints(access.endpoints.filter((endpoint) => endpoint !== ''));
  const failures = new Map<string, ClientError>();
  const given = { endpoints, directory, groups: [], failures };
  if (endpoints.length < 2) return { ...(await check()), given };
  using done = childController();
  const unfinished = new Set<string>();
  const onUnfinished = (...pair: string[]): void =>
    void unfinished.add(
      `could not confirm in time that ${pair.map(shownEndpoint).sort().join(' and ')} serve one cluster`,
    );
  const urls = directory.members.flatMap(({ clientURLs }) => clientURLs);
  // An endpoint is compared as soon as it answers, because a frozen endpoint uses up the whole deadline.
  let groups = Promise.resolve<readonly ClusterGroup[]>([]);
  const comparisons = endpoints.map((endpoint) => {
    // The check of a member has a connection and a login already.
    const url = urls.find((each) => includesEndpoint([each], endpoint)) ?? endpoint;
    const compare = async (): Promise<void> => {
      const client = await clientOf(access, clients, url).catch(requestFailure);
      // The login has its own timeout, so the deadline begins only now.
      const deps = { ...sharingOneDeadline(access, inspector, done.signal), onUnfinished };
      const view = client instanceof ClientError ? client : await viewEndpoint(deps, url, client);
      if (view instanceof ClientError) failures.set(endpoint, view);
      else await (groups = groups.then((known) => addToGroups(deps, known, view)));
    };
    const ended = compare();
    ended.catch(() => undefined); // thrown below, unless the check fails anyway
    return { url, ended };
  });
  const round = await check();
  // A check that fails anyway does not wait for a silent endpoint, so that `--wait` can try again in time.
  const hasAnswered = (url: string): boolean => round.findings.some((each) => each.endpoint === url && each.hasQuorum);
  await Promise.all(
    comparisons.flatMap(({ url, ended }) => (round.hasEnoughHealthy || hasAnswered(url) ? [ended] : [])),
  );
  const found = await groups;
  return { ...round, missed: [...round.missed, ...unfinished], given: { ...given, groups: found } };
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
