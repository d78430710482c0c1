import { advice, askedFlags, attempt, isError } from '../../base/index.ts';
import { certificateDate, OwnFailureCode, type TransportFailure } from '../../protocol/grpc/index.ts';
import type { TlsFiles } from '../config.ts';
import { readCertificateFile } from '../inspect/certificates.ts';
import { allows } from '../tls/certificate-contents.ts';
import { readTlsFile } from '../tls/tls-file.ts';
import type { Endpoint } from '../endpoints/endpoints.ts';
import type { Explanation } from '../errors.ts';
import type { Situation } from './situation.ts';

interface Problem {
  readonly text: string;
  readonly hasExpired?: boolean;
}

/**
 * Checks a client certificate for faults that would make a server reject it. Returns undefined if none is found. The
 * server's TLS alert is too vague: Go servers say "expired" for a certificate that is not valid yet, and "bad" for a
 * certificate without clientAuth.
 */
export function certificateProblem(
  files: Pick<TlsFiles, 'certFile' | 'contents'>,
  now = new Date(),
): Problem | undefined {
  const [certificate] = readCertificateFile(files.certFile, files.contents);
  if (certificate === undefined) return undefined;
  const [from, to] = [certificateDate(certificate.validFrom), certificateDate(certificate.validTo)];
  if (from > now) return { text: `it is not valid yet: its validity begins on ${day(from)}` };
  if (to < now) return { text: `it has expired on ${day(to)}`, hasExpired: true };
  if (allows(certificate, 'clientAuth')) return undefined;
  return { text: 'it is not meant for clients (its extended key usage lacks clientAuth)' };
}

const day = (date: Date): string => date.toISOString().replace('.000Z', 'Z');

const CLIENT_PAIR = '--cert and --key (ETCDCTL_CERT, ETCDCTL_KEY)';
const AUTHORITY = '--cacert (ETCDCTL_CACERT)';

/** Names only the settings that have selected TLS. With a scheme in the endpoint, it would not help to drop them. */
function plaintextHint({ text }: Endpoint, { tls }: Situation): string {
  const given = [
    ...(tls?.caFile ? [AUTHORITY] : []),
    ...(tls?.certFile ? [CLIENT_PAIR] : []),
    ...(tls?.skipVerify ? ['--insecure-skip-tls-verify (ETCDCTL_INSECURE_SKIP_TLS_VERIFY)'] : []),
  ];
  const canDrop = given.length > 0 && !/^(https|unixs):/.test(text);
  return `use http:// in --endpoints${canDrop ? `, or drop ${given.join(', ')}` : ''}`;
}

/**
 * Explains a failed TLS handshake from its error code: one of OpenSSL's (as Node reports it), or the alert that the
 * server sent.
 */
export function explainTls(endpoint: Endpoint, failure: TransportFailure, situation: Situation): Explanation {
  const { code } = failure;
  if (unknownAuthority.has(code)) return explainAuthority(situation);
  if (code === 'ERR_SSL_WRONG_VERSION_NUMBER' || code === 'ERR_SSL_PACKET_LENGTH_TOO_LONG')
    return { cause: 'TLS: the server answered in plaintext', hint: plaintextHint(endpoint, situation) };
  const fixed = fixedCauses[code];
  if (fixed !== undefined) return fixed;
  if (code === OwnFailureCode.InvalidCertificate)
    return {
      cause: `TLS: the server's certificate chain is invalid: ${failure.message}`,
      hint: `reissue the certificate, or check ${AUTHORITY}`,
    };
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return explainNames(endpoint, failure, situation);
  if (/ALERT_(CERTIFICATE_REQUIRED|HANDSHAKE_FAILURE|BAD_CERTIFICATE|NO_CERTIFICATE)/.test(code))
    return explainRequired(situation);
  if (/ALERT_(UNKNOWN_CA|CERTIFICATE_\w+|UNSUPPORTED_CERTIFICATE|ACCESS_DENIED|DECRYPT_ERROR)/.test(code))
    return explainRejected(code, situation);
  if (code === OwnFailureCode.ClosedBeforeSettings) return explainRequired(situation);
  if (closedByPeer.has(code)) return explainClosedConnection(plaintextHint(endpoint, situation), situation);
  if (/PROTOCOL_VERSION|UNSUPPORTED_PROTOCOL/.test(code)) return { cause: 'TLS: the server speaks no TLS 1.2 or 1.3' };
  return { cause: `the TLS handshake failed: ${failure.message} (${code})` };
}

const unknownAuthority: ReadonlySet<string> = new Set([
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'CERT_SIGNATURE_FAILURE',
  'CERT_UNTRUSTED',
  'INVALID_CA',
]);

const closedByPeer: ReadonlySet<string> = new Set([OwnFailureCode.Closed, 'ECONNRESET', 'EPIPE']);

