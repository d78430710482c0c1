/**
 * Finds other members to ask if the given endpoints run, but do not return the member list. A learner refuses that
 * request, and from etcd 3.6 on a member that is being defragmented does not answer it.
 */
import { withoutScheme } from '../../../base/etcd/member-urls.ts';
import { filterAsync } from '../lists.ts';
import { type Client, ClientError } from '../../../client/index.ts';
import { isFromLearner, type MetricsDependencies, readDebugVars } from '../../cluster/index.ts';
import type { ClusterAccess } from '../../cluster-access.ts';
import { isDefragmenting, isUnanswered } from './metrics.ts';
import { listOf, type LocalNode } from '../../../host/machine/facts/index.ts';
import { usualPeerUrls } from './urls.ts';

type Dependencies = MetricsDependencies & { readonly node?: LocalNode | undefined };

/**
 * @param error the reason why the endpoints have not returned the member list
 * @returns access with the same endpoints, whose main client leads to other voters. Undefined if none are found.
 */
export async function findDetour(deps: Dependencies, error: unknown): Promise<ClusterAccess | undefined> {
  const { access, inspector, node } = deps;
  if (!(error instanceof ClientError)) return undefined;
  const blocked = await filterAsync(
    access.endpoints,
    async (each) => isFromLearner(error) || (isUnanswered(error) && isDefragmenting(deps, each)),
  );
  const [first] = blocked;
  if (first === undefined) return undefined;
  const votersAtPeerPort = async (): Promise<string[]> => {
    const own = node ? listOf(node.process ?? node.settings, 'initial-advertise-peer-urls') : [];
    const { commandLine } = await readDebugVars(deps, first);
    const published = / --?initial-advertise-peer-urls[= ](\S+)/.exec(commandLine.join(' '))?.[1]?.split(',');
    const lists = await Promise.all([
      ...own.map(async (url) => node?.askPeer(url)),
      ...(published ?? usualPeerUrls(first)).map((url) => inspector.peer(url, access.requestTimeoutMs)),
    ]);
    const members = lists.find((list) => typeof list === 'object' && 'members' in list)?.members ?? [];
    const urls = members.flatMap(({ isLearner, clientURLs }) => (isLearner ? [] : clientURLs));
    return urls.filter((url) => !blocked.map(withoutScheme).includes(withoutScheme(url)));
  };
  const given = access.endpoints.filter((each) => !blocked.includes(each));
  const endpoints = given.length > 0 ? given : await votersAtPeerPort();
  let client: Promise<Client> | undefined;
  return endpoints.length === 0 ? undefined : { ...access, client: () => (client ??= access.connect({ endpoints })) };
}
