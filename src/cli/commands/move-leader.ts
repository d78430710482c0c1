import { etcdctl, hint, messageOf, parseUint64 } from '../../base/index.ts';
import { type Client, ClientError } from '../../client/index.ts';
import {
  connectToAny,
  followsLeader,
  isAnswering,
  listMembers,
  memberName,
  problemText,
  provesQuorum,
  successorsOf,
  surveyMembers,
} from '../../operations/cluster/index.ts';
import type { Member, StatusResponse } from '../../protocol/wire/index.ts';
import { defineCommand } from '../program/command.ts';
import type { Context } from '../program/context.ts';
import { badArgs, commandError } from '../errors/errors.ts';
import { singleString } from '../flags/index.ts';
import { clusterAccess } from '../command-parts/cluster-access.ts';
import { findMember, listedMember } from '../command-parts/find-member.ts';

function transferee(text: string): bigint {
  try {
    return parseUint64(text, 16);
  } catch (error) {
    throw badArgs(messageOf(error));
  }
}

interface Leader {
  readonly client: Client;
  readonly id: bigint;
}

/**
 * Connects to the leader, because only the leader can transfer leadership. Uses a given endpoint if possible, and
 * otherwise the leader's advertised client URLs.
 */
async function findLeader(context: Context, members: readonly Member[]): Promise<Leader> {
  const { endpoints } = await context.client();
  const answers = await Promise.all(endpoints.map((endpoint) => statusOf(context, endpoint)));
  // A partitioned former leader may still report itself as leader, with an older term.
  const found = answers
    .flatMap((answer) => answer ?? [])
    .toSorted((a, b) => Number(b.status.raftTerm - a.status.raftTerm));
  const id = found.find(({ status }) => status.leader !== 0n)?.status.leader;
  const direct = found.find(({ status }) => status.header?.member_id === id && status.leader === id);
  if (direct !== undefined) return { client: direct.client, id: direct.status.leader };
  const urls = members.find(({ ID }) => ID === id)?.clientURLs ?? [];
  if (id === undefined || urls.length === 0) throw badArgs(`no leader endpoint given at [${endpoints.join(' ')}]`);
  return { client: await context.connect({ endpoints: urls }), id };
}

/**
 * Returns an endpoint's status. If the endpoint does not answer, returns undefined, or throws if it is the only
 * endpoint.
 */
async function statusOf(
  context: Context,
  endpoint: string,
): Promise<{ readonly client: Client; readonly status: StatusResponse } | undefined> {
  try {
    const client = await context.connect({ endpoints: [endpoint] });
    return { client, status: await client.maintenance.status(context.freshBounds()) };
  } catch (error) {
    const { endpoints } = await context.client();
    if (endpoints.length > 1 && error instanceof ClientError && error.kind !== 'config') return undefined;
    throw error;
  }
}

/** Makes sure that a member does not lead, so that it can be stopped without an election. */
async function moveAwayFrom(context: Context, text: string): Promise<void> {
  const access = clusterAccess(context);
  const directory = await listMembers(access);
  const member = listedMember(directory.members, text);
  const name = memberName(member);
  const { leader: id } = await (await connectToAny(access)).maintenance.status(context.freshBounds());
  if (id === 0n || !directory.isConfirmed)
    throw commandError('the cluster has no leader', [hint`to see the cause: ${etcdctl`doctor`}`]);
  if (id !== member.ID) return context.print.line(`${name} is not the leader`);
  const states = await surveyMembers(access, directory);
  const leader = states.find((state) => state.member === member);
  if (leader === undefined || !isAnswering(leader))
    throw commandError(`the leader ${name} does not answer`, leader?.error.details);
  for (const successor of successorsOf(id, states)) {
    // A follower that is stuck still reports its leader, but serves no linearizable read.
    if (!(await provesQuorum(access, [successor]))) continue;
    const targetID = successor.member.ID;
    const response = await leader.client.maintenance.moveLeader({ targetID }, context.freshBounds());
    return context.print.moveLeader(id, targetID, response);
  }
  const problems = states.filter((state) => !followsLeader(state)).map(problemText);
  throw commandError(`no healthy voting member can take the leadership from ${name}`, problems);
}

export const command = defineCommand({
  usage: '<transferee: ID, name, URL or host>',
  examples: ['etcdctl move-leader m2', 'etcdctl move-leader --from=m1'],
  flags: {
    from: singleString(
      'in place of a transferee: if this member leads, hand over to the healthy voter that is least behind',
      { completes: 'members', empty: 'refused' },
    ),
  },
  completions: 'members',
  surveysMembers: true,
  mutatesCluster: true,
  prints: () => ['moveLeader'],
  options({ from }, { args }) {
    const [member] = args;
    if (from !== '' && member !== undefined) throw badArgs('give either a transferee or --from');
    if (from !== '' || args.length === 1) return { from, text: member ?? '' };
    // `move` abbreviates this command.
    const hints = args.length === 2 ? [hint`to rename a key: ${etcdctl`mv SOURCE TARGET`}`] : [];
    throw badArgs('move-leader command needs 1 argument', hints);
  },
  run: async (context, { from, text }) => {
    if (from !== '') return moveAwayFrom(context, from);
    const { id: targetID, members } = await findMember(context, text, transferee);
    const leader = await findLeader(context, members);
    const response = await leader.client.maintenance.moveLeader({ targetID }, context.freshBounds());
    context.print.moveLeader(leader.id, targetID, response);
  },
});
