import { formatId } from '../../base/member-ids.ts';
import { type CallBounds, type Client, ClientError } from '../../client/index.ts';
import type { Member, StatusResponse } from '../../wire/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { connectTo } from './connections.ts';
import { isDenied, requestFailure } from './failures.ts';
import { listMembers, type MemberDirectory, memberName } from './members.ts';

/** A member that answered with its own member ID and the ID of the cluster. */
export interface AnsweringMember {
  readonly member: Member;
  readonly endpoint: string;
  /** Connected to `endpoint` only. */
  readonly client: Client;
  /** Has the member's leader, term and revision. */
  readonly status: StatusResponse;
  readonly problem?: undefined;
  readonly error?: undefined;
}

/** A member that could not be asked. With `denied` and `other-member`, it may be healthy. */
export interface UnaskedMember {
  readonly member: Member;
  /** Undefined for a member that never started: it has announced no client URL. */
  readonly endpoint: string | undefined;
  readonly status?: undefined;
  readonly problem: 'not-started' | 'unreachable' | 'denied' | 'other-member' | 'other-cluster';
  readonly error: ClientError;
}

export type MemberState = AnsweringMember | UnaskedMember;

export interface ClusterView extends MemberDirectory {
  /** In the order of `members`, learners included. */
  readonly states: readonly MemberState[];
}

export const isAnswering = (state: MemberState): state is AnsweringMember => state.error === undefined;

/** Lists the members and asks each for its status. @throws ClientError if no endpoint returns the list */
export async function viewCluster(access: ClusterAccess): Promise<ClusterView> {
  const directory = await listMembers(access);
  return { ...directory, states: await surveyMembers(access, directory) };
}

/** Asks members for their status at the same time. The order is that of `members`. */
export const surveyMembers = (
  access: ClusterAccess,
  directory: MemberDirectory,
  members: readonly Member[] = directory.members,
  bounds?: CallBounds,
): Promise<MemberState[]> => Promise.all(members.map((member) => askMember(access, directory, member, bounds)));

/** Asks one member for its status, through all its client URLs at the same time. */
export async function askMember(
  access: ClusterAccess,
  directory: MemberDirectory,
  member: Member,
  bounds?: CallBounds,
): Promise<MemberState> {
  const ask = async (endpoint: string): Promise<MemberState> => {
    try {
      const client = await connectTo(access, endpoint);
      const status = await client.maintenance.status({ ...access.freshBounds(), ...bounds });
      return identify({ member, endpoint, client, status }, directory);
    } catch (failure) {
      const error = requestFailure(failure);
      return { member, endpoint, problem: isDenied(error) ? 'denied' : 'unreachable', error };
    }
  };
  const advertised = member.clientURLs.map(ask);
  const [first] = advertised;
  if (first === undefined) {
    const error = new ClientError('rpc', 'the member has not been started');
    return { member, endpoint: undefined, problem: 'not-started', error };
  }
  return (await firstAnswer(advertised)) ?? first;
}

const firstAnswer = (attempts: readonly Promise<MemberState>[]): Promise<AnsweringMember | undefined> =>
  Promise.any(
    attempts.map(async (attempt) => {
      const state = await attempt;
      if (isAnswering(state)) return state;
      throw state.error;
    }),
  ).catch(() => undefined);

/** A URL does not identify a member: several may advertise localhost, or the address of one load balancer. */
function identify(answer: AnsweringMember, { clusterId, members }: MemberDirectory): MemberState {
  const { member, endpoint, status } = answer;
  const { cluster_id = 0n, member_id = 0n } = status.header ?? {};
  if (cluster_id !== clusterId) {
    const error = new ClientError('rpc', `a member of another cluster (${formatId(cluster_id)}) answers there`);
    return { member, endpoint, problem: 'other-cluster', error };
  }
  if (member_id === member.ID) return answer;
  const other = memberName(members.find(({ ID }) => ID === member_id) ?? { ID: member_id, name: '' });
  const error = new ClientError('rpc', `another member (${other}) answers there`);
  return { member, endpoint, problem: 'other-member', error };
}
