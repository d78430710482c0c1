/** Compares the node's addresses with the addresses in the member's settings and in the member list. */
import { isIP } from 'node:net';
import { addressOf, hostOf, isLoopback, isWildcard } from '../../../../base/etcd/member-urls.ts';
import type { Member } from '../../../../protocol/wire/index.ts';
import { filterAsync } from '../../lists.ts';
import { classified, type Facts } from '../facts.ts';
import { haveSameItems, withOtherScheme } from '../urls.ts';
import {
  initialCluster,
  isSet,
  LISTEN_FLAGS,
  listOf,
  type MemberSettings,
  type NodeNetwork,
  type PortHolder,
  valueOf,
} from '../../../../host/machine/facts/index.ts';
import { isOtherAlone, type Situation, situations } from './situation.ts';
import { blocks, listenUrls, portHolders, rivalsOfFailedUnit } from './ports.ts';

const ADVERTISE_FLAGS = [
  { flag: 'initial-advertise-peer-urls', listenFlag: 'listen-peer-urls' },
  { flag: 'advertise-client-urls', listenFlag: 'listen-client-urls' },
];
type UrlFlags = (typeof ADVERTISE_FLAGS)[number];
export const URL_FLAGS = [...LISTEN_FLAGS, ...ADVERTISE_FLAGS.map(({ flag }) => flag)];

/** An address that the node no longer has, and the node's addresses that may have replaced it. */
export interface Move {
  readonly host: string;
  readonly candidates: readonly string[];
  /** The name of another member that has the address, which this node then never had. */
  readonly owner: string | undefined;
}

type Fault =
  | ({ readonly kind: 'cannot-listen' } & Move)
  | { readonly kind: 'port-taken'; readonly url: string; readonly holder: PortHolder['process'] }
  | ({ readonly kind: 'advertised-dead'; readonly url: string; readonly move: Move | undefined } & UrlFlags)
  | { readonly kind: 'listed-elsewhere'; readonly entry: Member; readonly members: readonly Member[] };

export const addressFaults = classified(situations, classify);

async function classify(situation: Situation, facts: Facts): Promise<Fault[]> {
  const { network, settings } = situation.node;
  if (network === undefined) return listedElsewhere(situation);
  const hosts = hostsOf(settings, LISTEN_FLAGS).filter((host) => isIP(host) !== 0 && !isWildcard(host));
  const missing = await filterAsync(hosts, async (host) => !(await network.hasAddress(host)));
  // If the member cannot listen at an address in its settings, report only that. The remaining checks assume that the
  // settings have the right address.
  if (missing.length > 0)
    return Promise.all(
      missing.map(async (host) => ({ kind: 'cannot-listen', ...(await moveOf(situation, network, host)) })),
    );
  const found = [takenPorts(situation, network, facts), listedElsewhere(situation), deadUrls(situation, network)];
  return (await Promise.all(found)).flat();
}

export const hostsOf = (settings: MemberSettings, flags: readonly string[]): string[] => [
  ...new Set(flags.flatMap((flag) => listOf(settings, flag).flatMap((url) => addressOf(url)?.host ?? []))),
];

async function moveOf(situation: Situation, network: NodeNetwork, host: string): Promise<Move> {
  const { node, own, other, storedList } = situation;
  const { settings } = node;
  const members = (own?.cluster ?? other ?? storedList)?.members ?? [];
  const listed = members.flatMap(({ name, peerURLs }) => peerURLs.map((url) => ({ name, url })));
  // The member list is more recent than --initial-cluster.
  const entries = listed.some(({ name }) => name === valueOf(settings, 'name')) ? listed : initialCluster(settings);
  const ownHosts = entries.flatMap(({ name, url }) => (name === valueOf(settings, 'name') ? hostOf(url) : []));
  const isCandidate = (each: string): boolean => isIP(each) === isIP(host) && !isWildcard(each) && each !== '127.0.0.1';
  // The settings and the member list come first, because some of them may have the right address already.
  const named = [...new Set([...hostsOf(settings, URL_FLAGS), ...ownHosts])].filter(isCandidate);
  const given = await filterAsync(named, (each) => network.hasAddress(each));
  // Without an entry under the member's own name, the member may have been renamed.
  const isOfOther = ownHosts.length > 0 && !ownHosts.includes(host);
  const owner = isOfOther ? entries.find(({ url }) => hostOf(url) === host)?.name || undefined : undefined;
  return { host, owner, candidates: given.length > 0 ? given : network.addresses().filter(isCandidate) };
}

