import { etcdctl } from '../../../base/index.ts';
import { followsLeader, memberName, problemText, viewCluster } from '../../../operations/cluster/index.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { defineCommand } from '../../program/command.ts';
import { canAsk, confirm } from '../../io/confirm.ts';
import type { Context } from '../../program/context.ts';
import { memberIdArgument, only } from '../../command-parts/arguments.ts';
import { type FoundMember, findMember } from '../../command-parts/find-member.ts';
import { sendChange } from './guarded-change.ts';

/** On a terminal, shows the member's state and asks for confirmation. */
async function confirmRemoval(context: Context, { member, members }: FoundMember): Promise<void> {
  const { io, settings } = context;
  if (member === undefined || settings.yes || !canAsk(io)) return;
  const { states } = await viewCluster(clusterAccess(context));
  const isRunning = states.some((each) => each.member.ID === member.ID && followsLeader(each));
  const state = `${isRunning ? '' : 'Cannot confirm that '}${memberName(member)} is running`;
  const problems = states.filter((each) => !followsLeader(each)).map((each) => `${problemText(each)}.\n`);
  const all = members.map(memberName).join(', ');
  await confirm(io, false, { text: `${problems.join('')}${state} (members: ${all}). Remove it?` });
}

const removal = (id: string) => etcdctl`member remove ${id}`;

export const command = defineCommand({
  usage: '<member: ID, name or URL>',
  flags: {},
  completions: 'members',
  surveysMembers: true,
  mutatesCluster: true,
  prints: () => ['memberRemove'],
  options: (_flags, parsed) => only(parsed, 'member ID is not provided'),
  run: async (context, text) => {
    const found = await findMember(context, text, memberIdArgument, clusterAccess(context), removal);
    // There is no prompt if the member is given by its ID. Go's etcdctl has no prompt, and a script written for it may
    // run on a terminal.
    const isId = /^[\da-f]+$/i.test(text) && BigInt(`0x${text}`) === found.id;
    if (!isId || context.settings.context?.isProtected) await confirmRemoval(context, found);
    const { cluster } = await context.client();
    const remove = () => cluster.memberRemove({ ID: found.id }, context.freshBounds());
    context.print.memberRemove(found.id, await sendChange(context, { kind: 'remove', id: found.id }, remove));
  },
});
