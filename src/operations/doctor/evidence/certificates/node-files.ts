/** Checks a node's certificate files in the same way as clients and peers will check them at their next connection. */
import { createPrivateKey, type X509Certificate } from 'node:crypto';
import { attempt, FileError, messageOf } from '../../../../base/index.ts';
import { allows, certificatesOf, commonNameOf, type Use } from '../../../../client/tls/certificate-contents.ts';
import { standardKey } from '../../../../protocol/grpc/index.ts';
import type { LocalNode } from '../../../../host/machine/facts/index.ts';
import { type Chain, isFor, pathToAuthority } from './chains.ts';
import type { Role, Verifier } from './roles.ts';

/** A file that this process may not read, that does not exist, or that etcd could not load. */
export interface Unloaded {
  readonly kind: 'denied' | 'missing' | 'malformed';
  readonly path: string;
  readonly error: string;
  /** Undefined for the file of an authority. */
  readonly role: Role | undefined;
  /** Set if the file is sound, but has a certificate in place of a key, or a key in place of a certificate. */
  readonly holds?: 'certificate' | 'key' | undefined;
}

type Loaded<Value> =
  { readonly value: Value; readonly fault?: undefined } | { readonly value?: undefined; readonly fault: Unloaded };

function load<Value>(node: LocalNode, path: string, parse: (pem: Uint8Array) => Value, role?: Role): Loaded<Value> {
  try {
    return { value: parse(node.readFile(path)) };
  } catch (error) {
    const code = error instanceof FileError ? error.code : '';
    const kind = ['EACCES', 'EPERM', 'ERIGHTS'].includes(code) ? 'denied' : code === 'ENOENT' ? 'missing' : 'malformed';
    const holds = kind === 'malformed' ? attempt(() => onlyContentOf(node.readFile(path))) : undefined;
    return { fault: { kind, path, error: messageOf(error), role, holds } };
  }
}

/** Returns what a file has, if it has only a certificate or only a key, and that can be loaded. */
function onlyContentOf(pem: Uint8Array): Unloaded['holds'] {
  const text = Buffer.from(pem).toString('latin1');
  if (!text.includes('PRIVATE KEY')) return certificatesOf(pem).length > 0 ? 'certificate' : undefined;
  return !text.includes('CERTIFICATE') && privateKeyOf(pem) ? 'key' : undefined;
}

/** Passes an empty passphrase, or OpenSSL would prompt for a passphrase on the terminal. */
const privateKeyOf = (pem: Uint8Array) => createPrivateKey({ key: standardKey(pem), passphrase: '' });

/** Whether a file has the key of a role's certificate. */
export const hasKeyOf = (node: LocalNode, { cert }: Role, path: string): boolean =>
  attempt(() => isKeyOf(parseChain(node.readFile(cert))[0], node.readFile(path))) === true;

function parseChain(pem: Uint8Array): Chain {
  const [first, ...rest] = certificatesOf(pem);
  if (first === undefined) throw new Error('it has no certificate in PEM format');
  return [first, ...rest];
}

export const loadCertificates = (node: LocalNode, path: string): Loaded<Chain> => load(node, path, parseChain);

function isKeyOf(leaf: X509Certificate, pem: Uint8Array): boolean {
  try {
    return leaf.checkPrivateKey(privateKeyOf(pem));
  } catch (cause) {
    throw new Error('it has no unencrypted private key in PEM format', { cause });
  }
}

export interface OfRole {
  readonly role: Role;
  readonly leaf: X509Certificate;
}

/** A certificate in a file whose dates matter. `role` is set if it is not an authority. */
export interface DatedFile {
  readonly kind: 'dated';
  readonly certificate: X509Certificate;
  readonly path: string;
  readonly role?: Role;
  readonly isIntermediate?: boolean;
}

