/** Asks the peer URLs in the member list whether they really lead to their members, and reads the members' clocks. */
import { isIP } from 'node:net';
import { formatId } from '../../../base/etcd/member-ids.ts';
import type { ConnectFailure, PeerAnswer } from '../../../client/inspect/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { type AnsweringMember, followsLeader, isAnswering } from '../../cluster/index.ts';
import { flatMapAsync } from '../lists.ts';
import { answeringStates, classified, type Facts } from './facts.ts';
import type { MemberMetrics } from './metrics.ts';
import { isLocalhost, usualPeerUrls, withBothSchemes, withOtherScheme } from './urls.ts';
import { addressOf, hostOf, isPlaceholder, peerUrlsOf } from '../../../base/etcd/member-urls.ts';

/** The kinds of answer, the most informative first. */
const KINDS: readonly PeerAnswer['kind'][] = ['etcd', 'locked', 'hangs', 'other-service', 'unknown', 'closed'];

export type AnswerAt = PeerAnswer & { readonly url: string };

/** Asks several URLs, and returns the most informative answer. */
export async function askPeerUrls(facts: Facts, urls: readonly string[]): Promise<AnswerAt> {
  const ask = async (url: string): Promise<AnswerAt> => {
    // A TLS port logs a request in plaintext as a rejected client, and such a request cannot be marked as a probe.
    const secure = url.startsWith('http:') && urls.includes(withOtherScheme(url)) && (await ask(withOtherScheme(url)));
    return secure && (secure.kind === 'etcd' || secure.kind === 'locked')
      ? secure
      : { ...(await facts.peer(url)), url };
  };
  const answers = await Promise.all(urls.map(ask));
  const [best] = answers.toSorted((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind));
  return best ?? { kind: 'unknown', error: 'it cannot be asked from here', url: '' };
}

export const failureOf = (answer: PeerAnswer): ConnectFailure | undefined =>
  answer.kind === 'etcd' ? undefined : answer.reason;

export const showsRunningMember = ({ kind }: PeerAnswer): boolean => kind === 'etcd' || kind === 'locked';

/** Asks a member's peer URLs, leaving out `localhost` unless the members run on this machine. */
export async function askMember(facts: Facts, { peerURLs }: Member): Promise<AnswerAt> {
  const asksAll = !peerURLs.some(isLocalhost) || (await facts.states()).filter(isAnswering).some(isHere);
  return askPeerUrls(facts, asksAll ? peerURLs : peerURLs.filter((url) => !isLocalhost(url)));
}

const isDirect = ({ member, endpoint }: AnsweringMember): boolean => member.clientURLs.includes(endpoint);

const isHere = (state: AnsweringMember): boolean => isLocalhost(state.endpoint) && isDirect(state);

type PeerUrlFault =
  | { readonly kind: 'listens-elsewhere'; readonly actualUrl: string; readonly isProven: boolean }
  | { readonly kind: 'unreachable'; readonly answer: AnswerAt; readonly hasLeader: boolean };

/** The members that serve clients, but not at the peer URLs that the member list has for them. */
export const peerUrlFaults = classified(answeringStates, peerUrlFault);

/**
 * A member with a wrong peer URL may keep working, because it opens its own connections to the other members. But it
 * cannot receive a snapshot, and two such members cannot talk to each other. A firewall may hide a correct peer URL
 * from this client, so a URL that does not answer counts only if there is other evidence.
 */
async function peerUrlFault(state: AnsweringMember, facts: Facts): Promise<PeerUrlFault[]> {
  const { member } = state;
  if (facts.isBehindProxy || member.peerURLs.some(isPlaceholder)) return [];
  const answer = await askMember(facts, member);
  if (answer.kind === 'locked' || (answer.kind === 'etcd' && answer.clusterId === facts.clusterId)) return [];
  const isDialled = isDialledByOthers(member, await facts.metrics());
  if (isDialled === true) return [];
  const isRefused = answer.kind !== 'unknown' && answer.kind !== 'hangs';
  const isAtLocalhost = member.peerURLs.length > 0 && member.peerURLs.every(isLocalhost);
  if (isDialled === undefined && !(isDirect(state) && (isRefused || isAtLocalhost))) return [];
  const hasLeader = followsLeader(state);
  // This client's own connection does not show where a member that works is reached by its peers. A host name may even
  // have another address for them, as a host's own name has on Debian.
  const isProven = isDialled === false || !hasLeader || isAtLocalhost;
  if (!isProven && answer.kind === 'closed' && isIP(hostOf(answer.url)) === 0) return [];
  const actualUrl = await actualPeerUrl(facts, state);
  if (actualUrl !== undefined) return [{ kind: 'listens-elsewhere', actualUrl, isProven }];
  const isConfirmed = isDialled === false || (isRefused && !hasLeader);
  return isConfirmed && isDirect(state) ? [{ kind: 'unreachable', answer, hasLeader }] : [];
}

/**
 * Whether another member can connect to this member. Undefined without metrics, and on etcd 3.3, which lacks this
 * metric.
 */
function isDialledByOthers({ ID }: Member, all: readonly MemberMetrics[]): boolean | undefined {
  const gauges = all
    .flatMap(({ state, metrics: { samples = [] } }) => (state.member.ID === ID ? [] : samples))
    .filter(({ name, labels }) => name === 'etcd_network_active_peers' && labels.get('Remote') === formatId(ID));
  return gauges.length === 0 ? undefined : gauges.some(({ value }) => value === 1);
}

/** Looks for the member's peer port on the hosts at which it serves clients. */
async function actualPeerUrl(facts: Facts, { member, endpoint }: AnsweringMember): Promise<string | undefined> {
  const listedPorts = member.peerURLs.flatMap((url) => addressOf(url)?.port ?? []);
  const taken = peerUrlsOf(facts.members);
  const candidates = [...member.clientURLs, endpoint].flatMap((url) => {
    const host = hostOf(url);
    const isOwnHost = member.peerURLs.map(hostOf).includes(host);
    if (host === '' || (isLocalhost(url) && !isOwnHost)) return [];
    return [...(isOwnHost ? [] : usualPeerUrls(url)), ...listedPorts.flatMap((port) => withBothSchemes(host, port))];
  });
  const answers = await Promise.all(
    [...new Set(candidates)].filter((url) => !taken.includes(url)).map((url) => askPeerUrls(facts, [url])),
  );
  const gainedTls = (url: string): boolean => member.peerURLs.includes(url.replace('https:', 'http:'));
  return answers.find((each) =>
    each.kind === 'etcd' ? each.clusterId === facts.clusterId : each.kind === 'locked' && gainedTls(each.url),
  )?.url;
}

/** The clocks of the members whose peer ports answer, compared with this client's clock. The slowest comes first. */
export async function memberClocks(facts: Facts) {
  const readings = await flatMapAsync(facts.members, async (member) => {
    const answer = await askMember(facts, member);
    const clock = answer.kind === 'etcd' ? await facts.peerClock(answer.url) : undefined;
    return clock === undefined ? [] : [{ member, ...clock }];
  });
  return readings.toSorted((a, b) => a.aheadMs - b.aheadMs);
}
