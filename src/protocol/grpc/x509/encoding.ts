/** Detects malformed certificates that OpenSSL accepts but Go's x509.ParseCertificate rejects. */
import { parseGoUrl } from '../../../base/go/url.ts';
import type { DerElement } from '../../../base/der.ts';
import { attempt } from '../../../base/index.ts';
import {
  type Certificate,
  children,
  EC_KEY,
  Extension,
  extensionOf,
  hex,
  invalid,
  type Problem,
  Tag,
} from './certificate.ts';
import { hasValidConstraints, NAME_KINDS } from './name-constraints.ts';
import { alternativeNames, attributesOf, isDomain, textOf } from './names.ts';

/** P-224, P-256, P-384 and P-521. */
const CURVES = ['2b81040021', '2a8648ce3d030107', '2b81040022', '2b81040023'];
const SUBJECT_KEY_ID = '551d0e';
const AUTHORITY_KEY_ID = '551d23';
const AUTHORITY_INFO_ACCESS = '2b06010505070101';
const NEVER_CRITICAL = [SUBJECT_KEY_ID, AUTHORITY_KEY_ID, AUTHORITY_INFO_ACCESS];
const FULL_NAME = 0xa0;

type Check = (value: DerElement, certificate: Certificate) => boolean;

const hasTag =
  (wanted: number) =>
  (value: DerElement | undefined): boolean =>
    value?.tag === wanted;
const isSequence = hasTag(Tag.Sequence);
const isOid = hasTag(Tag.Oid);
const listOf =
  (isItem: (item: DerElement) => boolean) =>
  (value: DerElement): boolean =>
    isSequence(value) && children(value).every(isItem);
const startsWithOid = (item: DerElement): boolean => isSequence(item) && isOid(children(item)[0]);

/** The extensions that Go parses, each with its name and the check of its value. */
const EXTENSIONS: Readonly<Record<string, readonly [name: string, Check]>> = {
  [Extension.KeyUsage]: ['key usage', hasTag(Tag.BitString)],
  [Extension.BasicConstraints]: ['basicConstraints', listOf(isBasicConstraint)],
  [Extension.SubjectAltName]: ['subject alternative name', listOf(isValidName)],
  [Extension.NameConstraints]: [
    'name constraint',
    (value, certificate) => isSequence(value) && hasValidConstraints(certificate),
  ],
  [Extension.CrlDistributionPoints]: ['CRL distribution point', listOf(isDistributionPoint)],
  [Extension.Policies]: ['certificate policy', (value) => listOf(startsWithOid)(value) && arePoliciesDistinct(value)],
  [Extension.PolicyMappings]: ['policy mapping', listOf((item) => startsWithOid(item) && isOid(children(item)[1]))],
  [Extension.PolicyConstraints]: ['policy constraint', isSequence],
  [Extension.ExtendedKeyUsage]: ['extended key usage', listOf(isOid)],
  [Extension.InhibitAnyPolicy]: ['inhibitAnyPolicy', hasTag(Tag.Integer)],
  [SUBJECT_KEY_ID]: ['subject key identifier', hasTag(Tag.OctetString)],
  [AUTHORITY_KEY_ID]: ['authority key identifier', isSequence],
  [AUTHORITY_INFO_ACCESS]: ['authority information access', listOf(startsWithOid)],
};

/**
 * Returns the problem that would make Go refuse to parse a certificate, if any. Every certificate that a peer sends or
 * a CA file contains must pass this check, even if the chain does not need it.
 */
export function checkEncoding(certificate: Certificate): Problem | undefined {
  const { serial, extensions, keyAlgorithm, subject, issuer } = certificate;
  if (serial.readInt8(0) < 0) return invalid(certificate, 'has a negative serial number');
  if (new Set(extensions.map(({ id }) => id)).size < extensions.length)
    return invalid(certificate, 'has a duplicate extension');
  if (hex(keyAlgorithm[0]) === EC_KEY && !CURVES.includes(hex(keyAlgorithm[1])))
    return invalid(certificate, 'has a key on an unsupported curve: use the named curve P-256, P-384 or P-521');
  if ([subject, issuer].flatMap(attributesOf).some(({ text }) => text === undefined))
    return invalid(certificate, 'has a subject or issuer that is invalid for its string type: use UTF8String');
  for (const { id, isCritical } of extensions) {
    const [name, isValid] = EXTENSIONS[id] ?? [];
    const value = isValid && extensionOf(certificate, id);
    if (value && !isValid(value, certificate)) return invalid(certificate, `has a malformed ${name}`);
    if (isCritical && NEVER_CRITICAL.includes(id)) return invalid(certificate, `has a critical ${name}`);
  }
  return undefined;
}

export const hasKnownNames = (certificate: Certificate): boolean =>
  alternativeNames(certificate).some(({ tag }) => NAME_KINDS.has(tag));

function isValidName(name: DerElement): boolean {
  const { tag, content } = name;
  if (tag === Tag.IpAddress) return content.length === 4 || content.length === 16;
  if (!NAME_KINDS.has(tag)) return true;
  if (content.some((byte) => byte > 0x7f)) return false;
  return attempt(() => tag !== Tag.Uri || isDomain(parseGoUrl(textOf(name)).host)) ?? false;
}

/** DER allows only one encoding of true, and a path length must not be negative. */
function isBasicConstraint({ tag, content }: DerElement): boolean {
  if (tag === Tag.Boolean) return ['00', 'ff'].includes(content.toString('hex'));
  return tag !== Tag.Integer || content.readInt8(0) >= 0;
}

/** Go does not support a distribution point name that is relative to the CRL issuer. */
function isDistributionPoint(point: DerElement): boolean {
  const [name] = children(point);
  return isSequence(point) && (name?.tag !== FULL_NAME || children(name)[0]?.tag === FULL_NAME);
}

function arePoliciesDistinct(value: DerElement): boolean {
  const ids = children(value).map((policy) => hex(children(policy)[0]));
  return new Set(ids).size === ids.length;
}
