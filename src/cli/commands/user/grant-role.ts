import { defineCommand } from '../../program/command.ts';
import { exactly } from '../../command-parts/arguments.ts';

export const command = defineCommand({
  usage: '<user name> <role name>',
  flags: {},
  completions: ['users', 'roles'],
  mutatesCluster: true,
  prints: () => ['userGrantRole'],
  options: (_flags, parsed) => {
    const [user = '', role = ''] = exactly(
      2,
      parsed,
      'user grant command requires user name and role name as its argument',
    );
    return { user, role };
  },
  run: async (context, { user, role }) => {
    const { auth } = await context.client();
    context.print.userGrantRole(user, role, await auth.userGrantRole({ user, role }, context.bounds));
  },
});
