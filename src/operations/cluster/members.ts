import { childController, printable, sleep } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { type CallBounds, type Client, ClientError, isListOfProxy } from '../../client/index.ts';
import type { Member } from '../../protocol/wire/index.ts';
import { supports } from '../../protocol/wire/releases.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { connectToAny } from './connections.ts';
import { isTransient, lacksQuorum, requestFailure } from './failures.ts';
import { ELECTION_MS, readLinearizable } from './probe.ts';

/** The members as the cluster knows them. */
export interface MemberDirectory {
  readonly clusterId: bigint;
  readonly members: readonly Member[];
  /** False if no quorum confirmed the list in time. The list is then only one member's view. */
  readonly isConfirmed: boolean;
}

/** The name of a member for messages. A member that was never started has no name, so its ID is used. */
export const memberName = ({ ID, name }: Pick<Member, 'ID' | 'name'>): string => printable(name || formatId(ID));

export const votersOf = ({ members }: Pick<MemberDirectory, 'members'>): Member[] =>
  members.filter(({ isLearner }) => !isLearner);

/** Whether the list comes from `etcd grpc-proxy`. An empty list shows nothing. */
export const isProxy = ({ members }: Pick<MemberDirectory, 'members'>): boolean =>
  members.length > 0 && isListOfProxy(members);

/** The proxy never refuses the member list, so a refusal comes from a member. */
export async function isBehindProxy({ cluster }: Client, bounds: CallBounds): Promise<boolean> {
  const list = await cluster.memberList({}, bounds).catch(requestFailure);
  if (!(list instanceof ClientError)) return isProxy(list);
  if (isTransient(list)) throw list;
  return false;
}

/**
 * Lists the members with a linearizable read. If there is no quorum, returns the list as one member knows it.
 * @throws ClientError if no endpoint answers, or the request is refused
 */
export async function listMembers(
  access: ClusterAccess,
  freshBounds: () => CallBounds = () => access.freshBounds(),
): Promise<MemberDirectory> {
  const client = await connectToAny(access);
  const { cluster, maintenance } = client;
  using done = childController();
  const { signal } = done;
  const ask = async (linearizable: boolean): Promise<MemberDirectory> => {
    const { header, members } = await cluster.memberList({ linearizable }, { ...freshBounds(), signal });
    return { clusterId: header?.cluster_id ?? 0n, members, isConfirmed: linearizable };
  };
  const askQuorum = async (): Promise<MemberDirectory> => {
    const status = maintenance.status({ ...freshBounds(), signal }).catch(() => undefined);
    const directory = await ask(true);
    if (supports((await status)?.version ?? '', 'linearizableMemberList')) return directory;
    await readLinearizable(client, { ...freshBounds(), signal });
    return ask(true);
  };
  const confirmed = askQuorum().catch((error: unknown) => {
    const failure = requestFailure(error);
    // If no endpoint could be reached, a second request would only double the timeout.
    if (!lacksQuorum(failure) || failure.obstacle !== undefined) throw error;
    // If the second request fails too, report the first error, which has better explanations.
    return ask(false).catch(() => Promise.reject(error));
  });
  /** Does not wait for the deadline if the member says that there is no leader. */
  const withoutLeader = async (): Promise<MemberDirectory> => {
    await sleep(ELECTION_MS, signal);
    signal.throwIfAborted();
    const { leader } = await maintenance.status({ ...freshBounds(), signal });
    return leader === 0n ? ask(false) : confirmed;
  };
  return await Promise.race([confirmed, withoutLeader().catch(() => confirmed)]);
}
