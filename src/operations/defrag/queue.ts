import { assert } from '../../base/index.ts';
import { type Client, ClientError } from '../../client/index.ts';
import type { Member } from '../../wire/index.ts';
import {
  connectTo,
  isAnswering,
  isDenied,
  type MemberDirectory,
  memberName,
  readStatus,
  requestFailure,
  surveyMembers,
  votersOf,
} from '../cluster/index.ts';
import { acquireLock, requireLock } from './acquire.ts';
import { type DefragDependencies, MIN_REQUEST_MS, requestBounds, requestTimeoutMs } from './dependencies.ts';
import { waitForHealthyCluster } from './gate.ts';
import { isLeader } from './leader.ts';
import type { DefragLock } from './lock.ts';
import { type DefragMember, freeBytes, memberLabel } from './report.ts';
import { MemberFailure, type Target } from './target.ts';

type Waiting = Pick<DefragMember, 'id' | 'name' | 'endpoint'>;

/** The members that are still to be defragmented. */
export interface Queue {
  /** Those that `next` has not returned yet. */
  readonly waiting: readonly Waiting[];
  /** Members whose server refuses to defragment. */
  readonly learners: readonly Waiting[];
  /** Takes the lock for the next member. Returns undefined if none is needed or possible. Throws like `next`. */
  lock(): Promise<DefragLock | undefined>;
  /**
   * Takes the next member out, with its current state.
   * @throws OperationError if no member may be defragmented now
   * @throws MemberFailure if this member does not answer
   */
  next(): Promise<Target>;
}

/** All voting members: followers first, of these the one with the most free space; the leader last. */
export function clusterQueue(deps: DefragDependencies, directory: MemberDirectory): Queue {
  let waiting = votersOf(directory);
  const hasPeers = waiting.length > 1;
  return {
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
      return { ...first, name: first.member.name, hasPeers, others: voters.filter((voter) => voter !== first) };
    },
  };
}

const waitingMember = ({ ID, name, clientURLs }: Member): Waiting => ({ id: ID, name, endpoint: clientURLs[0] ?? '' });

/** The given endpoints, in their order. Operators must be able to defragment a degraded cluster, so this only warns. */
export function endpointQueue(deps: DefragDependencies, endpoints: readonly string[]): Queue {
  const waiting = [...endpoints];
  const warn = (text: string): void => deps.onProgress({ kind: 'notice', text: `Warning: ${text}` });
  const askNext = async () => {
    const [endpoint = ''] = waiting;
    const startMs = performance.now();
    try {
      const client = await connectTo(deps.access, endpoint);
      const status = await readStatus(client, requestBounds(deps));
      return { endpoint, client, status, directory: await knownMembers(deps, client) };
    } catch (failure) {
      const error = requestFailure(failure);
      if (error.kind === 'construction' && isDenied(error)) throw error;
      waiting.shift();
      const tookMs = performance.now() - startMs;
      throw new MemberFailure({ id: 0n, name: '', endpoint, result: 'failed', tookMs }, error);
    }
  };
  return {
    get waiting() {
      return waiting.map((endpoint) => ({ id: 0n, name: '', endpoint }));
    },
    learners: [],
    async lock() {
      const { directory, status } = await askNext();
      if (votersOf(directory).length === 1) return undefined;
      // The short timeout keeps a dead member from delaying the run. A cluster that is only slow gets the full one.
      let lock = await acquireLock(deps, directory, MIN_REQUEST_MS);
      if (lock instanceof ClientError && status.leader !== 0n)
        lock = await acquireLock(deps, directory, requestTimeoutMs(deps));
      if (!(lock instanceof ClientError)) return lock;
      warn(`continuing without the lock against other defragmentations: ${lock.message}`);
      return undefined;
    },
    async next() {
      const { directory, ...answer } = await askNext();
      waiting.shift();
      const self = directory.members.find(({ ID }) => ID === answer.status.header?.member_id);
      const peers = votersOf(directory).filter((member) => member !== self);
      const limits = { timeoutMs: MIN_REQUEST_MS, signal: deps.signal };
      const states = await surveyMembers(deps.access, directory, peers, limits);
      const target = {
        ...answer,
        name: self?.name ?? '',
        hasPeers: peers.length > 0,
        others: states.filter(isAnswering),
      };
      const silent = states.filter((state) => !isAnswering(state)).map(({ member }) => memberName(member));
      if (silent.length > 0) {
        warn(`no answer from ${silent.join(', ')}, and none from ${memberLabel(target)} until it is done`);
      }
      return target;
    },
  };
}

/** Asks the member itself, which answers without a quorum. The list is empty if it refuses. */
async function knownMembers(deps: DefragDependencies, { cluster }: Client): Promise<MemberDirectory> {
  const list = await cluster.memberList({ linearizable: false }, requestBounds(deps)).catch(requestFailure);
  if (list instanceof ClientError) return { clusterId: 0n, members: [], isConfirmed: false };
  return { clusterId: list.header?.cluster_id ?? 0n, members: list.members, isConfirmed: false };
}
