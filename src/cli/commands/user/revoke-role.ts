import { defineCommand } from '../../program/command.ts';
import { exactly } from '../../command-parts/arguments.ts';

export const command = defineCommand({
  usage: '<user name> <role name>',
  flags: {},
  completions: ['users', 'roles'],
  mutatesCluster: true,
  prints: () => ['userRevokeRole'],
  options: (_flags, parsed) => {
    const [name = '', role = ''] = exactly(
      2,
      parsed,
      'user revoke-role requires user name and role name as its argument',
    );
    return { name, role };
  },
  run: async (context, { name, role }) => {
    const { auth } = await context.client();
    context.print.userRevokeRole(name, role, await auth.userRevokeRole({ name, role }, context.bounds));
  },
});
