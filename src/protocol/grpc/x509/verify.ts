/**
 * Decides whether to trust a server or a client, by the rules of Go's crypto/x509. OpenSSL and BoringSSL each accept
 * chains that Go rejects and reject chains that Go accepts, and Node.js has no options to change that. The TLS library
 * does all cryptography, but its verdict is not used. test/integration/cli/certificates compares our verdicts with
 * etcd's and etcdctl's.
 */
import { messageOf } from '../../../base/index.ts';
import { OwnFailureCode } from '../errors.ts';
import {
  type Certificate,
  Extension,
  extensionOf,
  hex,
  invalid,
  parseCertificate,
  type Problem,
} from './certificate.ts';
import { checkEncoding } from './encoding.ts';
import { violationOf } from './name-constraints.ts';
import { satisfiesPolicies } from './policies.ts';
import { checkAuthority, checkHost, checkKeySize, checkSignatureAlgorithm, checkUsable, type Role } from './rules.ts';

/** Limits the work that a peer can cause, as in Go. */
const MAX_SIGNATURE_CHECKS = 100;

const UNKNOWN_AUTHORITY: Problem = {
  code: 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  message: 'certificate signed by unknown authority',
};

interface Candidates {
  /** In DER: the peer's certificate, then possible issuers in any order. */
  readonly presented: readonly Buffer[];
  /** The trusted certificates, in DER. */
  readonly trusted: readonly Buffer[];
}

/**
 * Returns the reason to refuse the server, with the `code` and `cert` of Node's errors; undefined to trust it.
 * `host` is the host name or IP address for which the certificate must be valid.
 */
export const verifyServer = (server: Candidates & { readonly host: string }): Error | undefined =>
  verify(server, 'server', (leaf) => checkHost(leaf, server.host));

/** Returns the reason to refuse the client; undefined to trust it. */
export const verifyClient = (client: Candidates): Error | undefined => verify(client, 'client', () => undefined);

function verify(
  { presented, trusted }: Candidates,
  role: Role,
  checkName: (leaf: Certificate) => Problem | undefined,
): Error | undefined {
  try {
    const sent = presented.map(parseCertificate);
    const [leaf, ...others] = sent;
    if (leaf === undefined) throw new Error('no certificate');
    const intermediates = others.filter(({ der }) => !includes(trusted, der));
    const problem =
      sent.map((certificate) => checkEncoding(certificate) ?? checkKeySize(certificate)).find(Boolean) ??
      findChain(leaf, intermediates, trusted, role) ??
      checkName(leaf);
    return (
      problem &&
      Object.assign(new Error(problem.message), {
        code: problem.code,
        cert: { subjectaltname: leaf.x509.subjectAltName },
      })
    );
  } catch (cause) {
    const error = new Error(`a certificate cannot be parsed: ${messageOf(cause)}`, { cause });
    return Object.assign(error, { code: OwnFailureCode.InvalidCertificate });
  }
}

const includes = (list: readonly Buffer[], der: Buffer): boolean => list.some((other) => other.equals(der));

/**
 * Searches for a valid chain to a trusted certificate. If there is none, returns the reason why the first candidate
 * chain was rejected.
 */
function findChain(
  leaf: Certificate,
  intermediates: readonly Certificate[],
  trusted: readonly Buffer[],
  role: Role,
): Problem | undefined {
  let signatureChecks = 0;
  const extend = (below: readonly Certificate[], certificate: Certificate): Problem | undefined => {
    const chain = [...below, certificate];
    const isTrusted = includes(trusted, certificate.der);
    const problem =
      checkUsable(certificate, role) ??
      (below.length > 0 ? checkAuthority(certificate, isTrusted, below.length - 1) : undefined);
    if (problem !== undefined) return problem;
    if (isTrusted) return checkConstraints(leaf, chain);
    const unsupported = checkSignatureAlgorithm(certificate);
    if (unsupported !== undefined) return unsupported;
    // A system trusts over a hundred CAs, so parse only the CAs whose bytes contain the issuer's name.
    const authorities = trusted.filter((der) => der.includes(certificate.issuer)).map(parseCertificate);
    let first: Problem | undefined;
    for (const issuer of [...authorities, ...intermediates]) {
      if (!issuer.subject.equals(certificate.issuer)) continue;
      if (++signatureChecks > MAX_SIGNATURE_CHECKS) break;
      if (chain.some((link) => isSameEntity(link, issuer)) || !certificate.x509.verify(issuer.x509.publicKey)) continue;
      const result = extend(chain, issuer);
      if (result === undefined) return undefined;
      first ??= result;
    }
    return first ?? UNKNOWN_AUTHORITY;
  };
  return extend([], leaf);
}

/**
 * Whether two certificates have the same subject, key and alternative names, like a certificate and its renewal. A
 * chain must not contain both.
 */
const isSameEntity = (a: Certificate, b: Certificate): boolean =>
  a.subject.equals(b.subject) &&
  a.key.equals(b.key) &&
  hex(extensionOf(a, Extension.SubjectAltName)) === hex(extensionOf(b, Extension.SubjectAltName));

function checkConstraints(leaf: Certificate, chain: readonly Certificate[]): Problem | undefined {
  for (const [at, authority] of chain.entries()) {
    const violation = violationOf(authority, chain.slice(0, at));
    if (violation !== undefined) return invalid(authority, `has name constraints, and ${violation}`);
  }
  return satisfiesPolicies(chain) ? undefined : invalid(leaf, 'lacks a certificate policy that its CA requires');
}
