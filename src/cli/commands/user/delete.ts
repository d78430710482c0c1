import { defineCommand } from '../../program/command.ts';
import { only } from '../../command-parts/arguments.ts';

export const command = defineCommand({
  usage: '<user name>',
  flags: {},
  completions: 'users',
  mutatesCluster: true,
  prints: () => ['userDelete'],
  options: (_flags, parsed) => only(parsed, 'user delete command requires user name as its argument'),
  run: async (context, name) => {
    const { auth } = await context.client();
    context.print.userDelete(name, await auth.userDelete({ name }, context.bounds));
  },
});
