/** The names in a certificate, and how Go's crypto/x509 parses and compares them. */
import type { DerElement } from '../../../base/der.ts';
import { attempt, utf8DecodeStrict } from '../../../base/index.ts';
import { isIpAddress } from '../address.ts';
import { type Certificate, children, Extension, extensionOf, hex, sequenceIn, Tag } from './certificate.ts';

const COMMON_NAME = '550403';

export const alternativeNames = (certificate: Certificate): DerElement[] =>
  children(extensionOf(certificate, Extension.SubjectAltName));

export const textOf = ({ content }: DerElement): string => content.toString('latin1');

export const dnsNamesOf = (certificate: Certificate): string[] =>
  alternativeNames(certificate)
    .filter(({ tag }) => tag === Tag.DnsName)
    .map(textOf);

/** The attributes of a subject or issuer. The text is undefined if it is invalid for its string type. */
export const attributesOf = (name: Buffer): { id: string; text: string | undefined }[] =>
  sequenceIn(name)
    .flatMap(children)
    .map(children)
    .map(([id, value]) => ({ id: hex(id), text: value && decodeString(value) }));

/** Returns the last common name, or an empty string if there is none. */
export const commonNameOf = ({ subject }: Certificate): string =>
  attributesOf(subject).findLast(({ id }) => id === COMMON_NAME)?.text ?? '';

function decodeString(element: DerElement): string | undefined {
  const matching = (pattern: RegExp): string | undefined => pattern.exec(textOf(element))?.[0];
  const { tag, content } = element;
  switch (tag) {
    case Tag.Utf8String:
      return utf8DecodeStrict(content);
    case Tag.NumericString:
      return matching(/^[\d ]*$/);
    case Tag.PrintableString:
      return matching(/^[A-Za-z\d '()+,./:=?*&-]*$/);
    case Tag.T61String:
      return textOf(element);
    case Tag.Ia5String:
      return matching(/^\p{ASCII}*$/u);
    case Tag.BmpString: {
      if (content.length % 2 !== 0) return undefined;
      const text = Buffer.from(content).swap16().toString('utf16le');
      return /[\ud800-\udfff\ufdd0-\ufdef\ufffe\uffff]/.test(text) ? undefined : text.replace(/\0$/, '');
    }
    default:
      return undefined;
  }
}

/** A domain consists of non-empty labels of printable ASCII, so a final dot is invalid. The empty name is valid. */
export const isDomain = (name: string): boolean =>
  name === '' || name.split('.').every((label) => /^[!-~]+$/.test(label));

const QUOTED_LOCAL_PART = /^"((?:[^"\\\0\t\n\r]|\\[^\0\n\r])*)"@(.*)$/s;
const LOCAL_PART = /^((?:[\w!#$%&'*+/=?^`{|}~.-]|\\.)+)@(.*)$/s;

/** Parses an email address as in RFC 2821. The domain is returned in lower case. */
export function parseMailbox(text: string): { local: string; domain: string } | undefined {
  const isQuoted = text.startsWith('"');
  const [, escaped, domain = ''] = (isQuoted ? QUOTED_LOCAL_PART : LOCAL_PART).exec(text) ?? [];
  const local = escaped?.replaceAll(/\\(.)/gs, '$1');
  if (local === undefined || !isDomain(domain) || (!isQuoted && local.split('.').includes(''))) return undefined;
  return { local, domain: domain.toLowerCase() };
}

const HOST_NAME = /^\w[\w-]*(?:\.\w[\w-]*)*$/;

/** Only subject alternative names are matched, and a wildcard must be the whole first label. */
export function isValidFor(certificate: Certificate, host: string): boolean {
  if (isIpAddress(host)) return hasAddress(certificate, host.replaceAll(/^\[|\]$|%.*/g, ''));
  const written = host.toLowerCase();
  const name = written.replace(/\.$/, '');
  const wildcard = name.includes('.') ? [name.replace(/^[^.]+/, '*')] : [];
  // A name that is not a valid host name matches only itself.
  const patterns = HOST_NAME.test(name) ? [written, name, ...wildcard] : name === '' ? [] : [written];
  return dnsNamesOf(certificate).some((pattern) => patterns.includes(pattern.toLowerCase()));
}

/** An IPv4 address also matches its IPv4-mapped IPv6 form. */
function hasAddress({ x509 }: Certificate, address: string): boolean {
  const plain = address.replace(/^::ffff:(?=\d+\.)/i, '');
  const forms = plain.includes(':') ? [plain] : [plain, `::ffff:${plain}`];
  // `checkIP` throws for a text that is not an IP address.
  return attempt(() => forms.some((form) => x509.checkIP(form) !== undefined)) ?? false;
}

/** Formats an IP address of 4 or 16 bytes. */
export const formatIp = (bytes: Buffer): string =>
  bytes.length === 4
    ? bytes.join('.')
    : new URL(`http://[${bytes.toString('hex').replaceAll(/.{4}(?!$)/g, '$&:')}]`).hostname.slice(1, -1);
