import { type Advice } from '../../base/index.ts';
import type { Client } from '../../client/index.ts';
import type { ClusterAccess } from '../../operations/index.ts';
import { clusterAccess } from './cluster-access.ts';
import type { ConfigChanges, Context } from '../program/context.ts';

const MAX_GRPC_MESSAGE_BYTES = 2 ** 31 - 1;

/**
 * Returns the cluster access for a command that copies values. It raises the send limit, because a server may accept
 * larger values than a client sends by default.
 * @param config the settings of the destination, if that is not the configured cluster
 * @param reword see `Context.connect`
 */
export function writingAccess(
  context: Context,
  config: ConfigChanges = {},
  reword?: (text: Advice) => Advice,
): ClusterAccess {
  const { endpoints, maxRequestBytes, maxReceiveBytes } = context.settings.client;
  // The send limit must not exceed the receive limit. So if the user has set only a receive limit, keep the default
  // send limit (0).
  const limit = maxRequestBytes || (maxReceiveBytes > 0 ? 0 : MAX_GRPC_MESSAGE_BYTES);
  const connect: ClusterAccess['connect'] = (changes) =>
    context.connect({ maxRequestBytes: limit, ...config, ...changes }, reword);
  let client: Client | undefined;
  // Only a successful connection is cached, because make-mirror tries again after a failure.
  return {
    ...clusterAccess(context),
    endpoints: config.endpoints ?? endpoints,
    connect,
    client: async () => (client ??= await connect({})),
  };
}
