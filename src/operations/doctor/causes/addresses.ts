/** Endpoints and settings with addresses that do not lead to the member. */
import { printable, shell, systemCommand } from '../../../base/index.ts';
import { addressOf, hostOf, isLoopback, isPlaceholder, isWildcard } from '../../../base/etcd/member-urls.ts';
import { ClientError } from '../../../client/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { isDenied } from '../../cluster/index.ts';
import { type Clearance, giveUp } from '../advice/give-up.ts';
import { SAME_LIST } from '../advice/own-entry.ts';
import { type Detection, failure, warning, when } from '../cause.ts';
import { type Facts } from '../evidence/facts.ts';
import { listAccess } from '../evidence/list-change.ts';
import { voterConditions } from '../evidence/member-conditions.ts';
import { addressFaults, hostsOf, type Move, URL_FLAGS } from '../evidence/node/addresses.ts';
import { hasStarted } from '../../history/index.ts';
import { initialCluster, listOf, type PortHolder } from '../../../host/machine/facts/index.ts';
import type { Situation } from '../evidence/node/situation.ts';
import { isLocalhost, withHost, withOtherScheme } from '../evidence/urls.ts';
import { flatMapAsync } from '../lists.ts';
import { type Fix, inline, joined, phrase, withPlaceholder } from '../fix.ts';
import { updateCommand } from '../advice/rejoin.ts';
import { onItsHost } from '../advice/reach.ts';

/** Returns the fix that replaces an old address in all URLs of the settings. */
function moveFix({ node: { settings, advice }, isRunning, stored }: Situation, { host, candidates, owner }: Move): Fix {
  const [only] = candidates.length === 1 ? candidates : [];
  const written = only === undefined ? 'ADDRESS' : only.includes(':') ? `[${only}]` : only;
  const moved = (url: string): string =>
    hostOf(url) === host ? url.replace(/\/\/.*(:\d+\/?)$/, `//${written}$1`) : url;
  const changes = URL_FLAGS.filter((flag) => hostsOf(settings, [flag]).includes(host)).map(
    (flag) => [flag, [...new Set(listOf(settings, flag).map(moved))].join(',')] as const,
  );
  // A member without data starts only if --initial-cluster has its peer URL.
  const entries = stored?.kind === 'member' || owner !== undefined ? [] : initialCluster(settings);
  const isListed = entries.some(({ url }) => hostOf(url) === host);
  const list = isListed && { 'initial-cluster': entries.map(({ name, url }) => `${name}=${moved(url)}`).join(',') };
  const edits = withPlaceholder('ADDRESS', advice.change({ ...Object.fromEntries(changes), ...list }));
  const same = isListed && entries.length > 1 ? `; ${SAME_LIST}` : '';
  const choice = candidates.length > 1 ? `with one of ${candidates.join(', ')} as ADDRESS, ` : '';
  const lead =
    owner === undefined
      ? `give the node its address ${host} back, or else:`
      : `${host} belongs to ${printable(owner)}, so`;
  return phrase`${lead} ${choice}${edits}${same}; then ${isRunning ? advice.restart : advice.start}; then run doctor again, to check the member list and the certificates`;
}

const isForOtherHosts = (url: string): boolean => !isLoopback(hostOf(url)) && !isWildcard(hostOf(url));

export const addressNotOnNode = failure('address-not-on-node', {
  summary: 'etcd listens at an address that the node lacks, or advertises an address where nothing answers.',
  explains: ['member-stopped', 'member-not-serving', 'peer-url-unreachable'],
  node: [
    when(addressFaults, 'cannot-listen', (fault) => ({
      text: `it listens at ${fault.host}, which is not an address of this node, so ${fault.isRunning ? 'its next start fails' : 'etcd does not start'} with "cannot assign requested address"`,
      fix: moveFix(fault, fault),
      predicts: ['address-not-on-node', 'k3s-address-changed'],
      values: { host: fault.host },
      faults: [{ host: fault.host }],
    })),
    when(addressFaults, 'advertised-dead', async (fault) => {
      const { node, settings, flag, listenFlag, url, move } = fault;
      const { advice } = node;
      const listened = listOf(settings, listenFlag).join(',');
      const reachable = listOf(settings, listenFlag).filter(isForOtherHosts).join(',');
      // etcd listens only at IP addresses.
      const [address] = isLocalhost(url) ? [] : ((await node.network?.resolve(hostOf(url))) ?? []);
      const bindable = address === undefined ? url : withHost(url, address);
      // Do not suggest listening at an advertised localhost address, because that would not help clients on other
      // hosts.
      const agree =
        flag === 'advertise-client-urls' && isLoopback(hostOf(url)) && reachable !== ''
          ? phrase`${advice.change({ [flag]: reachable })}; then ${advice.restart}`
          : phrase`make the flags agree, or make etcd listen at that URL too: ${advice.change({ [listenFlag]: `${listened},${bindable}` })}; then ${advice.restart}`;
      const text = `its --${flag} has ${url}, where nothing answers; the member listens at ${listened}`;
      const fix = move ? moveFix(fault, move) : agree;
      return { level: 'warn', text, fix, values: { host: hostOf(url) }, faults: [{ flag, url }] };
    }),
  ],
});

