import { redirectCommands } from '../../../base/index.ts';
import { ClientError } from '../../../client/index.ts';
import type { SideError } from '../../../operations/mirror/index.ts';
import type { ConfigChanges } from '../../program/context.ts';

/** Adds to a client error which of the two clusters it concerns. */
export function explainSide({ side, cause: error }: SideError, forDestination: (text: string) => string): ClientError {
  const reword = side === 'destination' ? forDestination : (text: string): string => text;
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
const inDestinationFlags = (text: string): string =>
  text.replaceAll(renamedFlags, '--dest-$1').replaceAll(endpointsFlag, 'the destination argument');

/** Returns what rewrites a message of the destination's client, so that its commands do not go to the source. */
export function destinationWording({ endpoints = [], tls, user }: ConfigChanges): (text: string) => string {
  const connection = {
    endpoints: endpoints.join(','),
    cacert: tls?.caFile || undefined,
    cert: tls?.certFile || undefined,
    key: tls?.keyFile || undefined,
    insecureTransport: tls && !tls.caFile && !tls.certFile ? 'false' : undefined,
    user: user?.name,
  };
  return (text) => redirectCommands(text, connection, inDestinationFlags);
}
