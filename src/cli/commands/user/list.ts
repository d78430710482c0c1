import { defineCommand } from '../../program/command.ts';
import { exactly } from '../../command-parts/arguments.ts';

export const command = defineCommand({
  usage: '',
  mutatesCluster: false,
  flags: {},
  prints: () => ['userList'],
  options: (_flags, parsed) => exactly(0, parsed, 'user list command requires no arguments'),
  run: async (context) => {
    const { auth } = await context.client();
    context.print.userList(await auth.userList(context.bounds));
  },
});
