import type { Client } from '../../client/index.ts';
import type { ClusterAccess } from '../../operations/index.ts';
import type { ConfigChanges, Context } from '../program/context.ts';

/**
 * Wraps a command's connection in the interface that the functions in src/operations take.
 * @param other the settings of another cluster than the configured cluster
 */
export function clusterAccess(context: Context, other?: ConfigChanges): ClusterAccess {
  let client: Promise<Client> | undefined;
  return {
    endpoints: other?.endpoints ?? context.settings.client.endpoints,
    preferredEndpoint: context.settings.client.preferredEndpoint,
    requestTimeoutMs: context.settings.commandTimeoutMs,
    client: () => (other === undefined ? context.client() : (client ??= context.connect(other))),
    connect: (changes) => context.connect({ ...other, ...changes }),
    freshBounds: () => context.freshBounds(),
  };
}
