/** How findings name certificates, their issuers, and the effects of their faults. */
import type { X509Certificate } from 'node:crypto';
import type { Detection } from '../../cause.ts';
import type { Unloaded } from '../../evidence/certificates/node-files.ts';
import type { Role, Verifier } from '../../evidence/certificates/roles.ts';
import type { Shown } from '../../evidence/certificates/served.ts';
import { type Fix, onHost } from '../../fix.ts';

const ROLES: Readonly<Record<Role['name'], string>> = {
  server: 'its server certificate',
  gateway: 'the client certificate of its gateway',
  'api-server': "the API server's client certificate",
  tool: 'the client certificate',
  peer: 'its peer certificate',
  'peer-client': 'its client certificate for peers',
};

const EFFECTS: Readonly<Record<Verifier, string>> = {
  clients: 'clients refuse it',
  'api-server': 'the API server refuses it',
  gateway: 'its JSON gateway fails and logs "bad certificate"',
  etcd: 'etcd refuses it',
  'etcd-of-api-server': 'etcd refuses the API server',
  peers: 'the other members refuse the certificate at their next connection',
  'later-peers': 'a member that is added later would refuse the certificate',
};

export const fileTitle = ({ name, cert }: Role): string => `${ROLES[name]} ${cert}`;

export const unloadedTitle = ({ role, path }: Unloaded): string =>
  role === undefined ? 'the CA' : `${path === role.cert ? '' : 'the key of '}${ROLES[role.name]}`;

export function servedTitle({ use, url, isAdvertised }: Shown): string {
  if (use === 'peer') return ROLES.peer;
  return isAdvertised ? ROLES.server : `the certificate at ${url}`;
}

/** Describes a certificate file that its verifier refuses. */
export const refused = ({ role, by }: { role: Role; by: Verifier }, fault: string, fix: Fix): Detection => ({
  level: by === 'gateway' || by === 'later-peers' ? 'warn' : 'fail',
  text: `${fileTitle(role)} ${fault}, so ${EFFECTS[by]}`,
  fix: onHost(fix),
});

/** Formats a subject or an issuer on one line. Node.js returns undefined for an empty name. */
export const nameText = (name: string | undefined): string => JSON.stringify((name ?? '').replaceAll('\n', ', '));

/**
 * Describes a certificate's issuer. The text says so if a trusted authority has the same name, as often happens when an
 * authority is recreated.
 */
export function issuerText({ issuer }: X509Certificate, authorities: readonly X509Certificate[]): string {
  const isNamesake = authorities.some(({ subject }) => subject === issuer);
  return `${isNamesake ? 'another CA with the same name, ' : ''}${nameText(issuer)}`;
}
