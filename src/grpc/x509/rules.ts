/** The rules of Go's crypto/x509 and crypto/tls for each certificate in a server's chain. */
import { isIpAddress } from '../address.ts';
import { OwnFailureCode } from '../errors.ts';
import {
  type Certificate,
  children,
  Extension,
  extensionOf,
  hex,
  integer,
  isTrue,
  type Problem,
  Tag,
} from './certificate.ts';

const PKCS1 = '2a864886f70d0101';
const X962 = '2a8648ce3d';
const RSA = `${PKCS1}01`;
const RSA_PSS = `${PKCS1}0a`;
const EC = `${X962}0201`;
const ED25519 = '2b6570';

/** P-224, P-256, P-384 and P-521. */
const CURVES = ['2b81040021', `${X962}030107`, '2b81040022', '2b81040023'];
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
/** Of SHA-256, SHA-384 and SHA-512. */
const HASH_BYTES: Readonly<Record<string, number>> = {
  '608648016503040201': 32,
  '608648016503040202': 48,
  '608648016503040203': 64,
};
/** serverAuth and anyExtendedKeyUsage. */
const SERVER_USAGES = ['2b06010505070301', '551d2500'];
const TEXT_NAMES: readonly number[] = [Tag.Email, Tag.DnsName, Tag.Uri];

const KEY_CERT_SIGN = 0x04;
const MIN_RSA_BITS = 1024;
const MAX_RSA_BITS = 8192;

export function invalid({ x509 }: Certificate, reason: string): Problem {
  const subject = JSON.stringify((x509.subject ?? '').replaceAll('\n', ', '));
  return { code: OwnFailureCode.InvalidCertificate, message: `the certificate ${subject} ${reason}` };
}

/** Applies to every certificate that the server sends, also those that are not needed for the chain. */
export function checkEncoding(certificate: Certificate): Problem | undefined {
  const { serial, extensions, keyAlgorithm } = certificate;
  if (serial.readInt8(0) < 0) return invalid(certificate, 'has a negative serial number');
  if (new Set(extensions.map(({ id }) => id)).size < extensions.length)
    return invalid(certificate, 'has a duplicate extension');
  if (hex(keyAlgorithm[0]) === EC && !CURVES.includes(hex(keyAlgorithm[1])))
    return invalid(certificate, 'has a key on an unsupported curve: use the named curve P-256, P-384 or P-521');
  const isNameInvalid = children(extensionOf(certificate, Extension.SubjectAltName)).some(({ tag, content }) =>
    tag === Tag.IpAddress
      ? content.length !== 4 && content.length !== 16
      : TEXT_NAMES.includes(tag) && content.some((byte) => byte > 0x7f),
  );
  return isNameInvalid ? invalid(certificate, 'has a malformed subject alternative name') : undefined;
}

/** Applies to every certificate of the chain, the trusted one included. */
export function checkUsable(certificate: Certificate): Problem | undefined {
  const { validFrom, validTo } = certificate.x509;
  // Negated, so that an invalid date fails.
  if (!(Date.now() <= Date.parse(validTo))) return { code: 'CERT_HAS_EXPIRED', message: 'certificate has expired' };
  if (!(Date.now() >= Date.parse(validFrom)))
    return { code: 'CERT_NOT_YET_VALID', message: 'certificate is not yet valid' };
  if (certificate.extensions.some(({ id, isCritical }) => isCritical && !isSupported(certificate, id)))
    return invalid(certificate, 'has an unsupported critical extension');
  const usages = children(extensionOf(certificate, Extension.ExtendedKeyUsage));
  if (usages.length > 0 && !usages.some((usage) => SERVER_USAGES.includes(hex(usage))))
    return { code: 'INVALID_PURPOSE', message: 'unsupported certificate purpose' };
  return checkEncoding(certificate) ?? checkKey(certificate);
}

function isSupported(certificate: Certificate, id: string): boolean {
  if (id !== Extension.NameConstraints) return Object.values<string>(Extension).includes(id);
  const names = children(extensionOf(certificate, id)).flatMap(children).flatMap(children);
  return names.every(({ tag }) => tag === Tag.IpAddress || TEXT_NAMES.includes(tag));
}

