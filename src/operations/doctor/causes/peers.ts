/** Members that run, but cannot connect to each other. */
import { etcdctl } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { followsLeader } from '../../cluster/index.ts';
import { type Clearance, giveUp } from '../advice/give-up.ts';
import { listenFlag, onItsHost, startOthersFix, withFailure } from '../advice/reach.ts';
import { updateCommand, withoutNewMember } from '../advice/rejoin.ts';
import { andStart } from '../advice/restart.ts';
import { failure, forEach, warning, when } from '../cause.ts';
import type { Facts } from '../evidence/facts.ts';
import { missingLinks } from '../evidence/links.ts';
import { listAccess } from '../evidence/list-change.ts';
import { addressFaults } from '../evidence/node/addresses.ts';
import { hasStarted } from '../../history/index.ts';
import type { Proof } from '../evidence/risk.ts';
import { listOf } from '../../../host/machine/facts/index.ts';
import { endpointsOf, hasQuorum, hearsNoPeer, type Situation, situations } from '../evidence/node/situation.ts';
import { memberClocks, peerUrlFaults } from '../evidence/peers.ts';
import { silentConditions } from '../evidence/silent-cluster.ts';
import { idOf, memberName } from '../evidence/subject.ts';
import { isLocalhost, withOtherScheme } from '../evidence/urls.ts';
import { filterAsync } from '../lists.ts';
import { hostOf } from '../../../base/etcd/member-urls.ts';
import { bare, command, type Fix, inline, inTurn, onHost, phrase, variant } from '../fix.ts';
import { lifetimes } from '../evidence/certificates/lifetimes.ts';

/** The largest accepted difference between the members' clocks. etcd itself warns above this value. */
const MAX_CLOCK_DIFFERENCE_MS = 1000;

/** A member's entry, the peer URLs that it needs, and the member list that has it. */
interface Readdressing {
  readonly entry: Member;
  readonly urls: string;
  readonly members: readonly Member[];
}

/** The fix for a wrong entry in a member list that cannot be changed now. */
function fixWithoutQuorum(clearance: Clearance, { entry, urls, members }: Readdressing, facts: Facts): Fix {
  const update = updateCommand(clearance, entry, urls);
  if (members.length > 1 && members.every((each) => hasStarted(each) === (each.ID === entry.ID)))
    return phrase`no member that was added can join, and the member list cannot be changed without them. To regain the quorum, ${withoutNewMember(members, facts)}; then run ${inline(update)}`;
  // The members may all have switched between http and https without `member update`.
  const converted = entry.peerURLs.find((url) => urls.split(',').includes(withOtherScheme(url)));
  return converted === undefined
    ? phrase`the member list can be changed only with a quorum: start the other members, or temporarily give a majority of the members their old addresses back, and run ${inline(update)}; if that is impossible, see ${inline(etcdctl`help recovery`)}`
    : phrase`the member list can be changed only with a quorum, so first restart all members with ${converted.replace(/:.*/, '')}:// in --listen-peer-urls and --initial-advertise-peer-urls. Then convert one member at a time: run ${inline(update)}, and restart that member with its new URLs`;
}

/** @param endpoints the endpoints of the member's own cluster, if the current connection may lead elsewhere */
function fixOnNode(clearance: Clearance, situation: Situation & Readdressing, facts: Facts, endpoints?: string): Fix {
  const { own, other, node, isRunning, entry, urls, members } = situation;
  if (own !== undefined && followsLeader(own)) return bare(updateCommand(clearance, entry, urls, endpoints));
  if (other !== undefined && hasQuorum(other)) {
    const update = updateCommand(clearance, entry, urls, endpointsOf(other));
    return isRunning ? bare(update) : andStart(situation, phrase`run ${command(update)}`);
  }
  return members.length === 1
    ? phrase`${node.advice.start}; then: ${bare(updateCommand(clearance, entry, urls))}`
    : fixWithoutQuorum(clearance, situation, facts);
}

