import type { X509Certificate } from 'node:crypto';
import { type DerElement, parseDer } from '../../../base/der.ts';
import { builtins } from '../../../base/index.ts';
import { OwnFailureCode } from '../errors.ts';

/**
 * The certificate extensions that may be marked critical. Each value is the object identifier's DER content in
 * hexadecimal.
 */
export const Extension = {
  KeyUsage: '551d0f',
  SubjectAltName: '551d11',
  BasicConstraints: '551d13',
  NameConstraints: '551d1e',
  CrlDistributionPoints: '551d1f',
  Policies: '551d20',
  PolicyMappings: '551d21',
  PolicyConstraints: '551d24',
  ExtendedKeyUsage: '551d25',
  InhibitAnyPolicy: '551d36',
} as const;

export const Tag = {
  Boolean: 0x01,
  Integer: 0x02,
  BitString: 0x03,
  OctetString: 0x04,
  Oid: 0x06,
  Utf8String: 0x0c,
  NumericString: 0x12,
  PrintableString: 0x13,
  T61String: 0x14,
  Ia5String: 0x16,
  BmpString: 0x1e,
  Sequence: 0x30,
  Version: 0xa0,
  Extensions: 0xa3,
  Email: 0x81,
  DnsName: 0x82,
  Uri: 0x86,
  IpAddress: 0x87,
} as const;

export const EC_KEY = '2a8648ce3d0201';

const MALFORMED = 'malformed certificate';

/** A certificate with the fields that Node's X509Certificate does not expose. */
export interface Certificate {
  readonly x509: X509Certificate;
  readonly der: Buffer;
  readonly version: number;
  readonly serial: Buffer;
  readonly issuer: Buffer;
  readonly subject: Buffer;
  /** The subjectPublicKeyInfo. */
  readonly key: Buffer;
  /** `signatureAlgorithm` and `keyAlgorithm` each hold an object identifier, followed by the algorithm's parameters. */
  readonly signatureAlgorithm: readonly DerElement[];
  readonly keyAlgorithm: readonly DerElement[];
  readonly extensions: readonly { readonly id: string; readonly isCritical: boolean; readonly value: DerElement }[];
}

export const sequenceIn = (bytes: Buffer): DerElement[] => parseDer(bytes, MALFORMED);

export const children = (element: DerElement | undefined): DerElement[] =>
  element === undefined ? [] : sequenceIn(element.content);

export const hex = (element: DerElement | undefined): string => element?.content.toString('hex') ?? '';

/** Reads a small integer. Returns `absent` if the element is missing. */
export const integer = (element: DerElement | undefined, absent: number): number =>
  element?.content.readIntBE(0, element.content.length) ?? absent;

export const isTrue = (element: DerElement | undefined): boolean =>
  element?.tag === Tag.Boolean && element.content[0] !== 0;

/** Returns the value of an extension, if the certificate has it. */
export const extensionOf = ({ extensions }: Certificate, id: string): DerElement | undefined => {
  const extension = extensions.find((candidate) => candidate.id === id);
  return extension && required(children(extension.value)[0]);
};

/** Caches parsed certificates, because a server checks every client against the same CAs. */
const parsed = new WeakMap<Buffer, Certificate>();

/** @throws Error if it is not a certificate as in RFC 5280, section 4.1 */
export function parseCertificate(der: Buffer): Certificate {
  return parsed.getOrInsertComputed(der, parse);
}

function parse(der: Buffer): Certificate {
  const x509 = new builtins.crypto.X509Certificate(der);
  // X509Certificate would also accept a PEM certificate embedded in the bytes. Make sure that it has read the same
  // certificate as our own parser.
  if (!x509.raw.equals(der)) throw new Error(MALFORMED);
  const [body, outerSignature] = children(sequenceIn(der)[0]);
  const fields = children(body);
  const version = fields[0]?.tag === Tag.Version ? integer(children(fields.shift())[0], 0) + 1 : 1;
  const [serial, signature, issuer, , subject, key, ...optional] = fields;
  if (version < 1 || version > 3 || hex(signature) !== hex(outerSignature)) throw new Error(MALFORMED);
  const [extensions] = version === 3 ? children(optional.find(({ tag }) => tag === Tag.Extensions)) : [];
  return {
    x509,
    der,
    version,
    serial: required(serial).content,
    issuer: required(issuer).content,
    subject: required(subject).content,
    key: required(key).content,
    signatureAlgorithm: children(signature),
    keyAlgorithm: children(children(key)[0]),
    extensions: children(extensions)
      .map(children)
      .map((parts) => ({ id: hex(parts[0]), isCritical: isTrue(parts[1]), value: required(parts.at(-1)) })),
  };
}

function required(element: DerElement | undefined): DerElement {
  if (element === undefined) throw new Error(MALFORMED);
  return element;
}

/** Reads a time such as `Jan  1 00:00:00 40 GMT`. `Date` alone would take that year for 2040. */
export function certificateDate(text: string): Date {
  const [, time, year] = /^(.*) (\d+) GMT$/.exec(text) ?? [];
  return new Date(new Date(`${time} 2000 GMT`).setUTCFullYear(Number(year)));
}

/** Why a certificate is refused. `code` is OpenSSL's code for the same problem, or an `OwnFailureCode`. */
export interface Problem {
  readonly code: string;
  readonly message: string;
}

export function invalid({ x509 }: Certificate, reason: string): Problem {
  const subject = JSON.stringify((x509.subject ?? '').replaceAll('\n', ', '));
  return { code: OwnFailureCode.InvalidCertificate, message: `the certificate ${subject} ${reason}` };
}
