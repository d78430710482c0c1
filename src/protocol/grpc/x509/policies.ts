import { type Certificate, children, Extension, extensionOf, hex, integer } from './certificate.ts';

const ANY_POLICY = '551d2000';
const REQUIRE_EXPLICIT_POLICY = 0x80;
const INHIBIT_POLICY_MAPPING = 0x81;

/**
 * RFC 5280's three counters. Each is the number of further certificates in the chain before a restriction starts: a
 * policy is required, policy mapping is forbidden, or anyPolicy is ignored.
 */
interface Counters {
  readonly untilRequired: number;
  readonly untilNoMapping: number;
  readonly untilNoAny: number;
}

/** A policy of the issuer, followed by the policy that stands for it in the certificates below. */
type Mapping = readonly string[];

/**
 * A CA can require a policy that is valid along the whole chain (RFC 5280, section 6.1). Go checks this, but OpenSSL by
 * default does not.
 * @param chain from the peer's certificate to the trusted certificate, whose policies are ignored
 */
export function satisfiesPolicies(chain: readonly Certificate[]): boolean {
  let valid = [ANY_POLICY];
  let allHavePolicies = true;
  let counters: Counters = { untilRequired: Infinity, untilNoMapping: Infinity, untilNoAny: Infinity };
  for (const certificate of chain.slice(0, -1).reverse()) {
    const isLeaf = certificate === chain[0];
    const isSelfIssuedCa = !isLeaf && certificate.issuer.equals(certificate.subject);

    const own = policiesOf(certificate);
    if (own.length === 0) allHavePolicies = false;
    const allowsAny = counters.untilNoAny > 0 || isSelfIssuedCa;
    valid = commonPolicies(valid, own, allowsAny);

    const mappings = isLeaf ? [] : mappingsOf(certificate);
    const allowsMapping = counters.untilNoMapping > 0;
    const mapsAnyPolicy = mappings.flat().includes(ANY_POLICY);
    if (allHavePolicies && allowsMapping && mapsAnyPolicy) return false;
    valid = valid.flatMap((policy) => mapPolicy(policy, mappings, allowsMapping));

    // A self-issued certificate, which a CA uses to change its key, does not decrease the counters.
    counters = countersAfter(certificate, counters, isSelfIssuedCa ? 0 : 1);
  }
  return counters.untilRequired > 0 || valid.length > 0;
}

function policiesOf(certificate: Certificate): string[] {
  const policies = children(extensionOf(certificate, Extension.Policies));
  return policies.map((policy) => hex(children(policy)[0]));
}

function mappingsOf(certificate: Certificate): Mapping[] {
  const mappings = children(extensionOf(certificate, Extension.PolicyMappings));
  return mappings.map((mapping) => children(mapping).map(hex));
}

/**
 * Returns the policies that are valid so far, and that a certificate has too.
 * @param allowsAny whether anyPolicy among the certificate's own policies stands for all policies
 */
function commonPolicies(valid: readonly string[], own: readonly string[], allowsAny: boolean): string[] {
  const isValid = (policy: string): boolean => valid.includes(policy) || valid.includes(ANY_POLICY);
  const named = own.filter((policy) => policy !== ANY_POLICY).filter(isValid);
  const inherited = allowsAny && own.includes(ANY_POLICY) ? valid : [];
  return [...new Set([...inherited, ...named])];
}

/** Returns the policies that stand for `policy` in the certificates below. A forbidden mapping ends the policy. */
function mapPolicy(policy: string, mappings: readonly Mapping[], allowsMapping: boolean): string[] {
  const mapped = mappings.filter(([from]) => from === policy).flatMap(([, ...to]) => to);
  if (mapped.length === 0) return [policy];
  return allowsMapping ? mapped : [];
}

/** Decreases the counters by `step`, and further if the certificate has lower limits. */
function countersAfter(certificate: Certificate, counters: Counters, step: number): Counters {
  const constraints = children(extensionOf(certificate, Extension.PolicyConstraints));
  const requireExplicit = constraints.find(({ tag }) => tag === REQUIRE_EXPLICIT_POLICY);
  const inhibitMapping = constraints.find(({ tag }) => tag === INHIBIT_POLICY_MAPPING);
  const inhibitAny = extensionOf(certificate, Extension.InhibitAnyPolicy);
  return {
    untilRequired: Math.min(counters.untilRequired - step, integer(requireExplicit, Infinity)),
    untilNoMapping: Math.min(counters.untilNoMapping - step, integer(inhibitMapping, Infinity)),
    untilNoAny: Math.min(counters.untilNoAny - step, integer(inhibitAny, Infinity)),
  };
}
