import { defineCommand } from '../../program/command.ts';
import { exactly } from '../../command-parts/arguments.ts';

export const command = defineCommand({
  usage: '',
  mutatesCluster: false,
  flags: {},
  prints: () => ['roleList'],
  options: (_flags, parsed) => exactly(0, parsed, 'role list command requires no arguments'),
  run: async (context) => {
    const { auth } = await context.client();
    context.print.roleList(await auth.roleList(context.bounds));
  },
});
