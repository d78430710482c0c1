import { defineCommand } from '../../program/command.ts';
import { exactly } from '../../command-parts/arguments.ts';

export const command = defineCommand({
  usage: '',
  flags: {},
  mutatesCluster: true,
  prints: () => ['outcome'],
  options: (_flags, parsed) => exactly(0, parsed, 'auth disable command does not accept any arguments'),
  run: async (context) => {
    const { auth } = await context.client();
    await auth.authDisable(context.bounds);
    context.print.outcome('Authentication Disabled\n', { enabled: false });
  },
});