function freePort(url: string, holder: PortHolder['process']): Fix {
  if (holder === undefined)
    return phrase`stop the program that ${inline(shell`${systemCommand('ss')} -ltnp sport = :${String(addressOf(url)?.port)}`)} shows`;
  const care = holder.name === 'etcd' ? ', and keep its data if clients have written to it' : '';
  return `unless process ${holder.pid} (${holder.name}) should have that port, stop it${care}`;
}

export const portInUse = failure('port-in-use', {
  summary:
    "Another program uses one of etcd's ports. That includes an etcd that was started by hand while the unit has failed.",
  explains: ['member-stopped'],
  node: when(addressFaults, 'port-taken', ({ node, url, holder }) => ({
    text: `another program listens at ${url}, so etcd fails to start with "address already in use"`,
    fix: phrase`${freePort(url, holder)}; then ${node.advice.start}`,
    predicts: ['port-in-use'],
  })),
});

export const wrongMember = failure('wrong-member', {
  summary:
    "Another member answers at a member's client URL, or a member's log shows calls from a peer that is unknown or removed.",
  members: when(voterConditions, 'other-member-answers', ({ endpoint, error }) => ({
    text: `does not answer at ${endpoint}: ${error.summary()}`,
    fix: 'correct its --advertise-client-urls, or name each member in --endpoints',
  })),
});

async function unlistedFix(facts: Facts, endpoint: string): Promise<Fix> {
  // A new member has no client URL in the member list until it has started, so its endpoint looks wrong although it may
  // be right.
  if (!facts.members.every(hasStarted)) return 'start the new member if this is its address, or correct --endpoints';
  if ((await facts.peer(endpoint)).kind === 'hangs')
    return phrase`an etcd that waits for the quorum of another cluster behaves like this, as after restores with different member lists. Correct --endpoints only if it does not belong in this cluster. Otherwise keep its data, and ${onItsHost()}`;
  return phrase`correct --endpoints: no member advertises this address. If a member should run there, then ${onItsHost()}`;
}

export const endpointUnreachable = failure('endpoint-unreachable', {
  summary: 'A given endpoint does not answer, and no member advertises it.',
  members: async (facts) =>
    flatMapAsync(await facts.unlisted(), async ({ endpoint, answer }): Promise<Detection[]> => {
      if (!(answer instanceof ClientError) || isDenied(answer)) return [];
      const text = `the endpoint ${endpoint} does not answer: ${answer.summary()}`;
      return [{ text, fix: await unlistedFix(facts, endpoint), coveredBy: ['member-stopping'] }];
    }),
});

export const endpointNotAMember = failure('endpoint-not-a-member', {
  summary: 'A given endpoint answers, but is not a member of the cluster.',
  members: async (facts) =>
    (await facts.unlisted()).map(({ endpoint, answer }) => {
      if (answer instanceof ClientError) return false;
      const { cluster_id = 0n, member_id } = answer.header ?? {};
      const isOfCluster = cluster_id === facts.clusterId;
      if (isOfCluster && (facts.isBehindProxy || facts.members.some(({ ID }) => ID === member_id))) return false;
      // A restore changes the cluster ID, so a member that was left out of the restore answers with the old ID.
      const fix = `correct --endpoints${isOfCluster ? '' : ', or check that no member was left out of a restore'}`;
      return { text: `the endpoint ${endpoint} is not a member of this cluster`, fix };
    }),
});

// The members of our sandbox use no network. Their peer URLs are in the domain `invalid`, which never resolves.
const isExposed = (url: string): boolean => url.startsWith('http:') && !isLoopback(hostOf(url)) && !isPlaceholder(url);

/**
 * A member without a peer certificate cannot reach an https:// peer, and the peers call the URL of the member list. The
 * plain client URLs go last, so that the printed command and the clients work until then.
 */
function tlsFix(clearance: Clearance, member: Member, endpoints: string | undefined): Fix {
  const peerUrls = member.peerURLs.map((url) => (isExposed(url) ? withOtherScheme(url) : url)).join(',');
  const update = inline(updateCommand(clearance, member, peerUrls, endpoints));
  const peers = phrase`restart every member with --peer-cert-file=FILE, --peer-key-file=FILE and --peer-trusted-ca-file=FILE, and its present URLs. Only then run ${update}, and restart this member with https:// in --listen-peer-urls and --initial-advertise-peer-urls`;
  const clients =
    'restart this member with --cert-file=FILE and --key-file=FILE, and with a further https:// URL at another port in --listen-client-urls and --advertise-client-urls. Remove its http:// client URLs when all members have such a URL, and the clients use it';
  const steps = [member.peerURLs.some(isExposed) ? peers : '', member.clientURLs.some(isExposed) ? clients : ''];
  return phrase`restart one member at a time, and only while all members are healthy. First ${joined('. Then ', steps)}`;
}

export const plaintext = warning('plaintext', {
  summary: 'Requests or data cross a network without TLS.',
  comesLast: true,
  transport: (facts) =>
    flatMapAsync(facts.members, async (member) => {
      const plain = [...member.clientURLs, ...member.peerURLs].filter(isExposed);
      if (plain.length === 0) return [];
      const { endpoints } = await listAccess(facts);
      const text = `is reached in plaintext: ${plain.join(', ')}`;
      const steps = (clearance: Clearance): Fix => tlsFix(clearance, member, endpoints);
      return [{ subject: member, ...(await giveUp(facts, { kind: 'answers' }, { text, steps })) }];
    }),
});
