/** The rules about callers, peers, the leader and slowness. */
import { etcdctl } from '../../../../base/index.ts';
import { RESTART_LEADER } from '../reach.ts';
import { certificate, type Wording, type Wordings } from './wording.ts';
import { inline, orRecover, phrase } from '../../fix.ts';

const SLOW_CAUSES =
  'a slow or shared disk is the most common reason; the others are too little CPU, a slow network, and requests that read very many keys';
const slow = (says: string): Wording => ({
  says: `${says}. These lines do not say why: ${SLOW_CAUSES}`,
  fix: phrase`while it is slow, run ${inline(etcdctl`doctor`)} against the cluster, which tells these reasons apart`,
});
const noLeader = (says: string): Wording => ({
  says,
  fix: orRecover(
    "check that the other members run, and that all members can reach each other's peer URLs. The logs of the other members may name the cause",
  ),
});

export const clusterWordings = {
  'caller-certificate-dates': ({ who }) =>
    certificate(
      `it rejects ${who}, whose certificate has expired or is not valid yet`,
      'renew the certificate of that client or peer, and restart a client that keeps the old one. If the dates are right, correct the clocks',
    ),
  'caller-certificate-host': ({ who }) =>
    certificate(
      `it rejects ${who}, whose certificate does not name the address that the connection comes from`,
      "add that address to the peer's certificate, or make the peer connect from an address that the certificate names. NAT and a second interface change the address",
    ),
  'caller-certificate-use': ({ who }) =>
    certificate(
      `it rejects ${who}, whose certificate is not meant for clients`,
      'issue that certificate with the usages server auth and client auth. etcd also uses its own server and peer certificates as a client',
    ),
  'caller-certificate-authority': ({ who }) =>
    certificate(
      `it rejects ${who}, whose certificate comes from a CA that it does not trust`,
      'give that client or peer a certificate from the CA in --trusted-ca-file or --peer-trusted-ca-file',
    ),
  'caller-refuses-certificate': ({ who }) =>
    certificate(
      `the TLS handshake is broken off by ${who}, probably because this member's certificate is refused. That certificate may have expired, lack the name or address that is called, or come from a CA that the caller does not trust`,
      "read the caller's own error, which names the reason",
    ),
  'caller-without-certificate': ({ who }) =>
    certificate(`it rejects ${who}, which shows no certificate`, 'give that client or probe a certificate and its key'),
  'caller-without-tls': ({ who }) => ({
    says: `it gets plain HTTP from ${who} at a TLS port`,
    fix: phrase`make that client use https://. If it is a peer, look for an http:// URL in ${inline(etcdctl`member list`)}, and correct it with ${inline('member update')}`,
    coveredBy: ['peer-url-differs'],
  }),
  'peer-certificate-dates': ({ who }) =>
    certificate(
      `the peer certificate of ${who} has expired or is not valid yet`,
      'renew that certificate. If its dates are right, correct the clocks',
    ),
  'peer-certificate-host': ({ who }) =>
    certificate(
      `the peer certificate of ${who} does not name the host of the peer URL`,
      'issue that certificate again, with that host among its names',
    ),
  'peer-certificate-authority': ({ who }) =>
    certificate(
      `it does not trust the CA behind the peer certificate of ${who}`,
      'give all members peer certificates from one CA, and the same --peer-trusted-ca-file',
    ),
  'peer-refuses-certificate': ({ who }) =>
    certificate(
      `the TLS handshake with ${who} fails, probably because this member's peer certificate is refused`,
      'read the log of the other side, which names the reason',
    ),
  'peer-without-tls': ({ who }) => ({
    says: `the peer URL of ${who} has another scheme than the listener there`,
    fix: phrase`make the URLs of ${inline(etcdctl`member list`)} and each member's --listen-peer-urls agree on http or https`,
    coveredBy: ['peer-url-differs'],
  }),
  'peer-name-unknown': ({ who }) => ({
    says: `it cannot resolve the host name of ${who}`,
    fix: 'check that name in DNS. In Kubernetes, the pod has to exist, and its headless service needs publishNotReadyAddresses',
  }),
  'own-name-unknown': () => ({
    says: 'it cannot resolve a host name of a peer URL',
    fix: 'check the names of --initial-advertise-peer-urls and --initial-cluster in DNS, and use the same URL in both. In Kubernetes, the headless service needs publishNotReadyAddresses',
    coveredBy: ['initial-cluster-differs', 'setting-refused'],
  }),
  'peer-refuses-connection': ({ who }) => ({
    says: `its connections to the peer URL of ${who} are refused. Probably etcd is down there, or listens at another address`,
    fix: 'read the log of that member, and check its --listen-peer-urls',
  }),
  'peer-silent': ({ who }) => ({
    says: `it gets no answer from ${who}. Probably that host is down or overloaded, or a firewall or the network drops the packets`,
    fix: 'check that the host is up, and that its peer port is open to the other members',
  }),
  'peer-lost': ({ who }) => ({ says: `it has no working connection to ${who}`, fix: 'read the log of that member' }),
  'snapshot-not-sent': () => slow('the transfer of the database to a member that is far behind has failed'),

  'not-published': () => noLeader('it has not reached a quorum since its start, so it serves no clients'),
  campaign: () => noLeader('it has no leader, and its elections do not succeed'),
  'leader-lost': () => slow('it has lost its leader repeatedly'),
  'slow-sync': () => ({
    says: 'its disk has taken more than a second for a sync',
    fix: 'give etcd a faster disk, or a disk of its own. In a virtual machine, also look for snapshots and pauses at that time',
  }),
  'request-failed': () => slow('requests have failed, because they timed out or their clients gave up waiting'),
  'slow-request': () => slow('requests are slow'),
  'late-heartbeat': () => slow('as the leader, it sends its heartbeats late'),
  'slow-read-index': () => slow('reads wait for the leader or the quorum, or fail'),
  'clock-drift': ({ who }) => ({
    says: `its clock differs from the clock of ${who}, or one of the two has stalled`,
    fix: "synchronise the nodes' clocks",
  }),
  'revoke-failed': () => ({
    says: 'as the leader, it keeps failing to revoke expired leases, so keys with a TTL and the locks of dead clients stay',
    fix: RESTART_LEADER,
  }),
} satisfies Wordings;
