import { Spool } from '../../../base/files/spool.ts';
import type { Context } from '../../program/context.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, int64, uint } from '../../flags/index.ts';
import { spoolOptions } from '../../io/spooled-output.ts';
import { keyRange } from '../../command-parts/ranges.ts';
import { defineTwins, type Origin } from '../../command-parts/twins.ts';
import { selectionFlagsForKey, selectionOf, valueFlags, valueOptions } from '../../command-parts/values/flags.ts';
import { watchMethod } from '../../command-parts/values/printer.ts';
import type { Options } from './find.ts';
import { printHistory } from './print.ts';

const flags = {
  prefix: bool(false, 'show all keys that begin with the key'),
  diff: bool(
    false,
    'show the changed lines of each version; with -w json or yaml, each version includes its previous value',
  ),
  limit: uint(0, 'show only the newest N changes'),
  rev: int64(0n, 'show only the changes of this revision and later revisions'),
  keysOnly: bool(false, 'show the changes without their values'),
  managers: bool(false, 'print the field manager of each change of a Kubernetes object, even in a pipe'),
  ...selectionFlagsForKey,
  ...valueFlags,
} as const;

async function run(context: Context, options: Options & Origin): Promise<void> {
  using spool = new Spool(spoolOptions(context.io));
  await printHistory(context, { ...options, spool });
}

export const { command, snapshotCommand } = defineTwins({
  name: 'history',
  argument: 'key',
  flags,
  prints: ({ values }: Options) => [watchMethod(values)],
  options(key, values, { args, given }): Options {
    const { prefix, limit, diff, rev, keysOnly, managers } = values;
    const range = keyRange(key, { prefix, fromKey: false });
    const selection = selectionOf(values, given, args.length === 0 ? undefined : range);
    if (key === '' && args.length > 0 && !prefix) throw badArgs('the key is empty: add --prefix for all keys');
    if (rev < 0n) throw badArgs('--rev must not be negative');
    if (keysOnly && diff) throw badArgs('--keys-only cannot be combined with --diff, which compares values');
    return {
      range,
      selection,
      limit,
      fromRevision: rev,
      isDiff: diff,
      keysOnly,
      showsManagers: managers,
      values: valueOptions(values, given),
    };
  },
  run,
});
