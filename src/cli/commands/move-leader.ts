import { etcdctl, hint, messageOf, parseUint64 } from '../../base/index.ts';
import { type Client, ClientError } from '../../client/index.ts';
import type { Member, StatusResponse } from '../../protocol/wire/index.ts';
import { defineCommand } from '../program/command.ts';
import type { Context } from '../program/context.ts';
import { badArgs } from '../errors/errors.ts';
import { findMember } from '../command-parts/find-member.ts';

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

export const command = defineCommand({
  usage: '<transferee: ID, name or peer URL>',
  examples: ['etcdctl move-leader m2'],
  flags: {},
  completions: 'members',
  surveysMembers: true,
  mutatesCluster: true,
  prints: () => ['moveLeader'],
  options(_flags, { args }) {
    const [member] = args;
    if (member !== undefined && args.length === 1) return member;
    // `move` abbreviates this command.
    const hints = args.length === 2 ? [hint`to rename a key: ${etcdctl`mv SOURCE TARGET`}`] : [];
    throw badArgs('move-leader command needs 1 argument', hints);
  },
  run: async (context, text) => {
    const { id: targetID, members } = await findMember(context, text, transferee);
    const leader = await findLeader(context, members);
    const response = await leader.client.maintenance.moveLeader({ targetID }, context.freshBounds());
    context.print.moveLeader(leader.id, targetID, response);
  },
});
