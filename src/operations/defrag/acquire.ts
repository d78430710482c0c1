import { hint, sleep } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import {
  type AnsweringMember,
  findMetrics,
  isAnswering,
  lacksQuorum,
  type MemberState,
  showsDefragmentation,
  quotaOf,
  requestFailure,
  surveyMembers,
  votersOf,
} from '../cluster/index.ts';
import { type DefragDependencies, MIN_REQUEST_MS, requestTimeoutMs, waitDeadline } from './dependencies.ts';
import { refusal, waitForHealthyCluster } from './gate.ts';
import { DefragLock } from './lock.ts';
import { localMembers, type Scope } from './scope.ts';

const POLL_MS = 500;
/** The number of bytes that etcd's quota check charges for a lease. */
const LEASE_BYTES = 64n;

const localVoters = (scope: Scope) => votersOf({ members: localMembers(scope) });

/**
 * Waits until no member is defragmenting and no other run has the lock, and then takes the lock.
 * @param surveyMs how long a member may take to answer
 * @returns the lock, or the error if the cluster cannot grant it and there is no sign of another run
 * @throws OperationError `unsafe` if the other run takes too long
 */
export async function acquireLock(
  deps: DefragDependencies,
  directory: Scope,
  surveyMs: number,
): Promise<DefragLock | ClientError> {
  const { access, signal, onProgress } = deps;
  const deadline = waitDeadline(deps);
  const lock = new DefragLock(deps);
  for (let isContended = false; ; isContended = true) {
    const states = await surveyMembers(access, directory, localVoters(directory), { timeoutMs: surveyMs, signal });
    signal.throwIfAborted();
    const busy = await Promise.all(states.map((state) => isDefragmenting(deps, state, isContended)));
    if (!busy.includes(true)) {
      const result = await tryLock(deps, lock, states.filter(isAnswering)).catch(requestFailure);
      if (result === true) return lock;
      if (result !== false && !(await hasBecomeBusy(deps, directory, result))) return result;
    }
    if (deadline.hasPassed) {
      throw refusal('another defragmentation is still running', [hint`run the command again later`]);
    }
    if (!isContended) onProgress({ kind: 'notice', text: 'Waiting for another defragmentation to finish' });
    await sleep(POLL_MS * (0.5 + Math.random()), signal);
  }
}

/** Takes the lock, and fails if the cluster is too unhealthy to grant it. @throws OperationError `unsafe` */
export async function requireLock(deps: DefragDependencies, directory: Scope): Promise<DefragLock> {
  const lock = await acquireLock(deps, directory, requestTimeoutMs(deps));
  if (lock instanceof DefragLock) return lock;
  // If an unhealthy member is the reason why the lock was not granted, this call throws an error that names the member.
  await waitForHealthyCluster(deps, directory);
  throw refusal(`the lock could not be taken: ${lock.message}`, lock.details);
}

async function tryLock(
  deps: DefragDependencies,
  lock: DefragLock,
  voters: readonly AnsweringMember[],
): Promise<boolean> {
  const [first, ...others] = voters
    .filter(({ status }) => status.leader !== 0n)
    .toSorted((a, b) => Number(b.status.raftAppliedIndex - a.status.raftAppliedIndex))
    .map(({ client }) => client);
  if (first === undefined) throw new ClientError('rpc', 'no member that answers has a leader');
  const full = await Promise.all(
    voters.map(async (voter) => {
      const quota = (await quotaOf(deps, voter)) ?? 0n;
      return quota > 0n && voter.status.dbSize + LEASE_BYTES >= quota;
    }),
  );
  return lock.tryAcquire([first, ...others], full.includes(true));
}

/** A request for the lock also times out if the member has just begun to defragment for another run. */
async function hasBecomeBusy(deps: DefragDependencies, directory: Scope, error: ClientError): Promise<boolean> {
  if (!lacksQuorum(error)) return false;
  const limits = { timeoutMs: MIN_REQUEST_MS, signal: deps.signal };
  return (await surveyMembers(deps.access, directory, localVoters(directory), limits)).some(isSilent);
}

/** A member that is defragmenting accepts connections, but does not return its status. */
const isSilent = ({ problem, error }: MemberState): boolean =>
  problem === 'unreachable' && error.obstacle === undefined;

/**
 * Whether a member is defragmenting. The lock alone does not show this: a member continues after the command was
 * killed, and other tools take no lock.
 */
async function isDefragmenting(deps: DefragDependencies, state: MemberState, isContended: boolean): Promise<boolean> {
  if (!isSilent(state) || state.endpoint === undefined) return false;
  const source = { endpoint: state.endpoint, status: { header: { member_id: state.member.ID } } };
  const { samples = [] } = await findMetrics(deps, source, MIN_REQUEST_MS);
  return showsDefragmentation(samples) ?? isContended;
}
