import { ContextStore } from '../../connection/contexts/index.ts';
import { defineCommand } from '../../program/command.ts';
import { only } from '../../command-parts/arguments.ts';

export const command = defineCommand({
  usage: '<name>',
  flags: {},
  completions: 'contexts',
  offline: true,
  prints: () => ['outcome'],
  options: (_flags, parsed) => only(parsed, 'context rm takes the name of a context'),
  run: async ({ io, print }, name) => {
    new ContextStore(io).remove(name);
    print.outcome(`Context ${name} removed\n`, { removed: name });
  },
});