const fixedCauses: Readonly<Record<string, Explanation>> = {
  CERT_HAS_EXPIRED: {
    cause: "TLS: the server's certificate (or its CA's) has expired",
    hint: "renew the server's certificate, remove expired certificates from its --cert-file, or check this machine's clock",
  },
  CERT_NOT_YET_VALID: {
    cause: "TLS: the server's certificate is not valid yet",
    hint: "check this machine's clock and the server's",
  },
  INVALID_PURPOSE: {
    cause: "TLS: the server's certificate is not meant for servers (extended key usage)",
    hint: "issue the server's certificate with serverAuth",
  },
  // Bun's TLS library, BoringSSL, aborts the handshake if the server's certificate lacks the digitalSignature key
  // usage. It does so even if verification is turned off.
  ERR_SSL_KEY_USAGE_BIT_INCORRECT: {
    cause:
      "TLS: the key usage of the server's certificate lacks digitalSignature, which the standalone executable's TLS library requires",
    hint: 'reissue it with keyUsage=digitalSignature,keyEncipherment, or use etcdctl on Node.js, which accepts it',
  },
  [OwnFailureCode.OnlyCommonName]: {
    cause: "TLS: the server's certificate has a common name, but no subject alternative name, which is required",
    hint: "issue the server's certificate with its names as subjectAltName",
  },
  [OwnFailureCode.WeakSignature]: {
    cause: "TLS: the server's certificate (or its CA's) is signed with SHA-1 or MD5, which can be forged",
    hint: "issue the server's certificate anew, signed with SHA-256",
  },
  [OwnFailureCode.AlpnRefused]: {
    cause: 'the TLS server does not offer HTTP/2: not the client port of etcd, or a proxy in between',
    hint: 'check --endpoints (ETCDCTL_ENDPOINTS)',
  },
  [OwnFailureCode.NoAnswer]: {
    cause: 'no answer during the TLS handshake',
    hint: 'check --endpoints (ETCDCTL_ENDPOINTS)',
  },
  ETIMEDOUT: { cause: 'no answer during the TLS handshake', hint: 'check --endpoints (ETCDCTL_ENDPOINTS)' },
};

function explainAuthority({ tls }: Situation): Explanation {
  const cause = "TLS: the server's certificate is signed by an unknown authority";
  if (tls === undefined || tls.caFile === '') {
    return {
      cause,
      hint: advice`give the certificate of the CA that signed it with ${askedFlags('--cacert=FILE (ETCDCTL_CACERT)')}`,
      needsTls: true,
    };
  }
  const text = attempt(() => readTlsFile(tls.caFile, tls.contents).toString()) ?? '';
  const skipped =
    text.split('-----BEGIN CERTIFICATE').length - 1 - readCertificateFile(tls.caFile, tls.contents).length;
  if (skipped > 0) {
    return {
      cause: `${cause}, and ${skipped} of the certificates in ${tls.caFile} could not be used`,
      hint: 'a certificate is skipped if it is damaged, or if its BEGIN line is indented or commented out',
    };
  }
  return { cause: `${cause}: ${tls.caFile} did not sign it`, hint: `check ${AUTHORITY}` };
}

function explainNames(endpoint: Endpoint, failure: TransportFailure, { tls }: Situation): Explanation {
  const wanted = tls?.serverName || endpoint.serverName;
  const names = namesOf(failure.cause);
  const list = names.length > 0 ? names.join(', ') : 'no name at all';
  return {
    cause: `TLS: the server's certificate is not for ${wanted}; it names ${list}`,
    hint: "use one of the certificate's names in --endpoints (ETCDCTL_ENDPOINTS), or issue a certificate for this name",
  };
}

/**
 * Explains a connection that was closed without a TLS alert. There are three possible causes: the server does not use
 * TLS, it rejected the client certificate, or the server behind a tunnel or load balancer is down.
 */
function explainClosedConnection(plaintext: string, { tls }: Situation): Explanation {
  const cause = 'the server hung up during the TLS handshake: it probably speaks plaintext';
  const relayed = 'behind a tunnel or balancer, check that etcd is running';
  if (tls === undefined || tls.certFile === '') return { cause, hint: `${plaintext}; ${relayed}` };
  return {
    cause: `${cause}, or it rejected the client certificate ${tls.certFile}`,
    hint: `${plaintext}; or check ${CLIENT_PAIR}; ${relayed}`,
  };
}

/**
 * Returns the names in the certificate that Node attaches to its error.
 * Node lists them as `DNS:a, IP Address:10.0.0.1`.
 */
function namesOf(error: unknown): string[] {
  const certificate: unknown = isError(error) && 'cert' in error ? error.cert : undefined;
  if (typeof certificate !== 'object' || certificate === null) return [];
  const names: unknown = Reflect.get(certificate, 'subjectaltname');
  if (typeof names !== 'string') return [];
  return names.split(', ').map((name) => name.replace(/^(DNS|IP Address|URI|email):/, ''));
}

function explainRequired({ tls }: Situation): Explanation {
  if (tls === undefined || tls.certFile === '') {
    return {
      cause: 'TLS: the server asks for a client certificate',
      hint: advice`give ${askedFlags('--cert=FILE and --key=FILE (ETCDCTL_CERT, ETCDCTL_KEY)')}`,
      needsTls: true,
    };
  }
  const problem = certificateProblem(tls);
  return {
    cause: `TLS: the server rejected the client certificate ${tls.certFile}${problem === undefined ? '' : `: ${problem.text}`}`,
    hint: rejectionHint(problem),
  };
}

function explainRejected(code: string, situation: Situation): Explanation {
  if (situation.tls === undefined || situation.tls.certFile === '') return explainRequired(situation);
  const { certFile } = situation.tls;
  const problem = certificateProblem(situation.tls);
  return {
    cause: `TLS: the server rejected the client certificate ${certFile}: ${problem?.text ?? reasonOf(code)}`,
    hint: rejectionHint(problem),
  };
}

const rejectionHint = (problem: Problem | undefined): string =>
  `${problem?.hasExpired ? 'renew the client certificate, or ' : ''}check ${CLIENT_PAIR}`;

function reasonOf(alert: string): string {
  if (alert.includes('UNKNOWN_CA')) {
    return 'it is signed by a CA that the server does not trust (its --trusted-ca-file)';
  }
  // The server rejected the client certificate as expired. It is valid by this machine's clock (certificateProblem
  // checked that), so the server's clock must differ.
  if (alert.includes('EXPIRED')) return "by the server's clock it has expired";
  return alert
    .replace(/^.*ALERT_/, '')
    .replaceAll('_', ' ')
    .toLowerCase();
}
