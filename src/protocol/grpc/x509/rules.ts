/** The rules of Go's crypto/x509 and crypto/tls for each certificate of a chain. */
import { OwnFailureCode } from '../errors.ts';
import {
  type Certificate,
  children,
  EC_KEY,
  Extension,
  extensionOf,
  hex,
  integer,
  invalid,
  isTrue,
  type Problem,
  certificateDate,
} from './certificate.ts';
import { checkEncoding, hasKnownNames } from './encoding.ts';
import { constraintsOf, NAME_KINDS } from './name-constraints.ts';
import { alternativeNames, isValidFor } from './names.ts';

const PKCS1 = '2a864886f70d0101';
const X962 = '2a8648ce3d';
const RSA = `${PKCS1}01`;
const RSA_PSS = `${PKCS1}0a`;
const ED25519 = '2b6570';

/** SHA-256, SHA-384 and SHA-512, with RSA and with ECDSA; and Ed25519. */
const SIGNATURES = [
  `${PKCS1}0b`,
  `${PKCS1}0c`,
  `${PKCS1}0d`,
  `${X962}040302`,
  `${X962}040303`,
  `${X962}040304`,
  ED25519,
];
/** MD5 with RSA; SHA-1 with RSA, ECDSA and DSA. */
const WEAK_SIGNATURES = [`${PKCS1}04`, `${PKCS1}05`, `${X962}0401`, '2a8648ce380403'];
/** The hash sizes of SHA-256, SHA-384 and SHA-512, by object identifier. */
const HASH_BYTES: Readonly<Record<string, number>> = {
  '608648016503040201': 32,
  '608648016503040202': 48,
  '608648016503040203': 64,
};
const USAGES = { server: '2b06010505070301', client: '2b06010505070302' } as const;
const ANY_USAGE = '551d2500';

/** The role of the peer whose certificate is checked. */
export type Role = keyof typeof USAGES;

const KEY_CERT_SIGN = 0x04;
const MIN_RSA_BITS = 1024;
const MAX_RSA_BITS = 8192;

/**
 * Checks whether a certificate may be used now and for this role. Every certificate of the chain must pass, including
 * the trusted certificate.
 */
export function checkUsable(certificate: Certificate, role: Role): Problem | undefined {
  const [from, to] = [certificateDate(certificate.x509.validFrom), certificateDate(certificate.x509.validTo)];
  // The comparison is negated so that an invalid date (NaN) also fails the check.
  if (!(Date.now() <= to.getTime())) return { code: 'CERT_HAS_EXPIRED', message: 'certificate has expired' };
  if (!(Date.now() >= from.getTime())) return { code: 'CERT_NOT_YET_VALID', message: 'certificate is not yet valid' };
  if (certificate.extensions.some(({ id, isCritical }) => isCritical && !isSupported(certificate, id)))
    return invalid(certificate, 'has an unsupported critical extension');
  const usages = children(extensionOf(certificate, Extension.ExtendedKeyUsage));
  if (usages.length > 0 && !usages.some((usage) => [USAGES[role], ANY_USAGE].includes(hex(usage))))
    return {
      code: 'INVALID_PURPOSE',
      message: `unsupported certificate purpose: its extended key usage lacks ${role}Auth`,
    };
  return checkEncoding(certificate) ?? checkKey(certificate);
}

function isSupported(certificate: Certificate, id: string): boolean {
  if (id === Extension.SubjectAltName) return hasKnownNames(certificate);
  if (id === Extension.NameConstraints) return constraintsOf(certificate).every(({ tag }) => NAME_KINDS.has(tag));
  return Object.values<string>(Extension).includes(id);
}

function checkKey(certificate: Certificate): Problem | undefined {
  const algorithm = hex(certificate.keyAlgorithm[0]);
  if (algorithm === EC_KEY || algorithm === ED25519) return undefined;
  if (algorithm !== RSA) return invalid(certificate, 'has an unsupported key type: use RSA, ECDSA or Ed25519');
  const bits = certificate.x509.publicKey.asymmetricKeyDetails?.modulusLength ?? 0;
  return bits >= MIN_RSA_BITS ? undefined : invalid(certificate, `has an RSA key of only ${bits} bits`);
}

/**
 * Rejects a huge key in a certificate that the peer sent, because verifying a signature with it would take a long time.
 */
export function checkKeySize(certificate: Certificate): Problem | undefined {
  if (hex(certificate.keyAlgorithm[0]) !== RSA) return undefined;
  const bits = certificate.x509.publicKey.asymmetricKeyDetails?.modulusLength ?? 0;
  return bits > MAX_RSA_BITS ? invalid(certificate, `has an RSA key of more than ${MAX_RSA_BITS} bits`) : undefined;
}

/**
 * Rejects weak and unsupported signature algorithms. The trusted certificate is exempt, because its signature is not
 * verified.
 */
export function checkSignatureAlgorithm(certificate: Certificate): Problem | undefined {
  const [algorithm, parameters] = certificate.signatureAlgorithm;
  if (SIGNATURES.includes(hex(algorithm))) return undefined;
  if (WEAK_SIGNATURES.includes(hex(algorithm)))
    return { code: OwnFailureCode.WeakSignature, message: 'certificate signed with SHA-1 or MD5' };
  if (hex(algorithm) !== RSA_PSS)
    return invalid(certificate, 'has an unsupported signature algorithm: use SHA-256, SHA-384 or SHA-512');
  // The RSA-PSS parameters, as defined in RFC 4055, section 3.1.
  const [hash, mask, saltLength] = children(parameters).flatMap(children);
  const hashId = hex(children(hash)[0]);
  const maskHashId = hex(children(children(mask)[1])[0]);
  if (hashId === maskHashId && integer(saltLength, 0) === HASH_BYTES[hashId]) return undefined;
  return invalid(certificate, 'has unsupported RSA-PSS parameters: use SHA-256 with a salt of 32 bytes');
}

/** @param intermediates the number of certificates between this certificate and the peer's certificate */
export function checkAuthority(
  certificate: Certificate,
  isTrusted: boolean,
  intermediates: number,
): Problem | undefined {
  const constraints = children(extensionOf(certificate, Extension.BasicConstraints));
  // X.509 certificates before version 3 have no extensions, so a trusted certificate that old cannot be marked as a CA.
  if (!isTrue(constraints[0]) && !(isTrusted && certificate.version < 3))
    return invalid(certificate, 'is not a certificate authority: it lacks basicConstraints=CA:TRUE');
  // Go treats a key usage extension with none of its nine bits set as absent.
  const [, first = 0, second = 0] = extensionOf(certificate, Extension.KeyUsage)?.content ?? [];
  if ((first !== 0 || second >= 0x80) && (first & KEY_CERT_SIGN) === 0)
    return invalid(certificate, 'may not sign certificates: its key usage lacks keyCertSign');
  const maximum = integer(constraints[1], Infinity);
  return intermediates > maximum
    ? invalid(certificate, `allows at most ${maximum} intermediate CAs (pathlen)`)
    : undefined;
}

export function checkHost(certificate: Certificate, host: string): Problem | undefined {
  if (alternativeNames(certificate).length === 0)
    return { code: OwnFailureCode.OnlyCommonName, message: 'certificate without subject alternative names' };
  if (isValidFor(certificate, host)) return undefined;
  return {
    code: 'ERR_TLS_CERT_ALTNAME_INVALID',
    message: `certificate is valid for ${certificate.x509.subjectAltName}, not ${host}`,
  };
}
