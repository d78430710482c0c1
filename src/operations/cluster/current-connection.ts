/**
 * Checks whether the member behind one connection is current, which means that it has applied all committed writes. A
 * proxy may send each request on that connection to a different member.
 */
import { type CallBounds, type Client, ClientError } from '../../client/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import type { SourceMember } from './current-member.ts';
import { ignoreDenial, requestFailure } from './failures.ts';
import { isProxy } from './members.ts';
import { readLinearizable } from './probe.ts';
import { withResends } from './resend.ts';

const ROUTE_SAMPLES = 8;

/** Makes a linearizable read, within the timeout of one request. @throws ClientError without a quorum */
export async function proveCurrent(
  client: Client,
  { access, signal }: { readonly access: ClusterAccess; readonly signal?: AbortSignal | undefined },
  key: Uint8Array,
): Promise<SourceMember> {
  const bounds = { ...access.freshBounds(), ...(signal && { signal }) };
  return {
    endpoint: client.endpoints.join(),
    client,
    header: await withResends(bounds, (each) => readLinearizable(client, each, key)),
    status: undefined,
    isCurrent: true,
    isAlone: false,
    hasRejectedOthers: false,
    warnings: [],
  };
}

/** Whether a client is connected to etcd's gRPC proxy. @throws ClientError without an answer */
export async function reachesGrpcProxy({ cluster }: Client, bounds: CallBounds): Promise<boolean> {
  const asking = withResends(bounds, (each) => cluster.memberList({ linearizable: false }, each));
  // A refusal comes from a member, because the proxy answers this request itself, for any user.
  const list = await asking.catch(ignoreDenial);
  return list !== undefined && isProxy(list);
}

/**
 * Whether a connection sends its requests to more than one member, or leaves some requests unanswered. If so, one
 * answer from an up-to-date member says nothing about the next answer.
 */
export async function reachesSeveralMembers(
  { client, isCurrent: isProved, header, status }: SourceMember,
  bounds: CallBounds,
): Promise<boolean> {
  if (!isProved || status === undefined) return false;
  const ask = () => client.maintenance.status(bounds).catch(requestFailure);
  const answers = [status, ...(await Promise.all(Array.from({ length: ROUTE_SAMPLES }, ask)))];
  return answers.some((answer) => answer instanceof ClientError || answer.header?.member_id !== header?.member_id);
}
