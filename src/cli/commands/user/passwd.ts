import { defineCommand } from '../../program/command.ts';
import { bool } from '../../flags/index.ts';
import { only } from '../../command-parts/arguments.ts';
import { checkedPassword } from '../../command-parts/root-password.ts';
import { passwordFromStdin } from './password.ts';

const flags = {
  interactive: bool(true, 'ask for the password on the terminal; false reads it from stdin'),
} as const;

export const command = defineCommand({
  usage: '<user name>',
  flags,
  completions: 'users',
  mutatesCluster: true,
  prints: () => ['userChangePassword'],
  options: ({ interactive }, parsed) => {
    const name = only(parsed, 'user passwd command requires user name as its argument');
    return { name, newPassword: passwordFromStdin(name, interactive) };
  },
  readsBeforeLogin: (run, { newPassword }) => newPassword(run),
  run: async (context, { name, newPassword }) => {
    const password = checkedPassword(name, await newPassword(context));
    const { auth } = await context.client();
    context.print.userChangePassword(await auth.userChangePassword({ name, password }, context.bounds));
  },
});
