import { assert, formatMs, systemClock } from '../../../base/index.ts';
import type { Event } from '../../../protocol/wire/index.ts';
import type { Context } from '../../program/context.ts';
import { badArgs, badFeature, CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { duration, type FlagValues, string } from '../../flags/index.ts';
import type { UpdatePrinter } from '../../command-parts/values/print.ts';
import { follow } from './follow.ts';
import type { WatchOrder } from './request.ts';

export const untilFlags = {
  until: string(
    '',
    'exit once the key exists (exists) or is gone (delete); for a range, once any key exists or all keys are gone',
    {
      values: ['exists', 'delete'],
    },
  ),
  timeout: duration('0s', 'how long to wait with --until (0: no limit)'),
} as const;

type UntilFlags = FlagValues<typeof untilFlags>;

/** @throws {CliError} exit code 4 for an unknown state, 128 for a flag that would have no effect */
export function checkUntilFlags(flags: UntilFlags & { readonly interactive: boolean; readonly rev: bigint }): void {
  const { until, timeout, interactive, rev } = flags;
  if (timeout < 0) throw badArgs('--timeout must not be negative');
  if (until === '' && timeout > 0) throw badArgs('--timeout requires --until');
  if (until === '') return;
  if (until !== 'exists' && until !== 'delete') throw badFeature(`--until must be exists or delete, not "${until}"`);
  if (interactive || rev !== 0n) throw badArgs('--until cannot be combined with --interactive or --rev');
}

/**
 * Watches until the range has a key (`exists`) or is empty (`delete`). Returns at once if that is already true.
 * @throws {CliError} exit code 1 after `--timeout`, which includes connecting and logging in
 */
export async function watchUntil(
  context: Context,
  order: WatchOrder,
  printer: UpdatePrinter,
  { until, timeout }: UntilFlags,
): Promise<void> {
  let state = 'the cluster has not answered';
  const wait = async (): Promise<void> => {
    const { kv, watch } = await context.client();
    const { key, rangeEnd = new Uint8Array() } = order.spec;
    const { header, count } = await kv.range({ key, range_end: rangeEnd, count_only: true }, context.explicitBounds);
    assert(header !== undefined, 'a response has a header');
    let keys = count;
    const isReached = (): boolean => (until === 'exists' ? keys > 0n : keys === 0n);
    if (isReached()) return;
    state = until === 'exists' ? 'there is no such key' : 'the key is still there';
    const spec = { ...order.spec, startRevision: header.revision + 1n };
    await follow(
      context,
      watch,
      { ...order, spec },
      printer,
      ({ events }) =>
        events.some((event, index) => {
          keys += changeOf(event);
          // Check only after the last event of a transaction, because clients never see the state between its events.
          return events[index + 1]?.kv?.mod_revision !== event.kv?.mod_revision && isReached();
        }),
      // End the watch if the cluster is restored from a snapshot. The running count of keys would then be wrong, and
      // the cluster may never reach the watched revision.
      { endOnRestore: true, checksStart: true, readAt: header },
    );
    if (!isReached()) throw new CliError(ExitCode.Interrupted, 'watch is canceled by the server');
  };
  if (timeout === 0) return wait();
  return new Promise((resolve, reject) => {
    const expire = (): void => reject(new CliError(ExitCode.Error, `${state} after ${formatMs(timeout)}`));
    wait().finally(systemClock.after(timeout, expire)).then(resolve, reject);
  });
}

/** By how much an event changes the number of keys. */
function changeOf({ type, kv }: Event): bigint {
  if (type === 1) return -1n;
  return kv?.version === 1n ? 1n : 0n;
}
