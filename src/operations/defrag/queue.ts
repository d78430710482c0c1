import { assert, warning } from '../../base/index.ts';
import { type Client, ClientError } from '../../client/index.ts';
import { isLate } from '../../client/pages/pages.ts';
import type { Member } from '../../protocol/wire/index.ts';
import {
  areFromSeveral,
  connectTo,
  findRemoteMembers,
  isAnswering,
  isDenied,
  isProxy,
  majorityOf,
  type MemberDirectory,
  memberName,
  readStatus,
  requestFailure,
  sampleStatus,
  sharedUrls,
  surveyMembers,
  unlistedEndpoints,
  votersOf,
} from '../cluster/index.ts';
import type { OperationError } from '../../base/operation-error.ts';
import { acquireLock, requireLock } from './acquire.ts';
import { type DefragDependencies, MIN_REQUEST_MS, requestBounds, requestTimeoutMs } from './dependencies.ts';
import { waitForHealthyCluster } from './gate.ts';
import { isLeader } from './leader.ts';
import type { DefragLock } from './lock.ts';
import { type DefragMember, ELSEWHERE, freeBytes, memberLabel } from './report.ts';
import { elsewhereError, type Scope, votersElsewhere } from './scope.ts';
import { MemberFailure, type Target, UnreachedMember } from './target.ts';

/** The number of status requests that is enough to detect a balancer that picks members at random. */
const BALANCER_SAMPLES = 6;

type Waiting = Pick<DefragMember, 'id' | 'name' | 'endpoint'>;

/** The members that are still to be defragmented. */
export interface Queue {
  /** The members that `next` has not returned yet. */
  readonly waiting: readonly Waiting[];
  /** The learners, which are skipped because they refuse to defragment. */
  readonly learners: readonly Waiting[];
  /** Members that have to be defragmented from other hosts, and the error that tells the user how. */
  readonly elsewhere?: { readonly members: readonly Waiting[]; error(): OperationError };
  /**
   * Takes the lock for the next member. Returns undefined if no lock is needed or possible. Throws the same errors as
   * `next`.
   */
  lock(): Promise<DefragLock | undefined>;
  /**
   * Removes the next member from the queue, and returns it with its current state.
   * @throws OperationError if no member may be defragmented now
   * @throws MemberFailure if this member does not answer
   */
  next(): Promise<Target>;
}

/**
 * Queues all voters. Followers come first, starting with the follower that has the most free space. The leader is last.
 */
export function clusterQueue(deps: DefragDependencies, directory: Scope): Queue {
  const elsewhere = votersElsewhere(directory);
  let waiting = votersOf(directory).filter((member) => !elsewhere.includes(member));
  const hasPeers = votersOf(directory).length > 1;
  const remote = (directory.remote?.states ?? []).filter(({ member }) => !member.isLearner);
  const findRemote = async () => remote.map(({ member }) => member);
  return {
    ...(elsewhere.length > 0 && {
      elsewhere: { members: elsewhere.map(waitingMember), error: () => elsewhereError(directory, elsewhere) },
    }),
    get waiting() {
      return waiting.map(waitingMember);
    },
    learners: directory.members.filter(({ isLearner }) => isLearner).map(waitingMember),
    lock: async () => (hasPeers ? requireLock(deps, directory) : undefined),
    async next() {
      const voters = await waitForHealthyCluster(deps, directory);
      const [first] = voters
        .filter(({ member }) => waiting.includes(member))
        .toSorted(
          (a, b) =>
            Number(isLeader(a)) - Number(isLeader(b)) ||
            Number((freeBytes(b.status) ?? 0n) - (freeBytes(a.status) ?? 0n)),
        );
      assert(first !== undefined, 'a member is waiting');
      waiting = waiting.filter((member) => member !== first.member);
      const others = voters.filter((voter) => voter !== first);
      return { ...first, name: first.member.name, hasPeers, others, findRemote, selectedBy: 'member' };
    },
  };
}

const waitingMember = ({ ID, name, clientURLs }: Member): Waiting => ({ id: ID, name, endpoint: clientURLs[0] ?? '' });

/**
 * Queues the given endpoints in their order. If the cluster is unhealthy, there is only a warning, because operators
 * must be able to defragment an unhealthy cluster.
 */