export type FileFact =
  | Unloaded
  | DatedFile
  | { readonly kind: 'no-access'; readonly path: string; readonly user: string }
  | (OfRole &
      (
        | { readonly kind: 'key-mismatch' }
        | { readonly kind: 'lacks-use'; readonly use: Use; readonly by: Verifier }
        | { readonly kind: 'issuer-lacks-use'; readonly use: Use; readonly by: Verifier; readonly isRoot: boolean }
        | ({ readonly kind: 'wrong-host' } & Role['hosts'][number])
        | ({ readonly kind: 'name-not-allowed'; readonly name: string } & NonNullable<Role['allowedNames']>)
        | ({ readonly kind: 'untrusted'; readonly authorities: Chain } & Role['verifiers'][number])
      ));

export interface CheckedRole {
  readonly role: Role;
  /** Undefined if the file cannot be loaded. */
  readonly chain: Chain | undefined;
  readonly found: readonly FileFact[];
}

export function checkRole(role: Role, node: LocalNode): CheckedRole {
  const { value: chain, fault } = load(node, role.cert, parseChain, role);
  if (chain === undefined) return { role, chain, found: [fault] };
  const [leaf] = chain;
  const found: FileFact[] = [{ kind: 'dated', certificate: leaf, path: role.cert, role }];
  const key = load(node, role.key, (pem) => isKeyOf(leaf, pem), role);
  if (!key.value) found.push(key.fault ?? { kind: 'key-mismatch', role, leaf });
  // etcd reads the certificate and the key at each handshake. If root has renewed them and etcd's user cannot read the
  // new files, a running member breaks.
  if (role.isOfMember) found.push(...accessFaults(node, role.cert), ...accessFaults(node, role.key));
  for (const each of role.uses) if (!allows(leaf, each.use)) found.push({ kind: 'lacks-use', ...each, role, leaf });
  const hosts = role.hosts.filter(({ host }, at) => role.hosts.findIndex((each) => each.host === host) === at);
  for (const each of hosts) if (!isFor(leaf, each.host)) found.push({ kind: 'wrong-host', ...each, role, leaf });
  const name = commonNameOf(leaf) ?? '';
  if (role.allowedNames?.names.includes(name) === false)
    found.push({ kind: 'name-not-allowed', ...role.allowedNames, name, role, leaf });
  return { role, chain, found: [...found, ...role.verifiers.flatMap((each) => verify(role, chain, each, node))] };
}

function accessFaults(node: LocalNode, path: string): FileFact[] {
  const user = node.deniedReader(path);
  return user === undefined ? [] : [{ kind: 'no-access', path, user }];
}

/**
 * Checks only the authority that signed the certificate, because the CA file may still hold an old authority that is no
 * longer used.
 */
function verify(role: Role, chain: Chain, verifier: Role['verifiers'][number], node: LocalNode): FileFact[] {
  const { value: authorities, fault } = loadCertificates(node, verifier.caFile);
  if (authorities === undefined) return [fault];
  const [leaf] = chain;
  const issuers = pathToAuthority(chain, authorities)?.slice(1);
  if (issuers === undefined) return [{ kind: 'untrusted', ...verifier, authorities, role, leaf }];
  return issuers.flatMap((certificate): FileFact[] => {
    const isRoot = certificate === issuers.at(-1);
    const lacking = role.uses.filter(({ use }) => !allows(certificate, use));
    return [
      { kind: 'dated', certificate, path: isRoot ? verifier.caFile : role.cert, isIntermediate: !isRoot },
      ...lacking.map((each): FileFact => ({ kind: 'issuer-lacks-use', ...each, isRoot, role, leaf })),
    ];
  });
}

/** Checks that a CA file holds a valid authority, even if that authority has signed none of this node's certificates. */
export function checkAuthorityFile(path: string, node: LocalNode): FileFact[] {
  const denied = accessFaults(node, path);
  if (denied.length > 0) return denied;
  const { value: authorities, fault } = loadCertificates(node, path);
  if (authorities === undefined) return [fault];
  const certificate = authorities.reduce((a, b) => (b.validToDate > a.validToDate ? b : a));
  return [{ kind: 'dated', certificate, path }];
}
