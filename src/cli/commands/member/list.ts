import { imitates } from '../../io/release-traits.ts';
import { defineCommand } from '../../program/command.ts';
import { string } from '../../flags/index.ts';
import { isSerializable } from '../get/get.ts';

const flags = {
  consistency: string('l', 'Linearizable(l) or Serializable(s)', { values: ['l', 's'] }),
} as const;

export const command = defineCommand({
  usage: '[options]',
  examples: ['etcdctl member list -w table'],
  printsMemberUrls: true,
  mutatesCluster: false,
  flags,
  prints: () => ['memberList'],
  options: ({ consistency }) => ({ linearizable: !isSerializable(consistency) }),
  run: async (context, request) => {
    const { cluster } = await context.client();
    const linearizable = request.linearizable && !imitates(context.io, 'memberListNeedsNoQuorum');
    context.print.memberList(await cluster.memberList({ linearizable }, context.bounds));
  },
});