export function endpointQueue(deps: DefragDependencies, endpoints: readonly string[]): Queue {
  const waiting = [...endpoints];
  const warn = (text: string): void => deps.onProgress({ kind: 'notice', text: warning`${text}` });
  const askFirst = async () => {
    const [endpoint = ''] = waiting;
    const startMs = performance.now();
    try {
      const client = await connectTo(deps.access, endpoint);
      const [status, directory] = await Promise.all([
        readStatus(client, requestBounds(deps)),
        knownMembers(deps, client),
      ]);
      return { endpoint, client, status, directory };
    } catch (failure) {
      const error = requestFailure(failure);
      if (error.kind === 'construction' && isDenied(error)) throw error;
      waiting.shift();
      const tookMs = performance.now() - startMs;
      // A member that takes the request and gives no answer may still be defragmenting for an earlier run.
      const Failure = isLate(error) || deps.signal.aborted ? MemberFailure : UnreachedMember;
      throw new Failure({ id: 0n, name: '', endpoint, result: 'failed', tookMs }, error);
    }
  };
  const postponed = new Set<string>();
  /**
   * Learners are moved to the end, because a learner's refusal ends the run and the voters must be defragmented first.
   */
  const askNext = async (): ReturnType<typeof askFirst> => {
    const answer = await askFirst();
    if (!answer.status.isLearner || waiting.length === 1 || postponed.has(answer.endpoint)) return answer;
    postponed.add(answer.endpoint);
    waiting.push(...waiting.splice(0, 1));
    return askNext();
  };
  /**
   * The member's answer that `lock` received, for `next` to reuse. It is kept only if no lock was needed, because
   * waiting for a lock would make it stale.
   */
  let asked: Awaited<ReturnType<typeof askNext>> | undefined;
  return {
    get waiting() {
      return waiting.map((endpoint) => ({ id: 0n, name: '', endpoint }));
    },
    learners: [],
    async lock() {
      const answer = await askNext();
      const { directory, status } = answer;
      // A learner needs no lock, because the quorum does not depend on it.
      asked = status.isLearner || votersOf(directory).length === 1 ? answer : undefined;
      if (asked !== undefined) return undefined;
      // Try a short timeout first, so that a dead member does not delay the run. A slow cluster then gets the full
      // timeout.
      let lock = await acquireLock(deps, directory, MIN_REQUEST_MS);
      if (lock instanceof ClientError && status.leader !== 0n)
        lock = await acquireLock(deps, directory, requestTimeoutMs(deps));
      if (!(lock instanceof ClientError)) return lock;
      warn(`continuing without the lock that prevents concurrent defragmentations: ${lock.message}`);
      return undefined;
    },
    async next() {
      const { directory, ...answer } = asked ?? (await askNext());
      waiting.shift();
      return endpointTarget(deps, directory, answer, warn);
    },
  };
}

/** Queries the other members, and finds out whether the endpoint always leads to the same member. */
async function endpointTarget(
  deps: DefragDependencies,
  directory: MemberDirectory,
  answer: Pick<Target, 'endpoint' | 'client' | 'status'>,
  warn: (text: string) => void,
): Promise<Target> {
  const { endpoint, client, status } = answer;
  const self = directory.members.find(({ ID }) => ID === status.header?.member_id);
  const peers = isProxy(directory) ? [] : votersOf(directory).filter((member) => member !== self);
  const mayBeBalancer =
    isProxy(directory) ||
    (peers.length > 0 &&
      (unlistedEndpoints(deps.access, directory).includes(endpoint) || sharedUrls(directory).length > 0));
  const [states, samples] = await Promise.all([
    surveyMembers(deps.access, directory, peers, { timeoutMs: MIN_REQUEST_MS, signal: deps.signal }),
    mayBeBalancer ? sampleStatus(client, BALANCER_SAMPLES, requestBounds(deps)) : [],
  ]);
  const target: Target = {
    ...answer,
    isBalanced: areFromSeveral([status, ...samples]),
    name: self?.name ?? '',
    hasPeers: peers.length > 0,
    others: states.filter(isAnswering),
    findRemote: async () => {
      const remote = self ? await findRemoteMembers(deps, [{ ...answer, member: self }, ...states]) : [];
      return remote.map(({ member }) => member);
    },
    selectedBy: 'endpoint',
  };
  const silent = states.filter((state) => !isAnswering(state)).map(({ member }) => memberName(member));
  if (silent.length === 0) return target;
  // A leader needs a majority. If there is a leader although too few members answered, some of the silent members must
  // be running.
  if (status.leader !== 0n && target.others.length + 1 < majorityOf(peers.length + 1))
    warn(`${silent.join(', ')} ${ELSEWHERE}; ${memberLabel(target)} serves no requests until it is done`);
  else
    warn(
      `no answer from ${silent.join(', ')}, and ${memberLabel(target)} will not answer either until it is defragmented`,
    );
  return target;
}

/** Reads the member list from the member itself, which needs no quorum. The list is empty if the request fails. */
async function knownMembers(deps: DefragDependencies, { cluster }: Client): Promise<MemberDirectory> {
  const list = await cluster.memberList({ linearizable: false }, requestBounds(deps)).catch(requestFailure);
  if (list instanceof ClientError) return { clusterId: 0n, members: [], isConfirmed: false };
  return { clusterId: list.header?.cluster_id ?? 0n, members: list.members, isConfirmed: false };
}