async function takenPorts({ node, isRunning }: Situation, network: NodeNetwork, facts: Facts): Promise<Fault[]> {
  const rivals = await rivalsOfFailedUnit(facts);
  if (rivals.length === 0 && (isRunning || !node.isStopped)) return [];
  const holders = rivals.length > 0 ? rivals : (await portHolders(facts))?.filter(({ process }) => !process?.isMember);
  // A connection alone could reach a process that the member's supervisor has just started.
  const urls = listenUrls(node.settings).filter((url) => holders?.some((holder) => blocks(holder, url)) ?? true);
  const taken = rivals.length > 0 ? urls : await filterAsync(urls, (url) => network.acceptsConnections(url));
  return taken.map((url) => ({ kind: 'port-taken', url, holder: holders?.find((each) => blocks(each, url))?.process }));
}

/** Whether the member listens at a URL. Undefined if its host cannot be resolved here. */
export async function leadsHere(
  url: string,
  listened: readonly string[],
  network: NodeNetwork,
): Promise<boolean | undefined> {
  const address = addressOf(url);
  const targets = address === undefined ? [] : await network.resolve(address.host);
  if (targets.length === 0 || listened.length === 0) return undefined;
  const listeners = listened.flatMap((each) => addressOf(each) ?? []);
  const matches = await filterAsync(listeners, async ({ scheme, host, port }) => {
    if (scheme !== address?.scheme || port !== address?.port) return false;
    if (isWildcard(host)) return (await filterAsync(targets, (target) => network.hasAddress(target))).length > 0;
    return (await network.resolve(host)).some((each) => targets.includes(each));
  });
  return matches.length > 0;
}

/**
 * Tries to connect to each advertised address that is not the node's own, because it may belong to a router or a proxy.
 */
async function deadUrls(situation: Situation, network: NodeNetwork): Promise<Fault[]> {
  const { settings, isRunning } = situation;
  if (!isRunning) return [];
  const listed = ownEntry(situation)?.entry.peerURLs;
  const found = ADVERTISE_FLAGS.flatMap(({ flag, listenFlag }) =>
    (isSet(settings, flag) ? listOf(settings, flag) : []).map(async (url): Promise<Fault[]> => {
      // After the first start, only the member list decides where the peers connect.
      if (flag !== 'advertise-client-urls' && !listed?.includes(url)) return [];
      // Listening at such a URL would not help any client. The member list shows that fault.
      if (flag === 'advertise-client-urls' && addressOf(url) && isWildcard(hostOf(url))) return [];
      if ((await leadsHere(url, listOf(settings, listenFlag), network)) !== false) return [];
      if (await network.acceptsConnections(url)) return [];
      const host = hostOf(url);
      const isGone = isIP(host) !== 0 && !(await network.hasAddress(host));
      const move = isGone ? await moveOf(situation, network, host) : undefined;
      return [{ kind: 'advertised-dead', flag, listenFlag, url, move }];
    }),
  );
  return (await Promise.all(found)).flat();
}

/** The member's entry in the list of its own cluster. */
function ownEntry(situation: Situation) {
  const { own, other, stored, storedList } = situation;
  if (own !== undefined) return { entry: own.member, members: own.cluster.members };
  if (stored?.kind !== 'member' || isOtherAlone(situation)) return undefined;
  if (other !== undefined && other.clusterId !== stored.clusterId) return undefined;
  const members = other?.members ?? storedList?.members ?? [];
  const entry = members.find(({ ID }) => ID === stored.memberId);
  return entry && { entry, members };
}

const isOnLoopback = (url: string): boolean => isLoopback(hostOf(url));

/**
 * etcd ignores `--initial-advertise-peer-urls` once it has data, so changing that flag does not update the member list.
 */
async function listedElsewhere(situation: Situation): Promise<Fault[]> {
  const { node, settings } = situation;
  const { entry, members = [] } = ownEntry(situation) ?? {};
  const advertised = listOf(settings, 'initial-advertise-peer-urls');
  if (entry === undefined || !isSet(settings, 'initial-advertise-peer-urls')) return [];
  if (advertised.length === 0 || haveSameItems(entry.peerURLs, advertised)) return [];
  const { network } = node;
  const listened = listOf(settings, 'listen-peer-urls');
  const isWrongUrl = async (url: string): Promise<boolean> => {
    if (network === undefined || (await leadsHere(url, listened, network)) !== false) return false;
    // A URL that differs from a listen URL only in http or https is wrong. A test connection would not show that,
    // because it would succeed at the member's own port.
    if (await leadsHere(withOtherScheme(url), listened, network)) return true;
    return !(situation.isRunning && !isOnLoopback(url) && (await network.acceptsConnections(url)));
  };
  const isLocalOnly = entry.peerURLs.every(isOnLoopback) && !advertised.some(isOnLoopback);
  if (!isLocalOnly && (await filterAsync(entry.peerURLs, isWrongUrl)).length < entry.peerURLs.length) return [];
  return [{ kind: 'listed-elsewhere', entry, members }];
}
