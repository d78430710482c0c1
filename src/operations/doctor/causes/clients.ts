/** Clients on other hosts fail, although etcd works from its own host, where every address leads to it. */
import { etcdctlAt, flagWord } from '../../../base/index.ts';
import { addressOf, hostOf, isLoopback, isWildcard, urlOf, withoutScheme } from '../../../base/etcd/member-urls.ts';
import { ClientError } from '../../../client/index.ts';
import { isSet, listOf } from '../../../host/machine/facts/index.ts';
import { type Detections, failure, forEach, warning } from '../cause.ts';
import { ownServers } from '../evidence/certificates/roles.ts';
import { answeringStates, type Facts } from '../evidence/facts.ts';
import { type Situation, situations } from '../evidence/node/situation.ts';
import { idOf, isSameSubject } from '../evidence/subject.ts';
import { isLocalhost, withHost } from '../evidence/urls.ts';
import { filterAsync } from '../lists.ts';
import { type Fix, inline, inTurn, onHost, phrase, withPlaceholder } from '../fix.ts';
import { CERTIFICATES } from '../advice/log-wording/wording.ts';

const isUnspecified = (url: string): boolean => addressOf(url) !== undefined && isWildcard(hostOf(url));

/** Patroni and other clients replace their endpoints with the client URLs from the member list. */
export const clientUrlLocal = warning('client-url-local', {
  summary:
    'A member advertises `0.0.0.0` or `[::]`, or it advertises only `localhost` although it was called at an address for other hosts.',
  members: forEach(answeringStates, async ({ member, endpoint }, facts) => {
    const { clientURLs, ID } = member;
    const given = (await facts.unlisted()).flatMap(({ endpoint: each, answer }) =>
      !(answer instanceof ClientError) && answer.header?.member_id === ID ? each : [],
    );
    // On the member's own host, its advertised URL answers too, so the endpoints that the user has given count as well.
    const outside = [endpoint, ...given].find((url) => addressOf(url) !== undefined && !isLocalhost(url));
    const isOnlyLocal = clientURLs.length > 0 && clientURLs.every(isLocalhost);
    const wrong = isOnlyLocal && outside !== undefined ? clientURLs : clientURLs.filter(isUnspecified);
    const [first] = wrong;
    if (first === undefined || facts.isBehindProxy) return false;
    const [situation] = (await situations(facts)).filter(({ subject }) => isSameSubject(subject, member));
    const listened = situation ? listOf(situation.settings, 'listen-client-urls') : [];
    const known = [...listened, ...member.peerURLs].find((url) => addressOf(url) && !isLocalhost(url));
    const ofNode = situation?.node.network?.addresses().filter((each) => !each.includes(':')) ?? [];
    const [only, ...more] = known === undefined ? ofNode : [hostOf(known)];
    const { scheme = addressOf(first)?.scheme ?? 'http', ...place } = addressOf(outside ?? '') ?? {};
    const suggested =
      'host' in place
        ? urlOf(scheme, place.host, place.port)
        : withHost(first, (more.length === 0 && only) || 'ADDRESS');
    const kept = clientURLs.filter((url) => !isLocalhost(url));
    const value = kept.length > 0 ? kept.join(',') : suggested;
    const { advice } = situation?.node ?? {};
    const edit = advice && withPlaceholder('ADDRESS', advice.change({ 'advertise-client-urls': value }));
    return {
      text: `${outside === undefined ? '' : `answers at ${outside}, but `}advertises ${isOnlyLocal ? 'only ' : ''}${wrong.join(',')}, so clients that take their endpoints from the member list connect to their own host instead of this member`,
      fix: advice
        ? phrase`advertise an address that its clients can reach: ${inTurn(edit, advice.restart)}`
        : onHost(
            `restart it with an address that its clients can reach, such as ${flagWord('advertise-client-urls', value)}`,
          ),
      values: idOf(member),
    };
  }),
});

/** @param outerUrl the new URL for other hosts, if it is known */
function listenAt({ node: { settings, advice } }: Situation, urls: string, outerUrl?: string): Fix {
  // etcd refuses --listen-client-urls without --advertise-client-urls.
  const present = listOf(settings, 'advertise-client-urls');
  return advice.change({
    'listen-client-urls': urls,
    ...(!isSet(settings, 'advertise-client-urls') && { 'advertise-client-urls': present.join(',') }),
    ...(outerUrl && present.every(isLocalhost) && { 'advertise-client-urls': outerUrl }),
  });
}

/**
 * Outside a container, listening only on loopback is a fault only if an endpoint expects etcd at another address of
 * this host.
 * @param urls the URLs at which the member listens for clients
 */
