import { defineCommand } from '../../program/command.ts';
import { exactly } from '../../command-parts/arguments.ts';

export const command = defineCommand({
  usage: '',
  purpose: 'health',
  mutatesCluster: false,
  flags: {},
  prints: () => ['alarm'],
  options: (_flags, parsed) => exactly(0, parsed, 'alarm list command accepts no arguments'),
  run: async (context) => {
    const { maintenance } = await context.client();
    context.print.alarm(await maintenance.alarm({}, context.bounds)); // action 0 is GET
  },
});