async function listedElsewhere(facts: Facts, proof: Proof, wanted: Readdressing, steps: (clearance: Clearance) => Fix) {
  const { entry, urls, members } = wanted;
  const size = members.length;
  const effect = size > 1 ? 'the other members cannot connect to it' : 'no other member can join';
  const origin = entry.peerURLs.every(isLocalhost)
    ? 'This happens after a restore or a first start without --initial-advertise-peer-urls'
    : 'etcd reads --initial-advertise-peer-urls only at its first start';
  const text = `its peer URL is ${urls}, but the member list has ${entry.peerURLs.join(',')}, so ${effect}. ${origin}`;
  const found = await giveUp(facts, proof, { text, steps });
  return { level: size > 1 ? 'fail' : 'warn', ...found, values: { ...idOf(entry), peer_url: urls } } as const;
}

export const peerUrlDiffers = failure('peer-url-differs', {
  summary: 'The member list has a peer URL at which the member does not listen.',
  explains: ['peer-url-unreachable', 'member-not-serving', 'member-stopped'],
  node: when(addressFaults, 'listed-elsewhere', async (fault, facts) => {
    const { endpoints } = await listAccess(facts);
    const urls = listOf(fault.settings, 'initial-advertise-peer-urls').join(',');
    const wanted = { ...fault, urls };
    return listedElsewhere(facts, fault, wanted, (clearance) => fixOnNode(clearance, wanted, facts, endpoints));
  }),
  members: [
    when(peerUrlFaults, 'listens-elsewhere', async ({ subject, actualUrl, isProven }, facts) => {
      if (!isProven) {
        const text = `it works, but this client finds its peer port at ${actualUrl}, and not at ${subject.peerURLs.join(',')} of the member list`;
        return { level: 'warn', text, fix: onItsHost(), values: { ...idOf(subject), peer_url: actualUrl } };
      }
      const access = await listAccess(facts);
      const wanted = { entry: subject, urls: actualUrl, members: facts.members };
      return listedElsewhere(facts, { kind: 'answers' }, wanted, (clearance) =>
        access.hasQuorum
          ? bare(updateCommand(clearance, subject, actualUrl, access.endpoints))
          : fixWithoutQuorum(clearance, wanted, facts),
      );
    }),
    when(silentConditions, 'other-scheme', async ({ subject, url, cluster }, facts) => {
      const wanted = { entry: subject, urls: url, members: cluster.members };
      const steps = (clearance: Clearance): Fix => fixWithoutQuorum(clearance, wanted, facts);
      return { ...(await listedElsewhere(facts, { kind: 'answers' }, wanted, steps)), level: 'fail' };
    }),
  ],
});

export const peerUrlUnreachable = failure('peer-url-unreachable', {
  summary: 'A member runs, but neither the other members nor this client can connect to its peer URL.',
  explains: ['no-leader', 'member-cut-off'],
  members: when(peerUrlFaults, 'unreachable', ({ subject, answer, hasLeader }) => {
    const urls = subject.peerURLs.join(',');
    const here =
      answer.kind === 'etcd' ? `a member of the cluster ${formatId(answer.clusterId)} answers there` : answer.error;
    return {
      level: hasLeader ? 'warn' : 'fail',
      text: `runs, but the other members cannot connect to its peer URL ${urls}, and neither can this client (${here})`,
      fix: onHost(
        `open that port to the other members. If no firewall blocks it, make etcd listen at that URL (${listenFlag('peer', subject.peerURLs)})`,
      ),
      values: idOf(subject),
    };
  }),
});

export const peerNotConnected = warning('peer-not-connected', {
  summary: "A member's metrics show no connection to a working voter. etcd 3.3 is not covered.",
  members: forEach(missingLinks, ({ subject, peer }) => ({
    text: `has no connection to ${memberName(peer)}, although both work. The cluster tolerates fewer failures than its size suggests`,
    fix: `check the firewalls, routes and peer certificates between ${[subject, peer]
      .map(({ peerURLs }) => peerURLs.join(','))
      .toSorted()
      .join(' and ')}, in both directions`,
    values: { ...idOf(subject), peer_id: formatId(peer.ID) },
  })),
});

const hasLeader = ({ own }: Situation): boolean => own !== undefined && followsLeader(own);

