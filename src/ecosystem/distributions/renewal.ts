/** Finds the distribution that issued a certificate, and so knows how to replace it. */
import { advice, type Advice, joinAdvice } from '../../base/index.ts';
import { type Distribution, distributionsByPrecedence, recordOf } from './catalogue.ts';
import type { RenewalInput } from './record.ts';

const BY_HAND = 'issue a new certificate for the same names';

export interface RenewalRequest extends Omit<RenewalInput, 'dataDir'> {
  /** This node's member, if it is known. It only tells apart distributions whose certificates look the same. */
  readonly local?: { readonly distribution: Distribution; readonly dataDir: string | undefined } | undefined;
  /** Whether other certificates need new dates too. */
  readonly isOneOfSeveral?: boolean;
}

/** Whether the certificate's issuer is known not to renew it while the member keeps running. */
export const isRenewedOnlyAtRestart = (certificate: RenewalInput['certificate']): boolean =>
  distributionsByPrecedence.some((name) => {
    const renewal = recordOf(name).certificates?.renewal;
    const input = { certificate, memberPart: undefined, mayBeOldKubeadm: false, dataDir: undefined };
    return renewal?.isOnlyAtRestart && renewal.isIssuer(input);
  });

/**
 * Returns the advice on how to replace a certificate.
 * @param change what the new certificate needs, such as `with this name as subjectAltName`. Undefined if it needs only
 * new dates, a new key and the signature of the node's authority.
 */
export function renewalAdvice(request: RenewalRequest, change?: string): Advice {
  const ways = issuersOf(request).flatMap(({ title, renewal, input }) => {
    const renew = (request.isOneOfSeveral && renewal.renewAll) || renewal.renew;
    const steps = change === undefined ? renew(input) : renewal.reissue?.(input);
    return steps === undefined ? [] : { title, steps };
  });
  const choices = ways.map(({ title, steps }) => advice`with ${title}, ${steps}`);
  const way = ways.length > 1 ? joinAdvice(choices, '; ') : ways[0]?.steps;
  if (change === undefined) return way ?? BY_HAND;
  return way === undefined ? `issue it ${change}` : advice`issue it ${change}: ${way}`;
}

/** Returns the distributions that may have issued a certificate. If the node's own is among them, it is the only issuer. */
function issuersOf({ local, ...request }: RenewalRequest) {
  const issuers = distributionsByPrecedence.flatMap((name) => {
    const { title, certificates } = recordOf(name);
    const input = { ...request, dataDir: name === local?.distribution ? local.dataDir : undefined };
    const renewal = certificates?.renewal;
    return renewal?.isIssuer(input) ? { name, title, renewal, input } : [];
  });
  const own = issuers.filter(({ name }) => name === local?.distribution);
  return own.length > 0 ? own : issuers;
}
