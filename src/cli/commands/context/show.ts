import { etcdctl, hint } from '../../../base/index.ts';
import { ContextStore, readEntry } from '../../connection/contexts/index.ts';
import { defineCommand } from '../../program/command.ts';
import { badArgs, commandError } from '../../errors/errors.ts';
import { globalFlags } from '../../connection/index.ts';
import { contextReport } from './report.ts';
import { informOfVariables } from './variables.ts';

export const command = defineCommand({
  usage: '[name]',
  flags: { context: globalFlags.context },
  completions: 'contexts',
  offline: true,
  prints: () => ['report'],
  options: (flags, { args }) => {
    if (args.length > 1) throw badArgs('context show takes the name of one context');
    return args[0] ?? (flags.context || undefined);
  },
  run: async (context, typed) => {
    const store = new ContextStore(context.io);
    const name = typed ?? (context.io.env['ETCDCTL_CONTEXT'] || store.current);
    if (name === '') {
      throw commandError('no current context is set', [
        hint`to list the contexts: ${etcdctl`context ls`}`,
        hint`to select one: ${etcdctl`context use NAME`}`,
      ]);
    }
    context.print.report(contextReport(readEntry(store, name)));
    if (typed === undefined) informOfVariables(context);
  },
});
