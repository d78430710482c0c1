import { etcdctl, hint, messageOf, parseUint64 } from '../../base/index.ts';
import { listMembers, memberName, moveLeaderAwayFrom, moveLeaderTo } from '../../operations/cluster/index.ts';
import { defineCommand } from '../program/command.ts';
import type { Context } from '../program/context.ts';
import { badArgs } from '../errors/errors.ts';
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

async function moveTo(context: Context, text: string): Promise<void> {
  const { id, members } = await findMember(context, text, transferee);
  const moved = await moveLeaderTo(clusterAccess(context), members, id);
  if (moved !== undefined) return context.print.moveLeader(moved.from, moved.to, moved.response);
  const { endpoints } = await context.client();
  throw badArgs(`no leader endpoint given at [${endpoints.join(' ')}]`);
}

async function moveAwayFrom(context: Context, text: string): Promise<void> {
  const access = clusterAccess(context);
  const directory = await listMembers(access);
  const member = listedMember(directory.members, text);
  const moved = await moveLeaderAwayFrom(access, directory, member);
  if (moved === undefined) return context.print.line(`${memberName(member)} is not the leader`);
  context.print.moveLeader(moved.from, moved.to, moved.response);
}

export const command = defineCommand({
  usage: '<transferee: ID, name, URL or host>',
  flags: {
    from: singleString(
      'if this member leads, hand over to the healthy member that is least behind; give no transferee then',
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
  run: (context, { from, text }) => (from === '' ? moveTo(context, text) : moveAwayFrom(context, from)),
});
