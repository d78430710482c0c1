import { defineCommand } from '../../program/command.ts';
import { bool } from '../../flags/index.ts';
import { only } from '../../command-parts/arguments.ts';

const flags = {
  detail: bool(false, 'show the permissions of the roles granted to the user'),
} as const;

export const command = defineCommand({
  usage: '<user name>',
  completions: 'users',
  mutatesCluster: false,
  flags,
  options: ({ detail }, parsed) => ({
    detail,
    name: only(parsed, 'user get command requires user name as its argument'),
  }),
  prints: ({ detail }) => (detail ? ['outcome', 'roleGet'] : ['userGet']),
  run: async (context, { name, detail }) => {
    const { auth } = await context.client();
    const user = await auth.userGet({ name }, context.bounds);
    if (!detail) return context.print.userGet(name, user);
    context.print.outcome(`User: ${name}\n`, { user: name, roles: user.roles });
    for (const role of user.roles) {
      const answer = await auth.roleGet({ role }, context.bounds);
      context.print.outcome('\n');
      context.print.roleGet(role, answer);
    }
  },
});
