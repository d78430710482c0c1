import { bare, explained, hint, warning } from '../../../base/index.ts';
import { defineCommand, type Arguments } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { bool, type FlagValues } from '../../flags/index.ts';
import { valueFlags, valueOptions, type ValueOptions } from '../../command-parts/values/flags.ts';
import { updatePrinter, watchMethod } from '../../command-parts/values/printer.ts';
import { canceledByServer, follow, specFor, watchedBatches, withBacklog } from './follow.ts';
import { awaitsState, checkFlags, ownFlags } from './own-flags.ts';
import { replicatedBatches } from './replicated.ts';
import { checkEnvironment, watchFlags, watchOrder } from './request.ts';
import { watchUntil } from './until.ts';

const flags = {
  interactive: bool(false, 'read watch requests from stdin', { short: 'i' }),
  ...watchFlags,
  ...ownFlags,
  ...valueFlags,
} as const;

interface Options {
  readonly flags: FlagValues<typeof flags>;
  readonly parsed: Arguments;
  readonly values: ValueOptions;
}

async function run(context: Context, { flags, parsed, values }: Options): Promise<void> {
  checkEnvironment(context.io.env);
  const printer = await updatePrinter(context, values);
  if (flags.interactive) {
    const { watchInteractively } = await import('./interactive.ts');
    return watchInteractively(context, (await context.client()).watch, printer);
  }
  const order = watchOrder(flags, parsed, context.io.env);
  if (awaitsState(flags) && order.exec.length > 0) {
    context.report(
      explained(
        warning`the command after -- runs for each event, and not only once --until=${flags.until} is reached`,
        [hint`to run it once after the wait, write: ${bare(`watch … --until=${flags.until} && COMMAND`)}`],
      ),
    );
  }
  const spec = specFor(order.spec, printer);
  const handling = { printer, exec: order.exec, only: flags.only, debounce: flags.debounce };
  if (flags.until !== '') return watchUntil(context, spec, flags, handling);
  const batches = flags.initial
    ? replicatedBatches(context, spec, flags)
    : watchedBatches(context, (await context.client()).watch, spec);
  await follow(context, withBacklog(context, batches, order.exec), handling);
  throw canceledByServer();
}

export const command = defineCommand({
  usage: '[key or prefix] [range_end] [--] [exec-command arg1 arg2 ...]',
  completions: 'keys',
  takesKey: true,
  mutatesCluster: false,
  onlyReports: ({ flags, parsed: { args, argsBeforeDash = args.length } }) =>
    !flags.interactive && argsBeforeDash < args.length,
  runsLong: true,
  flags,
  waits: true,
  variables: ['ETCDCTL_WATCH_KEY', 'ETCDCTL_WATCH_RANGE_END'],
  prints: ({ values }) => [watchMethod(values)],
  options: (flags, parsed): Options => {
    checkFlags(flags, parsed.argsBeforeDash !== undefined);
    return { flags, parsed, values: valueOptions(flags, parsed.given) };
  },
  run,
});