function checkKey(certificate: Certificate): Problem | undefined {
  const algorithm = hex(certificate.keyAlgorithm[0]);
  if (algorithm === EC || algorithm === ED25519) return undefined;
  if (algorithm !== RSA) return invalid(certificate, 'has an unsupported key type: use RSA, ECDSA or Ed25519');
  const bits = certificate.x509.publicKey.asymmetricKeyDetails?.modulusLength ?? 0;
  return bits >= MIN_RSA_BITS ? undefined : invalid(certificate, `has an RSA key of only ${bits} bits`);
}

/** Applies to the certificates that the server sends, whose large keys could cost the client much time. */
export function checkKeySize(certificate: Certificate): Problem | undefined {
  if (hex(certificate.keyAlgorithm[0]) !== RSA) return undefined;
  const bits = certificate.x509.publicKey.asymmetricKeyDetails?.modulusLength ?? 0;
  return bits > MAX_RSA_BITS ? invalid(certificate, `has an RSA key of more than ${MAX_RSA_BITS} bits`) : undefined;
}

/** Applies to every certificate but the trusted one, whose signature is not verified. */
export function checkSignatureAlgorithm(certificate: Certificate): Problem | undefined {
  const [algorithm, parameters] = certificate.signatureAlgorithm;
  if (SIGNATURES.includes(hex(algorithm))) return undefined;
  if (WEAK_SIGNATURES.includes(hex(algorithm)))
    return { code: OwnFailureCode.WeakSignature, message: 'certificate signed with SHA-1 or MD5' };
  if (hex(algorithm) !== RSA_PSS)
    return invalid(certificate, 'has an unsupported signature algorithm: use SHA-256, SHA-384 or SHA-512');
  // RFC 4055, section 3.1.
  const [hash, mask, saltLength] = children(parameters).flatMap(children);
  const hashId = hex(children(hash)[0]);
  const maskHashId = hex(children(children(mask)[1])[0]);
  if (hashId === maskHashId && integer(saltLength, 0) === HASH_BYTES[hashId]) return undefined;
  return invalid(certificate, 'has unsupported RSA-PSS parameters: use SHA-256 with a salt of 32 bytes');
}

/** @param intermediates the number of certificates between this one and the server's */
export function checkAuthority(
  certificate: Certificate,
  isTrusted: boolean,
  intermediates: number,
): Problem | undefined {
  const constraints = children(extensionOf(certificate, Extension.BasicConstraints));
  // Before version 3, certificates had no extensions.
  if (!isTrue(constraints[0]) && !(isTrusted && certificate.version < 3))
    return invalid(certificate, 'is not a certificate authority: it lacks basicConstraints=CA:TRUE');
  const keyUsage = extensionOf(certificate, Extension.KeyUsage);
  if (keyUsage !== undefined && ((keyUsage.content[1] ?? 0) & KEY_CERT_SIGN) === 0)
    return invalid(certificate, 'may not sign certificates: its key usage lacks keyCertSign');
  const maximum = integer(constraints[1], Infinity);
  return intermediates > maximum
    ? invalid(certificate, `allows at most ${maximum} intermediate authorities (pathlen)`)
    : undefined;
}

/** Only subject alternative names count, and a wildcard must be the whole first label. */
export function checkHost(certificate: Certificate, host: string): Problem | undefined {
  const names = children(extensionOf(certificate, Extension.SubjectAltName));
  if (names.length === 0)
    return { code: OwnFailureCode.OnlyCommonName, message: 'certificate without subject alternative names' };
  const name = host.toLowerCase().replace(/\.$/, '');
  const patterns = [host.toLowerCase(), name, name.replace(/^[^.]+(?=\.)/, '*')];
  const matches = isIpAddress(host)
    ? certificate.x509.checkIP(host.replace(/%.*/, '')) !== undefined
    : names.some(
        ({ tag, content }) => tag === Tag.DnsName && patterns.includes(content.toString('latin1').toLowerCase()),
      );
  if (matches) return undefined;
  return {
    code: 'ERR_TLS_CERT_ALTNAME_INVALID',
    message: `certificate is valid for ${certificate.x509.subjectAltName}, not ${host}`,
  };
}
