import { ContextStore, readAnyEntry } from '../../connection/contexts/index.ts';
import { defineCommand } from '../../program/command.ts';
import { exactly } from '../../command-parts/arguments.ts';
import { contextListReport } from './report.ts';
import { informOfVariables } from './variables.ts';

export const command = defineCommand({
  usage: '',
  flags: {},
  offline: true,
  prints: () => ['report'],
  options: (_flags, parsed) => exactly(0, parsed, 'context ls takes no arguments'),
  run: async (context) => {
    const store = new ContextStore(context.io);
    context.print.report(contextListReport(store.names().map((name) => readAnyEntry(store, name))));
    informOfVariables(context);
  },
});
