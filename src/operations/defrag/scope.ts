/** Which members can be defragmented from this host, and what to run for the others. */
import { hostOf, isLoopback } from '../../base/etcd/member-urls.ts';
import { Deadline, etcdctl, hint } from '../../base/index.ts';
import type { Member } from '../../protocol/wire/index.ts';
import {
  findRemoteMembers,
  isAnswering,
  type MemberDirectory,
  type MemberState,
  memberName,
  sharedUrls,
  surveyMembers,
} from '../cluster/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { type DefragDependencies, requestTimeoutMs } from './dependencies.ts';
import { ELSEWHERE } from './report.ts';

/** How long members that this host cannot reach are assumed to stay up after they were last checked. */
const REMOTE_RECHECK_MS = 10_000;

/** The members of a cluster, as this host reaches them. */
export interface Scope extends MemberDirectory {
  /** The members that this host cannot reach but that are not down. They are not queried again. */
  readonly remote?: { readonly states: readonly MemberState[]; readonly validUntil: Deadline };
  /** The members that answer only through a balancer that picks a different member for each request. */
  readonly balanced?: readonly Member[];
}

export async function findScope(deps: DefragDependencies, directory: MemberDirectory): Promise<Scope> {
  if (directory.members.length === 1) return directory;
  const limits = { timeoutMs: requestTimeoutMs(deps), signal: deps.signal };
  const states = await surveyMembers(deps.access, directory, directory.members, limits);
  const remote = (await findRemoteMembers(deps, states)).map(({ member }) => member);
  return {
    ...directory,
    remote: {
      states: states.filter(({ member }) => remote.includes(member)),
      validUntil: Deadline.after(REMOTE_RECHECK_MS),
    },
    balanced: states.flatMap((state) => (isAnswering(state) && state.isBalanced ? [state.member] : [])),
  };
}

/** The members that can be asked from here. */
export const localMembers = ({ members, remote }: Scope): Member[] =>
  members.filter((member) => !remote?.states.some((state) => state.member === member));

/** The voters that a Defragment request from this host is not certain to reach. */
export function votersElsewhere(scope: Scope): Member[] {
  const local = localMembers(scope).filter((member) => !scope.balanced?.includes(member));
  return scope.members.filter((member) => !member.isLearner && !local.includes(member));
}

/** Says what to run on the hosts of the members that were left out. */
export function elsewhereError(scope: Scope, members: readonly Member[]): OperationError {
  const names = members.map(memberName).join(', ');
  const isBalanced = members.some((member) => scope.balanced?.includes(member));
  const why = isBalanced ? 'can be reached only through a balancer, which picks the member' : ELSEWHERE;
  // An address that several members advertise belongs to a balancer, unless it is a loopback address.
  const isOwn = (url: string): boolean => !sharedUrls(scope).includes(url) || (!isBalanced && isLoopback(hostOf(url)));
  const commands = members.map((member) => {
    const url = member.clientURLs.find(isOwn) ?? 'ITS_CLIENT_URL';
    return hint`on the host of ${memberName(member)}: ${etcdctl`defrag --move-leader --only-endpoints=${url}`}`;
  });
  return new OperationError('out-of-reach', `not defragmented: ${names} ${why}`, {
    details: ['the cluster has a quorum', ...commands],
  });
}
