/** Certificates for the tests of the causes, in a node's files or served by a member. */
import { X509Certificate } from 'node:crypto';
import type { Facts } from '../../../../../../src/operations/doctor/evidence/facts.ts';
import type { LocalNode } from '../../../../../../src/host/machine/facts/local-node.ts';
import { issueAuthority, type Subject } from '../../../../../../src/server/pki/index.ts';
import { factsOf, now, up } from '../../facts.ts';
import { nodeOf, settingsOf } from '../../node-facts.ts';

const DAY_MS = 86_400_000;
const validity = (from: number, to: number) => ({
  notBefore: new Date(now.getTime() + from * DAY_MS),
  notAfter: new Date(now.getTime() + to * DAY_MS),
});

const authority = await issueAuthority('etcd-ca', validity(-400, 3000));
/** Another authority with the same name. */
export const namesake = await issueAuthority('etcd-ca', validity(-400, 3000));
export const bothAuthorities = authority.cert + namesake.cert;

/** Issues a certificate for m1. `from` and `to` are days after the time of the test's facts. */
export const issue = ({ from = -365, to = 365, by = authority, ...subject }: Issued = {}) =>
  by.issue(
    { commonName: 'm1', hosts: ['m1', '10.0.0.1', '127.0.0.1'], usages: ['server', 'client'], ...subject },
    validity(from, to),
  );

type Issued = Partial<Subject & { from: number; to: number; by: typeof authority }>;

export const sound = await issue();

export const serving =
  (cert: string): Facts['certificate'] =>
  async (_, use) =>
    use === 'client' ? { host: '10.0.0.1', certificate: new X509Certificate(cert) } : undefined;

/** A single member that serves such a certificate to its clients. */
export const served = (changes: Issued) => async () =>
  factsOf([up(1)], { certificate: serving((await issue(changes)).cert) });

type Files = Readonly<Record<string, string | undefined>>;

const FLAGS = {
  'cert-file': 'server.crt',
  'key-file': 'server.key',
  'trusted-ca-file': 'ca.crt',
  'peer-cert-file': 'peer.crt',
  'peer-key-file': 'peer.key',
  'peer-trusted-ca-file': 'ca.crt',
};

/** The node of m1, whose files are sound apart from the given files. */
export const withFiles =
  (changed: Files, node: Partial<LocalNode> = {}, facts: Partial<Facts> = {}) =>
  () => {
    const files: Files = {
      'ca.crt': authority.cert,
      'server.crt': sound.cert,
      'server.key': sound.key,
      'peer.crt': sound.cert,
      'peer.key': sound.key,
      ...changed,
    };
    const present = Object.entries(files).flatMap(([path, text]) => (text ? [[path, text] as const] : []));
    return factsOf(undefined, { node: nodeOf({ settings: settingsOf(FLAGS), ...node }, new Map(present)), ...facts });
  };

/** The node of m1 with such a peer certificate. */
export const withPeerFile =
  (changes: Issued, others: Files = {}) =>
  async () => {
    const { cert, key } = await issue(changes);
    return withFiles({ 'peer.crt': cert, 'peer.key': key, ...others })();
  };
