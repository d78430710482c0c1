/** Name constraints as in Go's crypto/x509: they apply to subject alternative names, and never to the subject. */
import { parseGoUrl } from '../../../base/go/url.ts';
import type { DerElement } from '../../../base/der.ts';
import { isIpAddress } from '../address.ts';
import { type Certificate, children, Extension, extensionOf, Tag } from './certificate.ts';
import { alternativeNames, formatIp, isDomain, parseMailbox, textOf } from './names.ts';

const PERMITTED = 0xa0;
const EXCLUDED = 0xa1;
const IPV4_IN_IPV6 = Buffer.from('00000000000000000000ffff', 'hex');
/** Limits the CPU time that checking a malicious chain can take. */
const MAX_COMPARISONS = 250_000;

/** The kinds of names that constraints can apply to. */
export const NAME_KINDS: ReadonlyMap<number, string> = new Map([
  [Tag.DnsName, 'DNS name'],
  [Tag.IpAddress, 'IP address'],
  [Tag.Email, 'email address'],
  [Tag.Uri, 'URI'],
]);

/** @param kind selects the permitted or the excluded names. By default, both are returned. */
export const constraintsOf = (certificate: Certificate, kind?: number): DerElement[] =>
  children(extensionOf(certificate, Extension.NameConstraints))
    .filter(({ tag }) => kind === undefined || tag === kind)
    .flatMap(children)
    .flatMap((subtree) => children(subtree).slice(0, 1));

/** Whether the certificate's name constraints extension is well-formed. The certificate must have that extension. */
export function hasValidConstraints(certificate: Certificate): boolean {
  const parts = children(extensionOf(certificate, Extension.NameConstraints));
  const constraints = constraintsOf(certificate);
  return (
    /^(?:a0|a1|a0,a1)$/.test(parts.map(({ tag }) => tag.toString(16)).join()) &&
    parts.flatMap(children).every((subtree) => subtree.tag === Tag.Sequence && subtree.content.length > 0) &&
    constraints.length > 0 &&
    constraints.every(isValidConstraint)
  );
}

function isValidConstraint(constraint: DerElement): boolean {
  const { tag, content } = constraint;
  if (tag === Tag.IpAddress) {
    const bits = Array.from(content.subarray(content.length / 2), (byte) => byte.toString(2).padStart(8, '0'));
    return (content.length === 8 || content.length === 32) && /^1*0*$/.test(bits.join(''));
  }
  if (!NAME_KINDS.has(tag)) return true;
  const text = textOf(constraint);
  if (content.some((byte) => byte > 0x7f) || (tag === Tag.Uri && isIpAddress(text))) return false;
  if (tag === Tag.Email && text.includes('@')) return parseMailbox(text) !== undefined;
  return text !== '.' && isDomain(text.replace(/^\./, ''));
}

/**
 * Checks the names in a chain against a CA's name constraints. Returns a description of the violation, or undefined.
 * @param below the certificates below the CA in the chain
 */
export function violationOf(authority: Certificate, below: readonly Certificate[]): string | undefined {
  if (extensionOf(authority, Extension.NameConstraints) === undefined) return undefined;
  const names = below.flatMap(alternativeNames).filter(({ tag }) => NAME_KINDS.has(tag));
  const [permitted, excluded] = [constraintsOf(authority, PERMITTED), constraintsOf(authority, EXCLUDED)];
  if (names.length * (permitted.length + excluded.length) > MAX_COMPARISONS) return 'there are too many names to check';
  for (const name of names) {
    const label = `${NAME_KINDS.get(name.tag)} ${JSON.stringify(name.tag === Tag.IpAddress ? formatIp(name.content) : textOf(name))}`;
    const matches = matcherOf(name);
    if (matches === undefined) return `${label} cannot be matched against constraints`;
    const ofKind = ({ tag }: DerElement): boolean => tag === name.tag;
    const allowed = permitted.filter(ofKind);
    if (allowed.length > 0 && !allowed.some((constraint) => matches(constraint, false)))
      return `${label} is not permitted`;
    if (excluded.filter(ofKind).some((constraint) => matches(constraint, true))) return `${label} is excluded`;
  }
  return undefined;
}

type Matcher = (constraint: DerElement, isExclusion: boolean) => boolean;

/**
 * Returns a function that tests a certificate's name against a constraint, or undefined if the name is malformed. A
 * malformed name counts as a violation, even if the CA has no constraint for that kind of name.
 */
function matcherOf(name: DerElement): Matcher | undefined {
  if (name.tag === Tag.IpAddress) return ({ content }) => isInNetwork(name.content, content);
  const text = textOf(name);
  if (name.tag === Tag.DnsName) return domainMatcher(text);
  if (name.tag === Tag.Uri) {
    const host = parseGoUrl(text).host.replace(/:\d*$/, '');
    return host === '' || isIpAddress(host) ? undefined : domainMatcher(host);
  }
  const mailbox = parseMailbox(text);
  const inDomain = mailbox && domainMatcher(mailbox.domain);
  if (mailbox === undefined || inDomain === undefined) return undefined;
  return (constraint, isExclusion) => {
    const exact = parseMailbox(textOf(constraint));
    if (exact === undefined) return inDomain(constraint, isExclusion);
    return exact.local === mailbox.local && exact.domain === mailbox.domain;
  };
}

function domainMatcher(written: string): Matcher | undefined {
  if (!isDomain(written)) return undefined;
  const name = written.toLowerCase();
  return (constraint, isExclusion) => {
    const domain = textOf(constraint).toLowerCase();
    if (domain === '' || domain === name || name.endsWith(domain.startsWith('.') ? domain : `.${domain}`)) return true;
    // A wildcard name is excluded if any name that it matches is excluded.
    return isExclusion && name.startsWith('*') && name.includes('.') && parentOf(name) === parentOf(domain);
  };
}

const parentOf = (name: string): string => name.replace(/^[^.]*/, '');

const isIpv4InIpv6 = (bytes: Buffer): boolean => bytes.subarray(0, IPV4_IN_IPV6.length).equals(IPV4_IN_IPV6);

/** @param network an address followed by its mask */
function isInNetwork(address: Buffer, network: Buffer): boolean {
  if (network.length !== 2 * address.length || isIpv4InIpv6(address) !== isIpv4InIpv6(network)) return false;
  return address.every((byte, at) => ((byte ^ network.readUInt8(at)) & network.readUInt8(address.length + at)) === 0);
}
