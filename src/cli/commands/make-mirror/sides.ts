import { ClientError } from '../../../client/index.ts';
import type { SideError } from '../../../operations/mirror/index.ts';

/** Adds to a client error which of the two clusters it concerns. */
export function explainSide({ side, cause: error }: SideError): ClientError {
  const reword = side === 'destination' ? inDestinationFlags : (text: string): string => text;
  const explanations = error.explanations.map(({ endpoint, cause, hint }) => ({
    ...(endpoint !== undefined && { endpoint }),
    cause: reword(cause),
    ...(hint !== undefined && { hint: reword(hint) }),
  }));
  return new ClientError(error.kind, error.message, {
    ...(error.code !== undefined && { code: error.code }),
    explanations: [{ cause: `this is about the ${side}` }, ...explanations],
    cause: error,
  });
}

const renamedFlags = /--(cert|key|cacert|user|password|insecure-transport)\b(?: \(ETCDCTL_[A-Z_]+\))?/g;
const endpointsFlag = /--endpoints(?: \(ETCDCTL_ENDPOINTS\))?/g;

/** Replaces flag names in the client's messages with the names of the destination's flags. */
export const inDestinationFlags = (text: string): string =>
  text.replaceAll(renamedFlags, '--dest-$1').replaceAll(endpointsFlag, 'the destination argument');
