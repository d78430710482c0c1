import { findMember, type FoundMember, memberName } from '../../cluster/find-member.ts';
import { askMember } from '../../cluster/survey.ts';
import { defineCommand } from '../../command.ts';
import { canAsk, confirm } from '../../confirm.ts';
import type { Context } from '../../context.ts';
import { memberIdArgument, only } from '../arguments.ts';

/** Asks on a terminal, with what is known about the member. */
async function confirmRemoval(context: Context, { member, members }: FoundMember): Promise<void> {
  const { io, settings } = context;
  if (member === undefined || settings.yes || !canAsk(io)) return;
  const { status, endpoint } = await askMember(context, member);
  const state = status ? 'is healthy' : endpoint === undefined ? 'was never started' : 'does not answer';
  const all = members.map(memberName).join(', ');
  await confirm(io, false, { text: `${memberName(member)} of ${all} ${state}. Remove it?` });
}

export const command = defineCommand({
  usage: '<member: ID, name or peer URL>',
  flags: {},
  mutatesCluster: true,
  prints: () => ['memberRemove'],
  options: (_flags, invocation) => only(invocation, 'member ID is not provided'),
  run: async (context, text) => {
    const found = await findMember(context, text, memberIdArgument);
    // Go's etcdctl accepts an ID without a question, and scripts for it also run on terminals.
    if (!/^[\da-f]+$/i.test(text) || context.settings.context?.isProtected) await confirmRemoval(context, found);
    const { cluster } = await context.client();
    context.print.memberRemove(found.id, await cluster.memberRemove({ ID: found.id }, context.freshBounds()));
  },
});
