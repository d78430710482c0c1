/** `endpoint status -w table` for a person at a shell, which has the members' names and quotas too. */
import { Deadline, type Detail } from '../../../base/index.ts';
import { withoutScheme } from '../../../base/etcd/member-urls.ts';
import { type Client, ClientError, hasReason } from '../../../client/index.ts';
import { requestFailure } from '../../../operations/cluster/index.ts';
import type { Member, StatusResponse } from '../../../protocol/wire/index.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { type Asked, askEach, findTargets } from '../../command-parts/endpoint-targets.ts';
import type { EndpointStatus } from '../../printers/index.ts';
import type { Context } from '../../program/context.ts';
import { completeStatus } from './complete-status.ts';

/** The table does without a name or a size that takes longer. */
const EXTRAS_MS = 700;

/** Prints the table, and the errors below it. */
export async function showStatusScreen(context: Context, wholeCluster: boolean): Promise<readonly EndpointStatus[]> {
  // A person wants to see the present state, and does not wait for a member to start.
  const targets = await findTargets(context, wholeCluster, clusterAccess(context, { givesUpIfRefused: true }));
  const members: Member[] = [...(targets.directory?.members ?? [])];
  const addMembers = async ({ cluster }: Client): Promise<void> => {
    // A serializable request needs no quorum.
    const list = await cluster.memberList({}, { deadline: Deadline.after(EXTRAS_MS) }).catch(requestFailure);
    if (!(list instanceof ClientError)) members.push(...list.members);
  };
  const ask = async (client: Client, endpoint: string) => {
    const response = await client.maintenance.status(context.freshBounds());
    const [status] = await Promise.all([
      completeStatus(context, { client, endpoint, response }, ['in-use', 'quota', 'errors'], EXTRAS_MS),
      targets.directory ?? addMembers(client),
    ]);
    return status;
  };
  const errors: Detail[] = [];
  const answers = await askEach(context, targets, 'status', ask, (error) => errors.push(error));
  const list = answers.map((asked) => statusEntry(asked, members));
  context.print.shortStatus(list);
  for (const error of errors) context.report(error);
  return list;
}

export function statusEntry({ endpoint, answer }: Asked<StatusResponse>, members: readonly Member[]): EndpointStatus {
  if (!(answer instanceof ClientError))
    return { endpoint, name: members.find(({ ID }) => ID === answer.header?.member_id)?.name, status: answer };
  const owners = members.filter(({ clientURLs }) => clientURLs.map(withoutScheme).includes(withoutScheme(endpoint)));
  const name = owners.every(({ ID }) => ID === owners[0]?.ID) ? owners[0]?.name : undefined;
  const isDown = answer.obstacle ? answer.obstacle === 'connection' : hasReason(answer.message, 'deadline-exceeded');
  return { endpoint, name, failure: answer.summary(), isDown };
}
