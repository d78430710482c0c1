import { defineCommand } from '../../program/command.ts';
import { only } from '../../command-parts/arguments.ts';

export const command = defineCommand({
  usage: '<role name>',
  flags: {},
  completions: 'roles',
  mutatesCluster: true,
  prints: () => ['roleDelete'],
  options: (_flags, parsed) => only(parsed, 'role delete command requires role name as its argument'),
  run: async (context, role) => {
    const { auth } = await context.client();
    context.print.roleDelete(role, await auth.roleDelete({ role }, context.bounds));
  },
});
