/** Finds out whether the node's member now runs on another host, so that this host has only an old copy of it. */
import { ClientError } from '../../../../client/index.ts';
import { isSet, listOf } from '../../../../host/machine/facts/index.ts';
import { filterAsync } from '../../lists.ts';
import { classified, type Facts } from '../facts.ts';
import { leadsHere } from './addresses.ts';
import { claimedEntry } from './identity.ts';
import { hasStarted } from '../../../history/index.ts';
import { hasAddressOfOther, isOtherAlone, type Situation, situations } from './situation.ts';

/** Has an item, with the member's entry and the URL at which it answers, only on the old host of a moved member. */
export const movedMembers = classified(situations, async (situation, facts: Facts) => {
  const { node, own, other, stored, settings, isRunning } = situation;
  const cluster = other ?? own?.cluster;
  if (cluster === undefined || (own !== undefined && own.endpoint === node.clientUrl)) return [];
  const storedId = stored?.kind === 'member' && stored.clusterId === cluster.clusterId ? stored.memberId : undefined;
  const byId = cluster.members.find(({ ID }) => ID === storedId);
  if (byId === undefined ? hasAddressOfOther(situation) : isOtherAlone(situation)) return [];
  const entry = byId ?? claimedEntry(situation.peerUrls, cluster.members);
  if (entry === undefined || !hasStarted(entry)) return [];
  const isDown = !isRunning || (node.isStopped && node.network !== undefined);
  // A process on this node may be reached through a router, but only at the URLs that it advertises.
  const advertised = listOf(settings, 'advertise-client-urls');
  const isKnown = isSet(settings, 'advertise-client-urls') && advertised.length > 0;
  const clientUrls = entry.clientURLs.filter((url) => isDown || (isKnown && !advertised.includes(url)));
  const answers = await Promise.all(
    (await awayFromHere(situation, clientUrls, 'listen-client-urls')).map(async (url) => {
      const status = await facts.statusAt?.(url);
      return { url, header: status instanceof ClientError ? undefined : status?.header };
    }),
  );
  const ofCluster = answers.filter(({ header }) => header?.cluster_id === cluster.clusterId);
  const found = ofCluster.find(({ header }) => header?.member_id === entry.ID);
  if (found !== undefined) return [{ entry, url: found.url }];
  // A peer port does not say which member it belongs to, so it counts only if no other member has taken the address.
  if (!isDown || ofCluster.length > 0) return [];
  const [url] = await filterAsync(await awayFromHere(situation, entry.peerURLs, 'listen-peer-urls'), async (each) => {
    const list = await node.askPeer(each);
    return typeof list === 'object' && list.clusterId === cluster.clusterId;
  });
  return url === undefined ? [] : [{ entry, url }];
});

const awayFromHere = ({ node: { network }, settings }: Situation, urls: readonly string[], listenFlag: string) =>
  filterAsync(urls, async (url) => !(network && (await leadsHere(url, listOf(settings, listenFlag), network))));