export const peerNameUnresolved = failure('peer-name-unresolved', {
  summary:
    'The node cannot resolve the name of any other member, or the log shows a host of a peer URL that does not resolve.',
  explains: ['member-not-serving'],
  node: forEach(situations, async (situation) => {
    const { node, other, asked, isRunning } = situation;
    const { network } = node;
    if (!isRunning || network === undefined || other !== undefined || hasLeader(situation)) return false;
    const hosts = [...new Set(asked.map(hostOf).filter(Boolean))];
    const unresolved = await filterAsync(hosts, async (host) => (await network.resolve(host)).length === 0);
    if (unresolved.length === 0 || unresolved.length < hosts.length) return false;
    const text = `this node cannot resolve the names of the other members, so etcd logs "no such host": ${unresolved.toSorted().join(', ')}`;
    return { text, fix: 'make these names resolve on every node, in DNS or in /etc/hosts' };
  }),
});

/** The proxy may work, so it is reported only if the member is cut off from peers that are running. */
export const peersBehindProxy = failure('peers-behind-proxy', {
  summary: 'The member is cut off, and `HTTP_PROXY` or `HTTPS_PROXY` sends its peer connections to a proxy.',
  explains: ['member-not-serving'],
  node: forEach(situations, (situation) => {
    const { node, other } = situation;
    if (other === undefined || hasLeader(situation)) return false;
    const variables = other.urls.map((url) => node.proxyVariable(url));
    if (variables.length === 0 || variables.includes(undefined)) return false;
    const hosts = new Set(other.members.flatMap(({ peerURLs }) => peerURLs.map(hostOf).filter(Boolean)));
    return {
      text: `the other members answer at their peer URLs, but its process has the variable ${variables[0]}, so it connects to them through a proxy`,
      fix: inTurn(
        `add ${[...hosts].toSorted().join(',')} to NO_PROXY in etcd's environment on every member`,
        node.advice.reload,
        node.advice.restart,
      ),
    };
  }),
});

const READ_PEER_LOGS =
  "the other members' logs say why they reject the connection. Only root may be able to check this node's certificates";

export const peersUnreachable = failure('peers-unreachable', {
  summary: "No other member answers this node or accepts the member's peer certificate, and no cause was found.",
  explains: ['no-answer'],
  isLastResort: true,
  node: forEach(situations, async (situation, facts) => {
    const { asked, failures } = situation;
    if (!hearsNoPeer(situation)) return false;
    const locked = asked.filter((url) => failures.get(url) === 'locked');
    if (locked.length === 0) {
      const reasons = asked.map((url) => failures.get(url)).map((each) => (each === 'locked' ? undefined : each));
      const urls = asked.map((url, at) => withFailure(url, reasons[at]));
      return { text: `no other member answers at its peer URL: ${urls.join(', ')}`, fix: startOthersFix(reasons) };
    }
    // The renewal is then the only next step.
    const hasExpired = (await lifetimes(facts).catch(() => [])).some(({ kind }) => kind === 'expired');
    // Peers that listen are not down, so the advice must not lead to a recovery of the cluster.
    return {
      text: `other members listen at ${locked.join(', ')}, but requests with this member's peer certificate fail there`,
      fix: variant(
        'run doctor as root, and correct what the check "certificates" finds; if it finds nothing, the logs of the other members say why they reject the connection',
        'screen',
        hasExpired ? '' : READ_PEER_LOGS,
      ),
    };
  }),
});

/** Compares the clocks of the members with each other, so that the clock of this client does not matter. */
export const clockDiffers = warning('clock-differs', {
  summary: "A member's clock differs from the other members' clocks by more than a second.",
  members: async (facts) => {
    const clocks = facts.members.length < 2 ? [] : await memberClocks(facts);
    const median = clocks[Math.floor(clocks.length / 2)];
    return (
      median &&
      clocks.map(({ member, aheadMs, uncertaintyMs }) => {
        const differenceMs = Math.round(aheadMs - median.aheadMs);
        if (Math.abs(differenceMs) - uncertaintyMs - median.uncertaintyMs <= MAX_CLOCK_DIFFERENCE_MS) return false;
        const seconds = (Math.abs(differenceMs) / 1000).toFixed(1);
        return {
          subject: member,
          text: `its clock is ${seconds} s ${differenceMs > 0 ? 'ahead of' : 'behind'} the clock of ${memberName(median.member)}`,
          fix: 'synchronize the clocks of all hosts with NTP, for example with chrony or systemd-timesyncd',
          values: { difference_ms: differenceMs },
        };
      })
    );
  },
});
