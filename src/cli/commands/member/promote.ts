import { findMember } from '../../cluster/find-member.ts';
import { promoteMember } from '../../cluster/promote.ts';
import { defineCommand } from '../../command.ts';
import { duration } from '../../flags/index.ts';
import { memberIdArgument, only } from '../arguments.ts';

export const command = defineCommand({
  usage: '<member: ID, name or peer URL> [options]',
  flags: { wait: duration('0s', 'how long to try until the learner has caught up (0s: once)') },
  mutatesCluster: true,
  prints: () => ['memberPromote'],
  options: ({ wait }, invocation) => ({ text: only(invocation, 'member ID is not provided'), waitMs: wait }),
  run: async (context, { text, waitMs }) => {
    const { id } = await findMember(context, text, memberIdArgument);
    context.print.memberPromote(id, await promoteMember(context, id, waitMs));
  },
});
