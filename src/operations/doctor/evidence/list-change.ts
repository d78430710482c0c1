/** The preconditions for a change of a member list: a quorum, the right endpoints, and peer URLs that work. */
import type { Member } from '../../../protocol/wire/index.ts';
import { type ClusterGroup, clusterIdOf, type EndpointView } from '../../cluster/index.ts';
import { flatMapAsync } from '../lists.ts';
import { derived, type Facts, hasQuorumIn } from './facts.ts';
import { hasStarted } from './node/identity.ts';
import { askPeerUrls } from './peers.ts';
import { haveSameItems, isLocalhost } from './urls.ts';
import { hostOf } from '../../../base/etcd/member-urls.ts';

export interface ListAccess {
  /** Without a quorum, the member list cannot be changed. */
  readonly hasQuorum: boolean;
  /** The endpoints of the examined cluster. Undefined unless some of the given endpoints lead to another cluster. */
  readonly endpoints: string | undefined;
}

const entriesOf = (members: readonly Member[] = []): string[] =>
  members.map(({ ID, clientURLs }) => [ID, ...clientURLs].join());

export const listAccess = derived(async (facts): Promise<ListAccess> => {
  const hasQuorum = !facts.isBehindProxy && (await hasQuorumIn(facts));
  const groups = await facts.clusters();
  if (groups.length < 2) return { hasQuorum, endpoints: undefined };
  // Separate clusters can have the same ID.
  const withId = groups.filter(([view]) => clusterIdOf(view) === facts.clusterId);
  const own = withId.find(([view]) => haveSameItems(entriesOf(view.members), entriesOf(facts.members))) ?? withId[0];
  return { hasQuorum, endpoints: own === undefined ? 'URL' : endpointsIn(own) };
});

export const endpointsIn = (group: ClusterGroup): string =>
  [...new Set(group.map(({ endpoint }) => endpoint))].join(',');

const ownEntry = ({ members, status }: EndpointView): Member | undefined =>
  members?.find(({ ID }) => ID === status.header?.member_id);

/**
 * Finds the members of separate clusters that are listed with a peer URL that does not lead to them. A member that is
 * added to such a cluster may never connect, and the cluster then loses its quorum.
 */
export async function wronglyListed(facts: Facts, groups: readonly ClusterGroup[]) {
  const all = groups.flatMap((group) =>
    group.flatMap((view) => {
      const member = ownEntry(view);
      return member === undefined ? [] : { group, view, member };
    }),
  );
  return flatMapAsync(all, async (each) => {
    const { group, view, member } = each;
    const urls = member.peerURLs;
    if (urls.every(isLocalhost) && !isLocalhost(view.endpoint)) return [each];
    const isShared = all.some((other) => other.group !== group && haveSameItems(other.member.peerURLs, urls));
    if (isShared && urls.every((url) => isLocalhost(url) || hostOf(url) !== hostOf(view.endpoint))) return [each];
    const answer = await askPeerUrls(facts, urls);
    return answer.kind === 'closed' || (answer.kind === 'etcd' && answer.clusterId !== clusterIdOf(view)) ? [each] : [];
  });
}

/**
 * Finds the entries that a cluster still has for members which now run in another of the clusters. Only an address proves
 * that, because two clusters often have members with the same names.
 */
export const listedByOthers = (groups: readonly ClusterGroup[]) =>
  groups.flatMap((group) => {
    const own = group.map(({ status }) => status.header?.member_id);
    const views = groups.flatMap((each) => (each === group ? [] : each));
    const elsewhere = views.flatMap((view) => ownEntry(view) ?? []);
    // A URL at localhost identifies a member only if the members of this cluster run on this machine.
    const isHere = group.some(
      (view) => isLocalhost(view.endpoint) && ownEntry(view)?.clientURLs.includes(view.endpoint),
    );
    const theirUrls = [
      ...elsewhere.flatMap(({ clientURLs }) => clientURLs).filter((url) => !isLocalhost(url)),
      ...views.map(({ endpoint }) => endpoint).filter((url) => isHere || !isLocalhost(url)),
    ];
    const isElsewhere = ({ clientURLs, peerURLs }: Member): boolean =>
      clientURLs.some((url) => theirUrls.includes(url)) ||
      elsewhere.some((each) => haveSameItems(each.peerURLs, peerURLs));
    const members = group[0].members ?? [];
    return members.flatMap((member) => (!own.includes(member.ID) && isElsewhere(member) ? { group, member } : []));
  });

/** Whether any member has ever been part of a quorum. Otherwise the cluster has accepted no write. */
export const hasFormed = ({ members }: { readonly members: readonly Member[] }): boolean => members.some(hasStarted);
