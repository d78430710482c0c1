import { versionWithout } from '../../command-parts/server-version.ts';
import { defineCommand } from '../../program/command.ts';
import { commandError } from '../../errors/errors.ts';
import { only } from '../../command-parts/arguments.ts';

export const command = defineCommand({
  usage: '<role name>',
  flags: {},
  mutatesCluster: true,
  prints: () => ['roleAdd'],
  options: (_flags, parsed) => only(parsed, 'role add command requires role name as its argument'),
  run: async (context, name) => {
    if (name === '') {
      if ((await versionWithout(context, 'roleNameCheck')) !== undefined)
        throw commandError('etcdserver: role name is empty');
    }
    const { auth } = await context.client();
    context.print.roleAdd(name, await auth.roleAdd({ name }, context.bounds));
  },
});
