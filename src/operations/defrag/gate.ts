import { type Detail, etcdctl, hint, sleep } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import { AlarmType } from '../../protocol/wire/index.ts';
import {
  type AnsweringMember,
  CORRUPT_TEXT,
  corruptHint,
  findRemoteMembers,
  isAnswering,
  type MemberDirectory,
  type MemberState,
  memberName,
  problemText,
  readLinearizable,
  requestFailure,
  surveyMembers,
  type UnaskedMember,
  votersOf,
} from '../cluster/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { type DefragDependencies, requestBounds, requestTimeoutMs } from './dependencies.ts';
import { localMembers, type Scope } from './scope.ts';

const PAUSE_MS = 200;

/**
 * Waits until it is safe to take one member out of service. Every voter must follow the same leader and serve
 * linearizable reads. A voter that this host cannot reach is accepted unless it is known to be down.
 * @returns the voters that this host can reach
 * @throws OperationError `unsafe` if the cluster is not healthy within the request timeout, or the members' data differ
 */
export async function waitForHealthyCluster(
  deps: DefragDependencies,
  directory: Scope,
): Promise<readonly AnsweringMember[]> {
  const { deadline, signal } = requestBounds(deps);
  const limits = { timeoutMs: requestTimeoutMs(deps), signal };
  for (;;) {
    const states = await surveyMembers(deps.access, directory, votersOf({ members: localMembers(directory) }), limits);
    signal.throwIfAborted();
    for (const state of states) if (!isAnswering(state)) throw refuseUnasked(state);
    const voters = states.filter(isAnswering);
    const leader = votersOf(directory).find(({ ID }) => voters.every(({ status }) => status.leader === ID));
    const asked = voters.find(({ member }) => member === leader) ?? voters[0];
    if (leader !== undefined && asked !== undefined) {
      const reads = voters.map((voter) => requireCurrent(deps, voter));
      await inOrder([
        requireNoCorruption(deps, asked),
        // Before etcd 3.5, the member list is only up to date after a linearizable read.
        reads[voters.indexOf(asked)]?.then(() => requireSameVoters(deps, asked, directory)),
        ...reads,
        requireRemoteUp(deps, directory, states),
      ]);
      return voters;
    }
    // An election takes about a second.
    if (deadline.remainingMs() <= PAUSE_MS) {
      throw refusal('the members do not agree on a leader', [hint`to see the cause: ${etcdctl`doctor`}`]);
    }
    await sleep(PAUSE_MS, signal);
  }
}

/** Waits for checks that run in parallel. If several fail, throws the error of the earliest check in the list. */
async function inOrder(checks: readonly (Promise<void> | undefined)[]): Promise<void> {
  for (const check of checks) check?.catch(() => undefined);
  for (const check of checks) await check;
}

async function requireRemoteUp(
  deps: DefragDependencies,
  { remote }: Scope,
  local: readonly MemberState[],
): Promise<void> {
  if (!remote?.validUntil.hasPassed) return;
  const up = (await findRemoteMembers(deps, [...local, ...remote.states])).map(({ member }) => member);
  const down = remote.states.find(({ member }) => !member.isLearner && !up.includes(member));
  if (down !== undefined) throw refusal(`${memberName(down.member)} has lost its connection to the cluster`, []);
}

function refuseUnasked(state: UnaskedMember): OperationError {
  const name = memberName(state.member);
  if (state.problem === 'proxy') return refusal(problemText(state), [hint`name the members in --endpoints`]);
  if (state.problem === 'denied') return refusal(problemText(state), [hint`use a user with the role root`]);
  if (state.problem === 'other-member') {
    return refusal(`${state.endpoint}, the client URL of ${name}, leads to another member`, [
      `${name} is not known to be connected to the cluster`,
      hint`if it is running, name each member in --endpoints, or run on each host: ${etcdctl`defrag`}`,
    ]);
  }
  return refusal(`${problemText(state)}, so defragmenting would take a second member out of service`, [
    ...state.error.details,
    hint`fix ${name} first; defrag without --cluster also works in a degraded cluster`,
  ]);
}

async function requireNoCorruption(deps: DefragDependencies, { client }: AnsweringMember): Promise<void> {
  const { alarms } = await client.maintenance.alarm({}, requestBounds(deps));
  if (alarms.some(({ alarm }) => alarm === AlarmType.CORRUPT)) throw refusal(CORRUPT_TEXT, [corruptHint()]);
}

/**
 * Refuses to continue if a voter was added during the run, because it counts for the quorum and has not been checked.
 */
async function requireSameVoters(
  deps: DefragDependencies,
  { client }: AnsweringMember,
  directory: MemberDirectory,
): Promise<void> {
  const known = new Set(votersOf(directory).map(({ ID }) => ID));
  const now = votersOf(await client.cluster.memberList({ linearizable: true }, requestBounds(deps)));
  if (now.every(({ ID }) => known.has(ID))) return;
  throw refusal('the list of members has changed', [hint`run the command again`]);
}

async function requireCurrent(deps: DefragDependencies, { member, client }: AnsweringMember): Promise<void> {
  const read = await readLinearizable(client, requestBounds(deps)).catch(requestFailure);
  if (!(read instanceof ClientError)) return;
  throw refusal(`${memberName(member)} is behind or cut off: a read failed (${read.message})`, read.details);
}

export const refusal = (why: string, details: readonly Detail[]): OperationError =>
  new OperationError('unsafe', `no member may be defragmented now: ${why}`, { details });
