import { Deadline, sharedSignal, sleep } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { withoutScheme } from '../../base/etcd/member-urls.ts';
import { type CallBounds, ClientError } from '../../client/index.ts';
import type { Member } from '../../protocol/wire/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { type Reached, searchBehind } from './balanced.ts';
import { connectTo } from './connections.ts';
import { hasNoLeader, isDenied, requestFailure } from './failures.ts';
import { isProxy, listMembers, type MemberDirectory, memberName } from './members.ts';
import { readStatus } from './status.ts';

/** How long a member's advertised URLs are tried before the other endpoints are tried too. */
const HEAD_START_MS = 500;

/** A member that answered with its own member ID and the ID of the cluster. */
export interface AnsweringMember extends Reached {
  readonly member: Member;
  /** The only endpoint that `client` is connected to. */
  readonly endpoint: string;
  readonly problem?: undefined;
  readonly error?: undefined;
}

/**
 * A member that could not be queried. It may still be healthy if the problem is `denied`, `other-member` or `proxy`.
 */
export interface UnaskedMember {
  readonly member: Member;
  /** Undefined for a member that never started: it has announced no client URL. */
  readonly endpoint: string | undefined;
  readonly status?: undefined;
  /** `no-leader` means that the member is running, but cannot check the password without a leader. */
  readonly problem: 'not-started' | 'unreachable' | 'no-leader' | 'denied' | 'other-member' | 'other-cluster' | 'proxy';
  readonly error: ClientError;
}

export type MemberState = AnsweringMember | UnaskedMember;

export interface ClusterView extends MemberDirectory {
  /** In the order of `members`, learners included. */
  readonly states: readonly MemberState[];
}

export const isAnswering = (state: MemberState): state is AnsweringMember => state.error === undefined;

/** A member that is cut off from the others still answers, but has no leader. */
export const followsLeader = ({ status }: MemberState): boolean => status !== undefined && status.leader !== 0n;

/** Says why a member is not known to follow a leader: `m3 does not answer`. */
export function problemText({ member, problem, error, endpoint }: MemberState): string {
  const name = memberName(member);
  if (problem === undefined || problem === 'no-leader') return `${name} has no leader`;
  if (problem === 'not-started') return `${name} was never started`;
  if (problem === 'unreachable') return `${name} does not answer`;
  return `${name} cannot be asked at ${endpoint} (${error.message})`;
}

interface SurveyLimits {
  /** The timeout of each request after the login. The default is the usual request timeout. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

/** Lists the members and asks each for its status. @throws ClientError if no endpoint returns the list */
export async function viewCluster(access: ClusterAccess): Promise<ClusterView> {
  const directory = await listMembers(access);
  return { ...directory, states: await surveyMembers(access, directory) };
}

/** Asks all members for their status at the same time. The results are in the same order as `members`. */
export function surveyMembers(
  access: ClusterAccess,
  directory: MemberDirectory,
  members: readonly Member[] = directory.members,
  { timeoutMs = access.requestTimeoutMs, signal }: SurveyLimits = {},
): Promise<MemberState[]> {
  const freshBounds = (): CallBounds => ({ deadline: Deadline.after(timeoutMs), ...sharedSignal(signal) });
  const searches = [...sharedUrls(directory), ...unlistedEndpoints(access, directory)].map((endpoint) => ({
    endpoint,
    find: searchBehind(access, endpoint, directory.members.length, freshBounds),
  }));
  return Promise.all(members.map((member) => askMember({ access, directory, freshBounds, searches }, member)));
}

interface Survey {
  readonly access: ClusterAccess;
  readonly directory: MemberDirectory;
  readonly freshBounds: () => CallBounds;
  /** One search for each address that may lead to any member, such as a load balancer. */
  readonly searches: readonly { readonly endpoint: string; readonly find: ReturnType<typeof searchBehind> }[];
}

/**
 * Asks one member for its status, through all its client URLs at the same time. If it does not answer there, one of the
 * configured endpoints may lead to it.
 */
async function askMember({ access, directory, freshBounds, searches }: Survey, member: Member): Promise<MemberState> {
  const [firstUrl] = member.clientURLs;
  if (firstUrl === undefined) {
    const error = new ClientError('rpc', 'the member has not been started');
    return { member, endpoint: undefined, problem: 'not-started', error };
  }
  if (isProxy(directory)) {
    const error = new ClientError('rpc', 'it is a gRPC proxy, which does not list the members of the cluster');
    return { member, endpoint: firstUrl, problem: 'proxy', error };
  }
  const ask = async (endpoint: string): Promise<MemberState> => {
    try {
      const client = await connectTo(access, endpoint);
      return identify({ member, endpoint, client, status: await readStatus(client, freshBounds()) }, directory);
    } catch (failure) {
      const error = requestFailure(failure);
      return { member, endpoint, problem: problemOf(error), error };
    }
  };
  const ownUrls = member.clientURLs.filter((url) => !searches.some(({ endpoint }) => endpoint === url));
  const direct = ownUrls.map(ask);
  const answered = new AbortController();
  const early = await Promise.race([firstAnswer(direct), sleep(HEAD_START_MS, answered.signal)]);
  answered.abort();
  if (early !== undefined) return early;
  const reason = direct[0] ?? ask(firstUrl);
  reason.catch(() => undefined); // thrown below, unless the member is found
  const indirect = searches.map(async ({ endpoint, find }) => {
    const reached = await find(member.ID);
    return reached && identify({ member, endpoint, ...reached }, directory);
  });
  return (await firstAnswer([...direct, ...indirect])) ?? reason;
}

/** The client URLs that several members advertise: localhost, or the address of a balancer. */
export function sharedUrls({ members }: Pick<MemberDirectory, 'members'>): string[] {
  const urls = members.flatMap(({ clientURLs }) => [...new Set(clientURLs)]);
  return [...new Set(urls.filter((url, at) => urls.indexOf(url) < at))];
}

/** The configured endpoints that no member advertises. */
export function unlistedEndpoints({ endpoints }: ClusterAccess, { members }: MemberDirectory): string[] {
  const advertised = new Set(members.flatMap(({ clientURLs }) => clientURLs.map(withoutScheme)));
  return endpoints.filter((endpoint) => endpoint !== '' && !advertised.has(withoutScheme(endpoint)));
}

function problemOf(error: ClientError): UnaskedMember['problem'] {
  if (isDenied(error)) return 'denied';
  return hasNoLeader(error) ? 'no-leader' : 'unreachable';
}

const firstAnswer = (attempts: readonly Promise<MemberState | undefined>[]): Promise<AnsweringMember | undefined> =>
  Promise.any(
    attempts.map(async (attempt) => {
      const state = await attempt;
      if (state !== undefined && isAnswering(state)) return state;
      throw state?.error;
    }),
  ).catch(() => undefined);

/**
 * Checks that the answer came from the expected member. The URL does not prove that, because several members may
 * advertise localhost or the same load balancer.
 */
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
