import { defineCommand } from '../../program/command.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, type FlagValues, freeText } from '../../flags/index.ts';
import { only } from '../../command-parts/arguments.ts';
import { checkedPassword } from '../../command-parts/root-password.ts';
import { type NewPassword, passwordFromStdin } from './password.ts';

const flags = {
  interactive: bool(true, 'ask for the password on the terminal; false reads it from stdin'),
  newUserPassword: freeText('', 'the password of the new user', { empty: 'meaningful' }),
  noPassword: bool(false, 'make a user without a password (for certificate authentication)'),
} as const;

interface Options {
  readonly name: string;
  /** Undefined with `--no-password`. */
  readonly newPassword: NewPassword | undefined;
}

function options(values: FlagValues<typeof flags>, argument: string): Options {
  if (values.noPassword) return { name: argument, newPassword: undefined };
  if (values.newUserPassword !== '') return { name: argument, newPassword: async () => values.newUserPassword };
  const colon = argument.indexOf(':');
  if (colon >= 0) {
    if (colon === 0) throw badArgs('empty user name is not allowed');
    return { name: argument.slice(0, colon), newPassword: async () => argument.slice(colon + 1) };
  }
  return { name: argument, newPassword: passwordFromStdin(argument, values.interactive) };
}

export const command = defineCommand({
  usage: '<user name or user:password>',
  flags,
  mutatesCluster: true,
  prints: () => ['userAdd'],
  options: (values, parsed) => options(values, only(parsed, 'user add command requires user name as its argument')),
  readsBeforeLogin: async (run, { newPassword }) => newPassword?.(run),
  run: async (context, { name, newPassword }) => {
    // etcd 3.3 ignores `no_password`, and would store an empty password. Nobody learns this one.
    const password = newPassword ? checkedPassword(name, await newPassword(context)) : crypto.randomUUID();
    const { auth } = await context.client();
    const request = { name, password, options: { no_password: newPassword === undefined } };
    context.print.userAdd(name, await auth.userAdd(request, context.bounds));
  },
});
