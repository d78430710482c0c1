/** How to reach a member, and how to let the members reach each other. */
import { etcdctl, etcdctlAt, etcdutl } from '../../../base/index.ts';
import type { ConnectFailure } from '../../../client/inspect/index.ts';

export const onItsHost = (): string => `on its host, run: ${etcdctlAt({})`doctor --local`}`;

/** For a member that is down on a host whose files doctor cannot read. */
export const findOutWhyDown = (): string =>
  `to learn why it is down, run \`${etcdctlAt({})`doctor --local`}\` on its host, or pipe its log (journalctl -u etcd, docker logs, kubectl logs --previous) into \`${etcdctlAt({})`doctor --log=-`}\`; \`${etcdutl`inspect DATA_DIR`}\` checks its files`;

export const REACH_FIX =
  "also run doctor on that member's host, or add an address that reaches the member to --endpoints";
export const METRICS_FIX = "add --metrics-urls=URL with the member's --listen-metrics-urls";
export const PROXY_FIX = 'name the members themselves in --endpoints';
export const PEER_FIX = 'check the network, the peer URLs and the peer certificates between it and the others';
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
 * The fix for a cluster without a quorum. Members that may only be hidden by a firewall need no recovery.
 * @param failures why the connections to the missing members have failed
 */
export const startOthersFix = (failures: readonly (ConnectFailure | undefined)[] = []): string =>
  failures.some((failure) => failure !== undefined && failure in BLOCKED)
    ? `look at the hosts that do not answer: ${FIREWALL_FIX}`
    : `start the other members, and check that they can reach each other's peer URLs; if their disks are gone: ${etcdctl`help recovery`}`;

export function withFailure(urls: string, failure: ConnectFailure | undefined): string {
  const error = failure && BLOCKED[failure];
  return error ? `${urls}: ${error}` : urls;
}
