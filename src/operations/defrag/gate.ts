import { ClientError } from '../../client/index.ts';
import { AlarmType, type Member } from '../../wire/index.ts';
import {
  type AnsweringMember,
  isAnswering,
  type MemberDirectory,
  memberName,
  problemText,
  readLinearizable,
  requestFailure,
  sleep,
  surveyMembers,
  type UnaskedMember,
  votersOf,
} from '../cluster/index.ts';
import { OperationError } from '../errors.ts';
import { type DefragDependencies, requestBounds, requestTimeoutMs } from './dependencies.ts';

const PAUSE_MS = 200;

/**
 * Waits until it is safe to take one member out of service: all voting members follow the same leader and serve
 * linearizable reads.
 * @returns the voting members
 * @throws OperationError `unsafe` if that is not so within the timeout of a request, or if their data differ
 */
export async function waitForHealthyCluster(
  deps: DefragDependencies,
  directory: MemberDirectory,
): Promise<readonly AnsweringMember[]> {
  const { deadline, signal } = requestBounds(deps);
  const limits = { timeoutMs: requestTimeoutMs(deps), signal };
  for (;;) {
    const states = await surveyMembers(deps.access, directory, votersOf(directory), limits);
    signal.throwIfAborted();
    for (const state of states) if (!isAnswering(state)) throw refuseUnasked(state);
    const voters = states.filter(isAnswering);
    const leader = voters.find(({ member }) => voters.every(({ status }) => status.leader === member.ID));
    if (leader !== undefined) {
      await requireNoCorruption(deps, leader, directory.members);
      await requireSameVoters(deps, leader, directory);
      await Promise.all(voters.map((voter) => requireCurrent(deps, voter)));
      return voters;
    }
    // An election takes about a second.
    if (deadline.remainingMs() <= PAUSE_MS) {
      throw refusal('the members do not agree on a leader', ['hint: etcdctl doctor shows the cause']);
    }
    await sleep(PAUSE_MS, signal);
  }
}

function refuseUnasked(state: UnaskedMember): OperationError {
  const name = memberName(state.member);
  if (state.problem === 'denied') return refusal(problemText(state), ['hint: use a user with the role root']);
  if (state.problem === 'other-member') {
    return refusal(`${state.endpoint}, the client URL of ${name}, leads to another member`, [
      `hint: correct --advertise-client-urls of ${name}, or name each member in --endpoints`,
    ]);
  }
  return refusal(`${problemText(state)}, and another member would be out of service too`, [
    ...state.error.lines(),
    `hint: fix ${name} first; defrag without --cluster also works in a degraded cluster`,
  ]);
}

async function requireNoCorruption(
  deps: DefragDependencies,
  { client }: AnsweringMember,
  members: readonly Member[],
): Promise<void> {
  const { alarms } = await client.maintenance.alarm({}, requestBounds(deps));
  const corrupt = alarms.find(({ alarm }) => alarm === AlarmType.CORRUPT);
  if (corrupt === undefined) return;
  // The periodic check of etcd 3.5 raises the alarm without a member.
  const member = members.find(({ ID }) => ID === corrupt.memberID);
  throw refusal(`${member ? memberName(member) : 'the cluster'} has a CORRUPT alarm: the data of the members differ`, [
    'hint: etcdctl endpoint hashkv --cluster shows which member differs; etcdctl member replace replaces it',
  ]);
}

/** A voter that was added meanwhile counts for the quorum, and has not been checked. */
async function requireSameVoters(
  deps: DefragDependencies,
  { client }: AnsweringMember,
  directory: MemberDirectory,
): Promise<void> {
  const known = new Set(votersOf(directory).map(({ ID }) => ID));
  const now = votersOf(await client.cluster.memberList({ linearizable: true }, requestBounds(deps)));
  if (now.every(({ ID }) => known.has(ID))) return;
  throw refusal('the list of members has changed', ['hint: run the command again']);
}

async function requireCurrent(deps: DefragDependencies, { member, client }: AnsweringMember): Promise<void> {
  const read = await readLinearizable(client, requestBounds(deps)).catch(requestFailure);
  if (!(read instanceof ClientError)) return;
  throw refusal(`${memberName(member)} is behind or cut off: a read failed (${read.message})`, read.lines());
}

export const refusal = (why: string, details: readonly string[]): OperationError =>
  new OperationError('unsafe', `no member may be defragmented now: ${why}`, { details });
