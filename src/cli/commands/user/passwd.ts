import { defineCommand } from '../../program/command.ts';
import { bool } from '../../flags/index.ts';
import { only } from '../../command-parts/arguments.ts';
import { askNewPassword, readPasswordWord } from './password.ts';

const flags = {
  interactive: bool(true, 'ask for the password on the terminal; false reads it from stdin'),
} as const;

export const command = defineCommand({
  usage: '[options] <user name>',
  examples: ['etcdctl user passwd alice'],
  flags,
  completions: 'users',
  mutatesCluster: true,
  prints: () => ['userChangePassword'],
  options: ({ interactive }, invocation) => ({
    interactive,
    name: only(invocation, 'user passwd command requires user name as its argument'),
  }),
  run: async (context, { name, interactive }) => {
    const password = interactive ? await askNewPassword(context.io, name) : await readPasswordWord(context.io, name);
    const { auth } = await context.client();
    context.print.userChangePassword(await auth.userChangePassword({ name, password }, context.bounds));
  },
});
