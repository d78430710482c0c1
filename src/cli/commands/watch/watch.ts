import { defineCommand, type Invocation } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { bool, type FlagValues } from '../../flags/index.ts';
import { valueFlags, valueOptions, type ValueOptions } from '../../command-parts/values/flags.ts';
import { updatePrinter, watchMethod } from '../../command-parts/values/printer.ts';
import { follow } from './follow.ts';
import { checkEnvironment, watchFlags, watchOrder } from './request.ts';
import { checkUntilFlags, untilFlags, watchUntil } from './until.ts';

const flags = {
  interactive: bool(false, 'read watch requests from stdin', { short: 'i' }),
  ...watchFlags,
  ...untilFlags,
  ...valueFlags,
} as const;

interface Options {
  readonly flags: FlagValues<typeof flags>;
  readonly invocation: Invocation;
  readonly values: ValueOptions;
}

async function run(context: Context, { flags, invocation, values }: Options): Promise<void> {
  checkEnvironment(context.io.env);
  const printer = await updatePrinter(context, values);
  if (flags.interactive) {
    const { watchInteractively } = await import('./interactive.ts');
    return watchInteractively(context, (await context.client()).watch, printer);
  }
  const order = watchOrder(flags, invocation, context.io.env);
  if (flags.until !== '') return watchUntil(context, order, printer, flags);
  await follow(context, (await context.client()).watch, order, printer);
  throw new CliError(ExitCode.Interrupted, 'watch is canceled by the server');
}

export const command = defineCommand({
  usage: '[options] [key or prefix] [range_end] [--] [exec-command arg1 arg2 ...]',
  examples: [
    'etcdctl watch /app/ --prefix',
    'etcdctl watch /app/config -- systemctl reload app',
    'etcdctl watch /app/migrated --until=exists --timeout=1m',
  ],
  completions: 'keys',
  takesKey: true,
  mutatesCluster: false,
  flags,
  waits: true,
  variables: ['ETCDCTL_WATCH_KEY', 'ETCDCTL_WATCH_RANGE_END'],
  prints: ({ values }) => [watchMethod(values)],
  options: (flags, invocation): Options => {
    checkUntilFlags(flags);
    return { flags, invocation, values: valueOptions(flags, invocation.given) };
  },
  run,
});
