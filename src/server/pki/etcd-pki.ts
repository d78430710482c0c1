import { LOOPBACK_HOSTS } from '../../base/etcd/member-urls.ts';
import { DAY_MS } from '../../base/time/units.ts';
import { type CertificatePair, issueAuthority, type Subject, type Validity } from './authority.ts';

/** The certificates of an etcd cluster, as kubeadm creates them. */
export interface EtcdPki {
  /** The CA that signs all other certificates, with the common name `etcd-ca`. */
  readonly ca: CertificatePair;
  /** The certificate that members present to clients. */
  readonly server: CertificatePair;
  /** The certificate that members present to each other. */
  readonly peer: CertificatePair;
  /** CN `kube-apiserver-etcd-client`. */
  readonly apiserverEtcdClient: CertificatePair;
  /** CN `kube-etcd-healthcheck-client`. */
  readonly healthcheckClient: CertificatePair;
}

export type PkiPart = keyof EtcdPki;

export interface PkiOptions {
  /** DNS names and IP addresses of the members, in addition to the loopback addresses. */
  readonly hosts?: readonly string[];
  /** Common name of the server and peer certificates. Default: `localhost`. */
  readonly nodeName?: string;
  /** The current time in milliseconds since 1970. */
  readonly nowMs: number;
}

const AUTHORITY_DAYS = 3650;
const LEAF_DAYS = 365;

/** Creates a new CA and all certificates of a cluster. */
export async function issueEtcdPki({ hosts = [], nodeName = 'localhost', nowMs }: PkiOptions): Promise<EtcdPki> {
  const authority = await issueAuthority('etcd-ca', validFor(AUTHORITY_DAYS, nowMs));
  const member: Subject = {
    commonName: nodeName,
    hosts: [...new Set([nodeName, ...LOOPBACK_HOSTS, ...hosts])],
    // etcd also uses these certificates as client certificates, for its gateway and to connect to its peers.
    usages: ['server', 'client'],
  };
  const issue = (subject: Subject): Promise<CertificatePair> => authority.issue(subject, validFor(LEAF_DAYS, nowMs));
  const [server, peer, apiserverEtcdClient, healthcheckClient] = await Promise.all([
    issue(member),
    issue(member),
    issue(client('kube-apiserver-etcd-client')),
    issue(client('kube-etcd-healthcheck-client')),
  ]);
  return { ca: { cert: authority.cert, key: authority.key }, server, peer, apiserverEtcdClient, healthcheckClient };
}

const client = (commonName: string): Subject => ({ commonName, usages: ['client'] });

/** The validity period starts one day in the past, because the clocks of other machines may be behind. */
const validFor = (days: number, nowMs: number): Validity => ({
  notBefore: new Date(nowMs - DAY_MS),
  notAfter: new Date(nowMs + days * DAY_MS),
});
