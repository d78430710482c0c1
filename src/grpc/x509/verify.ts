/**
 * Decides whether to trust a server, by the rules of Go's crypto/x509. OpenSSL and BoringSSL each accept chains that Go
 * refuses and refuse chains that Go accepts, and Node.js has no options for that. The library still does all
 * cryptography and checks name constraints. test/integration/certificates compares the verdicts with Go's etcdctl.
 */
import { messageOf } from '../../base/index.ts';
import { OwnFailureCode } from '../errors.ts';
import { type Certificate, Extension, extensionOf, parseCertificate, type Problem } from './certificate.ts';
import { satisfiesPolicies } from './policies.ts';
import {
  checkAuthority,
  checkEncoding,
  checkHost,
  checkKeySize,
  checkSignatureAlgorithm,
  checkUsable,
  invalid,
} from './rules.ts';

/** Limits the work that a server can cause, as in Go. */
const MAX_SIGNATURE_CHECKS = 100;

const UNKNOWN_AUTHORITY: Problem = {
  code: 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  message: 'certificate signed by unknown authority',
};

export interface ServerIdentity {
  /** The host name or IP address for which the certificate must be valid. */
  readonly host: string;
  /** In DER: the server's certificate, then possible issuers in any order. */
  readonly presented: readonly Buffer[];
  /** In DER. */
  readonly trusted: readonly Buffer[];
  /** The code with which the TLS library refused the chain; undefined if it accepted it. */
  readonly libraryError: string | undefined;
}

/** Returns the reason to refuse the server, with the `code` and `cert` of Node's errors; undefined to trust it. */
export function verifyServer(identity: ServerIdentity): Error | undefined {
  try {
    const [leaf, ...others] = identity.presented;
    if (leaf === undefined) throw new Error('no certificate');
    const server = parseCertificate(leaf);
    const intermediates = others.filter((der) => !includes(identity.trusted, der)).map(parseCertificate);
    const problem =
      [server, ...intermediates].map((sent) => checkEncoding(sent) ?? checkKeySize(sent)).find(Boolean) ??
      findChain(server, intermediates, identity) ??
      checkHost(server, identity.host);
    return (
      problem &&
      Object.assign(new Error(problem.message), {
        code: problem.code,
        cert: { subjectaltname: server.x509.subjectAltName },
      })
    );
  } catch (cause) {
    const error = new Error(`a certificate cannot be parsed: ${messageOf(cause)}`, { cause });
    return Object.assign(error, { code: OwnFailureCode.InvalidCertificate });
  }
}

const includes = (list: readonly Buffer[], der: Buffer): boolean => list.some((other) => other.equals(der));

/** Searches for a valid chain to a trusted certificate. If there is none, returns the problem of the first candidate. */
function findChain(
  server: Certificate,
  intermediates: readonly Certificate[],
  { trusted, libraryError }: ServerIdentity,
): Problem | undefined {
  let signatureChecks = 0;
  const extend = (below: readonly Certificate[], certificate: Certificate): Problem | undefined => {
    const chain = [...below, certificate];
    const isTrusted = includes(trusted, certificate.der);
    const problem =
      checkUsable(certificate) ??
      (below.length > 0 ? checkAuthority(certificate, isTrusted, below.length - 1) : undefined);
    if (problem !== undefined) return problem;
    if (isTrusted) return checkConstraints(server, chain, libraryError);
    const unsupported = checkSignatureAlgorithm(certificate);
    if (unsupported !== undefined) return unsupported;
    // A system trusts over a hundred authorities: parse only those that contain the name.
    const authorities = trusted.filter((der) => der.includes(certificate.issuer)).map(parseCertificate);
    let first: Problem | undefined;
    for (const issuer of [...authorities, ...intermediates]) {
      if (!issuer.subject.equals(certificate.issuer) || chain.some(({ der }) => der.equals(issuer.der))) continue;
      if (++signatureChecks > MAX_SIGNATURE_CHECKS) break;
      if (!certificate.x509.verify(issuer.x509.publicKey)) continue;
      const result = extend(chain, issuer);
      if (result === undefined) return undefined;
      first ??= result;
    }
    return first ?? UNKNOWN_AUTHORITY;
  };
  return extend([], server);
}

function checkConstraints(
  server: Certificate,
  chain: readonly Certificate[],
  libraryError: string | undefined,
): Problem | undefined {
  // The library reports only one error, so any error may hide a violated name constraint.
  const constrained = chain.slice(1).find((authority) => extensionOf(authority, Extension.NameConstraints));
  if (constrained !== undefined && libraryError !== undefined)
    return invalid(
      constrained,
      `has name constraints, and the server's certificate does not pass their check (${libraryError})`,
    );
  return satisfiesPolicies(chain)
    ? undefined
    : invalid(server, 'lacks a certificate policy that its authority requires');
}
