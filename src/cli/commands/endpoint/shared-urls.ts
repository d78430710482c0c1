/** `endpoint health --cluster` with `--wait` or `--exit-codes`, where several members may advertise the same URL. */
import { namesHost } from '../../../base/etcd/member-urls.ts';
import { type MemberDirectory, unlistedEndpoints } from '../../../operations/cluster/index.ts';
import type { ClusterAccess } from '../../../operations/index.ts';
import { isFrom } from '../../command-parts/endpoint-coverage.ts';
import { shownEndpoint } from '../../connection/index.ts';
import type { Finding } from './check-endpoint.ts';

/**
 * Checks the URLs of all members. A shared URL leads to only one member, so the given endpoints then count for the
 * members whose ID they return.
 */
export async function checkMembers(
  access: ClusterAccess,
  directory: MemberDirectory,
  check: (endpoints: readonly string[]) => Promise<Finding[]>,
): Promise<{ readonly findings: Finding[]; readonly warnings: string[] }> {
  const { members } = directory;
  const urls = members.flatMap(({ clientURLs }) => clientURLs);
  const isShared = (url: string): boolean => members.filter(({ clientURLs }) => clientURLs.includes(url)).length > 1;
  // Both run at once, because an unreachable URL could use up all of `--wait`.
  const [advertised, given] = await Promise.all([
    check(urls),
    check(urls.some(isShared) ? unlistedEndpoints(access, directory) : []),
  ]);
  const serving = given.filter((each) => each.health && members.some((member) => isFrom(each, member, directory)));
  const isComplete = members.every((member) =>
    [...advertised, ...serving].some((each) => each.health && isFrom(each, member, directory)),
  );
  if (!isComplete) return { findings: [...advertised, ...given], warnings: [] };
  // Each member means its own host by a loopback URL. A URL that names a host, as a balancer's does, has to serve.
  const unreached = advertised.filter(
    ({ endpoint, failure }) => isShared(endpoint) && !namesHost(endpoint) && failure?.obstacle === 'connection',
  );
  const foreign = advertised.filter(
    (each) => each.health && !members.some((member) => isFrom(each, member, directory)),
  );
  const warnings = [
    ...unreached.map(({ endpoint }) => `the advertised URL ${shownEndpoint(endpoint)} cannot be reached from here`),
    ...foreign.map(({ endpoint }) => `another server answers at the advertised URL ${shownEndpoint(endpoint)}`),
  ];
  const own = advertised.filter((each) => !unreached.includes(each) && !foreign.includes(each));
  return { findings: [...own, ...serving], warnings: [...new Set(warnings)] };
}
