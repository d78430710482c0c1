/** Finds the signs of several clusters in the answers that a health check has received. It sends no request. */
import { type Detail, etcdctl, hint } from '../../../base/index.ts';
import { namesHost } from '../../../base/etcd/member-urls.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { describeGroup, isProxy, memberName, votersOf } from '../../../operations/cluster/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { type Answered, isFrom } from '../../command-parts/endpoint-coverage.ts';
import { includesEndpoint, shownEndpoint } from '../../connection/index.ts';
import type { Finding } from './check-endpoint.ts';
import type { GivenEndpoints } from './answers.ts';

/** Returns the lines that describe the strongest sign, or undefined if the hosts seem to form one cluster. */
export function describeSplit(given: GivenEndpoints, findings: readonly Finding[]): Detail[] | undefined {
  const lines = separateGroups(given) ?? foreignVoters(given, findings) ?? silentMajority(given);
  return lines && [...lines, hint`if they should be one cluster, get the next steps from: ${etcdctl`doctor`}`];
}

function separateGroups({ groups }: GivenEndpoints): string[] | undefined {
  if (groups.length < 2) return undefined;
  return [
    `the given endpoints serve ${groups.length} separate clusters:`,
    ...groups.map((group) => `  ${describeGroup(group, shownEndpoint)}`).sort(),
  ];
}

/**
 * Finds the voters at whose URL another cluster answers. Seen through a tunnel, the members' URLs may belong to unrelated
 * servers. So a URL counts only if it names a host, and another voter has answered at its own URL.
 */
function foreignVoters(
  { directory, endpoints, groups }: GivenEndpoints,
  findings: readonly Finding[],
): string[] | undefined {
  if (isProxy(directory)) return undefined;
  const answers: Answered[] = [
    ...findings.map(({ endpoint, header, readHeader }) => ({ endpoint, header: header ?? readHeader })),
    ...groups.flat().map(({ endpoint, status }) => ({ endpoint, header: status.header })),
  ];
  const answersAt = ({ clientURLs }: Member): Answered[] =>
    answers.filter(({ endpoint }) => clientURLs.includes(endpoint));
  // Without a quorum, the member list is a voter's only answer.
  const hasListed = ({ clientURLs }: Member): boolean => endpoints.every((each) => includesEndpoint(clientURLs, each));
  const voters = votersOf(directory);
  const reached = voters.filter(
    (voter) => hasListed(voter) || answersAt(voter).some((each) => isFrom(each, voter, directory)),
  );
  const lines = voters
    .filter((voter) => reached.some((other) => other !== voter))
    .flatMap((voter) =>
      answersAt(voter).flatMap(({ endpoint, header }) =>
        header?.cluster_id && header.cluster_id !== directory.clusterId && namesHost(endpoint)
          ? `  ${memberName(voter)} at ${shownEndpoint(endpoint)} (cluster ${formatId(header.cluster_id)})`
          : [],
      ),
    );
  if (lines.length === 0) return undefined;
  return [`the hosts of cluster ${formatId(directory.clusterId)} serve separate clusters:`, ...new Set(lines)];
}

/**
 * An etcd that has started without a quorum accepts connections, but does not even name its cluster. A stale endpoint can
 * be silent too, so such endpoints count only if they outnumber the members.
 */
function silentMajority({ directory, failures }: GivenEndpoints): string[] | undefined {
  const { members } = directory;
  const urls = members.flatMap(({ clientURLs }) => clientURLs);
  const silent = [...failures].filter(([endpoint, { isSilent }]) => isSilent && !includesEndpoint(urls, endpoint));
  if (isProxy(directory) || silent.length <= members.length) return undefined;
  return [
    `the cluster has only ${members.map(memberName).toSorted().join(', ')}, and ${silent.length} other given endpoints accept connections but do not answer:`,
    ...silent.map(([endpoint]) => `  ${shownEndpoint(endpoint)}`).sort(),
    'these hosts may be frozen, or may wait for the quorum of another cluster',
  ];
}