async function calledElsewhere(situation: Situation, urls: readonly string[], facts: Facts): Promise<Detections> {
  const { network, advice } = situation.node;
  if (network === undefined || !situation.isRunning) return false;
  const others = facts.members.filter((member) => !isSameSubject(member, situation.subject));
  const theirs = others.flatMap(({ clientURLs }) => clientURLs.map(withoutScheme));
  for (const endpoint of facts.endpoints.filter((each) => !theirs.includes(withoutScheme(each)))) {
    const called = addressOf(endpoint);
    const listener = urls.find((url) => addressOf(url)?.port === called?.port);
    if (called === undefined || listener === undefined) continue;
    const outer = (await network.resolve(called.host)).filter((host) => !isLoopback(host) && !isWildcard(host));
    const [address] = await filterAsync(outer, (host) => network.hasAddress(host));
    if (address === undefined || (await network.acceptsConnections(withHost(listener, address)))) continue;
    const edit = listenAt(situation, [...urls, withHost(listener, address)].join(','), withHost(listener, called.host));
    return {
      text: `it listens for clients only at ${urls.join(',')}, so no connection to ${endpoint} reaches it`,
      fix: phrase`if everybody who can reach that address may use etcd: ${inTurn(edit, advice.restart)}`,
    };
  }
  return false;
}

export const clientPortLocal = failure('client-port-local', {
  summary:
    'etcd listens for clients only at the loopback address of its container, although that port is published, or of its host, although it was called at another address of that host. It is a warning if the port is only advertised to others.',
  explains: ['member-not-serving', 'member-unreachable', 'member-down', 'endpoint-unreachable', 'no-answer'],
  node: forEach(situations, async (situation, facts) => {
    const { node, settings, own } = situation;
    const urls = listOf(settings, 'listen-client-urls');
    const listeners = urls.flatMap((url) => addressOf(url) ?? []);
    if (listeners.length === 0 || !listeners.every(({ host }) => isLoopback(host))) return false;
    if (!node.isIsolated) return calledElsewhere(situation, urls, facts);
    const published = listeners.find(({ port }) => node.isPublished?.(port));
    const advertised = listOf(settings, 'advertise-client-urls').find(
      (url) => addressOf(url) && !isLoopback(hostOf(url)),
    );
    // Without either, its only clients may be in the same pod or container.
    if (published === undefined && (advertised === undefined || own !== undefined)) return false;
    const way = published === undefined ? `its advertised URL ${advertised}` : `its published port ${published.port}`;
    const opened = [...new Set(urls.map((url) => withHost(url, '0.0.0.0')))].join(',');
    return {
      // A proxy in the same pod may pass connections on.
      level: published === undefined ? 'warn' : 'fail',
      text: `it listens for clients only at ${urls.join(',')} inside its own network, so no connection to ${way} reaches it`,
      fix: phrase`if everybody who can reach that port may use etcd: ${listenAt(situation, opened)}`,
    };
  }),
});

export const apiServerWithoutEtcd = failure('api-server-without-etcd', {
  summary:
    "No URL in `--etcd-servers` of the node's API server accepts connections with that server's own scheme and certificate files. It is a warning if only some of the URLs do not, and no member advertises them.",
  explains: ['no-answer'],
  members: unansweredServers,
});

/** @param urls the API server's URLs at which something listens */
async function refusingServers({ apiServer }: Facts, urls: readonly string[]): Promise<Detections> {
  const refusals: string[] = [];
  for (const url of urls) {
    const reason = await apiServer?.refusal?.(url);
    if (reason === undefined) return false;
    refusals.push(`${url}: ${reason}`);
  }
  return (
    urls.length > 0 && {
      text: `the API server of this node cannot connect to etcd with its own URL and files, so it cannot work: ${refusals.join('; ')}`,
      fix: "make --etcd-servers, --etcd-cafile, --etcd-certfile and --etcd-keyfile in the API server's manifest or unit fit etcd's client URL and CA. If they do, run doctor on the host of that etcd",
      values: { servers: urls.join(',') },
      coveredBy: CERTIFICATES,
    }
  );
}

async function unansweredServers(facts: Facts): Promise<Detections> {
  const { apiServer, host } = facts;
  if (apiServer === undefined) return false;
  const [situation] = await situations(facts);
  const servers = apiServer.servers.filter((url) => addressOf(url) !== undefined);
  // A member that does not serve has its own findings.
  const isExplained =
    situation !== undefined && situation.own === undefined && ownServers({ servers }, situation.settings).length > 0;
  if (isExplained || (host?.missingManifest && servers.every((url) => host.has(url)))) return false;
  const dead = await filterAsync(servers, async (url) => !(await apiServer.acceptsConnections(url)));
  const listed = facts.members.flatMap(({ clientURLs }) => clientURLs);
  const isCutOff = dead.length === servers.length;
  const named = isCutOff ? dead : dead.filter((url) => !listed.map(withoutScheme).includes(withoutScheme(url)));
  const refused = await refusingServers(
    facts,
    servers.filter((url) => !dead.includes(url)),
  );
  if (refused || named.length === 0) return refused;
  const whyDown = phrase`: on that host, ${inline(etcdctlAt({})`doctor --local`)} tells why it is down`;
  const where = `--etcd-servers in the API server's manifest or unit`;
  return {
    level: isCutOff ? 'fail' : 'warn',
    text: `the API server of this node looks for etcd at ${named.join(', ')}, where nothing accepts connections${isCutOff ? ', so it cannot work' : ''}`,
    fix:
      listed.length > 0
        ? `if it should use this cluster, set ${where} to ${listed.join(',')}. Otherwise start etcd at that address`
        : phrase`start etcd there${named.some((url) => host?.has(url)) ? '' : whyDown}. If etcd has moved, correct ${where}`,
    values: { servers: named.join(',') },
  };
}
