import { defineCommand } from '../../program/command.ts';
import { only } from '../../command-parts/arguments.ts';

export const command = defineCommand({
  usage: '<role name>',
  completions: 'roles',
  mutatesCluster: false,
  flags: {},
  prints: () => ['roleGet'],
  options: (_flags, parsed) => only(parsed, 'role get command requires role name as its argument'),
  run: async (context, role) => {
    const { auth } = await context.client();
    context.print.roleGet(role, await auth.roleGet({ role }, context.bounds));
  },
});
