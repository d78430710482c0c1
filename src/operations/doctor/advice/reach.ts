/** How to reach a member, and how to let the members reach each other. */
import { isIP } from 'node:net';
import { hostOf } from '../../../base/etcd/member-urls.ts';
import { etcdctlAt, etcdutl, flagWord } from '../../../base/index.ts';
import type { ConnectFailure } from '../../../client/inspect/index.ts';
import { bare, type Fix, inline, onHost, onOtherHosts, orRecover, phrase, variant } from '../fix.ts';

const localDoctor = (): Fix => bare(etcdctlAt({})`doctor --local`);
const askWhyDown = (): Fix => phrase`find out why etcd is down: ${localDoctor()}`;

/** Sends the user to the member's host, unless doctor has just examined that host. */
export function onItsHost(): Fix {
  const fromElsewhere = onHost(phrase`run: ${localDoctor()}`, 'on its host, ');
  return variant(fromElsewhere, 'local', "read the end of etcd's log on this host");
}

/** The first step for a member that is down changes nothing, because the cure depends on the reason. */
export function startThere(): Fix {
  const fromElsewhere = variant(phrase`start etcd there; ${findOutWhyDown()}`, 'screen', onHost(askWhyDown()));
  const onThisHost = onHost('start etcd if it is stopped. If it runs, or exits again, read the end of its log');
  return variant(fromElsewhere, 'local', onThisHost);
}

/** For a member that is down on a host whose files doctor cannot read. */
export const findOutWhyDown = (): Fix =>
  phrase`to learn why it is down, run ${inline(etcdctlAt({})`doctor --local`)} on its host, or pipe its log (journalctl -u etcd, docker logs, kubectl logs --previous) into ${inline(etcdctlAt({})`doctor --log=-`)}; ${inline(etcdutl`inspect DATA_DIR`)} checks its files`;

/** The next run measures the member's files against the cluster. */
export const RUN_AGAIN = 'run doctor here again, which then prints the next steps';

export const RESTART_LEADER: Fix = {
  kind: 'restart',
  text: 'restart etcd on the leader. etcd 3.3 refuses its own token after it has received a snapshot, until it is restarted',
};
export const REACH_FIX =
  "also run doctor on that member's host, or add an address that reaches the member to --endpoints";
export const METRICS_FIX = "add --metrics-urls=URL with the member's --listen-metrics-urls";
export const PROXY_FIX = 'name the members themselves in --endpoints';
export const PEER_FIX = 'check the network, the peer URLs and the peer certificates between it and the others';
export const REUNITE_FIX =
  'start any member that is down, and check that the members reach each other at their peer URLs';
/** The only member of a cluster needs no network for a quorum. */
export const ALONE_FIX =
  'it is the only voting member, so check whether it is short of CPU or memory, or waits for its disk';
export const PEERS_FIX =
  "check that the members can reach each other's peer URLs, and accept each other's peer certificates";

/** A host that runs without etcd refuses connections. These failures mean that the connection does not get there. */
export const BLOCKED: Readonly<Partial<Record<ConnectFailure, string>>> = {
  'no-route': 'no route to host',
  timeout: 'connection timed out',
};

export const FIREWALL_FIX =
  'etcd may well be running, because a host without it would refuse the connection. Check that the host is up, and that no firewall or security group blocks its client and peer ports';

/**
 * The fix for a cluster without a quorum. A dead host and a firewall look the same from here.
 * @param failures why the connections to the missing members have failed
 */
export function startOthersFix(failures: readonly (ConnectFailure | undefined)[] = []): Fix {
  const isBlocked = failures.some((failure) => failure !== undefined && failure in BLOCKED);
  if (isBlocked) return orRecover(`look at the hosts that do not answer: ${FIREWALL_FIX}`);
  const start = "start the other members, and check that they can reach each other's peer URLs";
  // A member that is started without its data can found an empty cluster, so the screen first asks why it is down.
  return orRecover(variant(start, 'screen', onOtherHosts(askWhyDown())));
}

export function withFailure(urls: string, failure: ConnectFailure | undefined): string {
  const error = failure && BLOCKED[failure];
  return error ? `${urls}: ${error}` : urls;
}

/** The flag that makes etcd listen at some URLs. etcd refuses to start if that flag has a host name. */
export function listenFlag(side: 'client' | 'peer', urls: readonly string[]): string {
  const flag = `listen-${side}-urls`;
  const names = urls.map(hostOf).filter((host) => host !== '' && host !== 'localhost' && isIP(host) === 0);
  if (names.length === 0) return flagWord(flag, urls.join(','));
  return `--${flag} takes the IP address of ${names.join(', ')}, not the name`;
}
