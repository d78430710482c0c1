/** Transfers leadership. Only the leader can do that, so each transfer first has to find the leader. */
import { etcdctl, hint } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { type Client, ClientError } from '../../client/index.ts';
import type { Member, MoveLeaderResponse, StatusResponse } from '../../protocol/wire/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { connectToAny } from './connections.ts';
import { type MemberDirectory, memberName } from './members.ts';
import { provesQuorum, successorsOf } from './quorum.ts';
import { followsLeader, isAnswering, problemText, surveyMembers } from './view.ts';

interface LeaderTransfer {
  readonly from: bigint;
  readonly to: bigint;
  readonly response: MoveLeaderResponse;
}

interface Answer {
  readonly client: Client;
  readonly status: StatusResponse;
}

const ask = async (access: ClusterAccess, client: Client): Promise<Answer> => ({
  client,
  status: await client.maintenance.status(access.freshBounds()),
});

/** Leaves out the endpoints that do not answer, but throws the error of a single endpoint. */
async function askEachEndpoint(access: ClusterAccess): Promise<Answer[]> {
  const { endpoints } = await access.client();
  const answers = endpoints.map(async (endpoint) => {
    try {
      return [await ask(access, await access.connect({ endpoints: [endpoint] }))];
    } catch (error) {
      if (endpoints.length > 1 && error instanceof ClientError && error.kind !== 'config') return [];
      throw error;
    }
  });
  return (await Promise.all(answers)).flat();
}

/** Returns the leader that the answers name, with its client if the leader is among those who have answered. */
function leaderIn(answers: readonly Answer[]): { id: bigint; client: Client | undefined } | undefined {
  // A partitioned former leader may still report itself as leader, with an older term.
  const newestFirst = answers.toSorted((a, b) => Number(b.status.raftTerm - a.status.raftTerm));
  const id = newestFirst.find(({ status }) => status.leader !== 0n)?.status.leader;
  if (id === undefined) return undefined;
  const own = newestFirst.find(({ status }) => status.header?.member_id === id && status.leader === id);
  return { id, client: own?.client };
}

async function transfer(access: ClusterAccess, leader: Client, from: bigint, to: bigint): Promise<LeaderTransfer> {
  return { from, to, response: await leader.maintenance.moveLeader({ targetID: to }, access.freshBounds()) };
}

/**
 * Makes a member the leader. Reaches the present leader at a given endpoint if possible, and otherwise at its advertised
 * client URLs.
 * @returns undefined if no endpoint knows a leader, or the leader has no known address
 * @throws ClientError
 */
export async function moveLeaderTo(
  access: ClusterAccess,
  members: readonly Member[],
  transferee: bigint,
): Promise<LeaderTransfer | undefined> {
  const leader = leaderIn(await askEachEndpoint(access));
  if (leader === undefined) return undefined;
  const urls = members.find(({ ID }) => ID === leader.id)?.clientURLs ?? [];
  if (leader.client === undefined && urls.length === 0) return undefined;
  return transfer(access, leader.client ?? (await access.connect({ endpoints: urls })), leader.id, transferee);
}

/**
 * Makes sure that a member does not lead, so that it can be stopped without an election.
 * @returns undefined if the member is not the leader
 * @throws OperationError `no-leader`, `leader-not-moved`; ClientError
 */
export async function moveLeaderAwayFrom(
  access: ClusterAccess,
  directory: MemberDirectory,
  member: Member,
): Promise<LeaderTransfer | undefined> {
  const id = leaderIn([await ask(access, await connectToAny(access))])?.id;
  if (id === undefined || !directory.isConfirmed) {
    const details = [hint`to see the cause: ${etcdctl`doctor`}`];
    throw new OperationError('no-leader', 'the cluster has no leader', { details });
  }
  if (id !== member.ID) return undefined;
  const name = memberName(member);
  const states = await surveyMembers(access, directory);
  const leader = states.find((state) => state.member === member);
  if (leader === undefined || !isAnswering(leader)) {
    const details = leader?.error.details ?? [];
    throw new OperationError('leader-not-moved', `the leader ${name} does not answer`, { details });
  }
  for (const successor of successorsOf(id, states)) {
    // A follower that is stuck still reports its leader, but serves no linearizable read.
    if (await provesQuorum(access, [successor])) return transfer(access, leader.client, id, successor.member.ID);
  }
  throw new OperationError('leader-not-moved', `no healthy voting member can take the leadership from ${name}`, {
    details: states.filter((state) => !followsLeader(state)).map(problemText),
  });
}
