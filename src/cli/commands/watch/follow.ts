import { explained, warning } from '../../../base/index.ts';
import type { WatchApi, WatchSpec, WatchUpdate } from '../../../client/index.ts';
import { type Event, Event_EventType } from '../../../protocol/wire/index.ts';
import type { Context } from '../../program/context.ts';
import { CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { showsRemarks } from '../../io/audience.ts';
import type { UpdatePrinter } from '../../command-parts/values/print.ts';
import { temporarySpace } from '../../io/spooled-output.ts';
import { BacklogSpace } from '../../../operations/backlog/backlog.ts';
import { receiveAhead } from '../../../operations/backlog/receive-ahead.ts';
import { Debouncer, runCommand, Runs } from './exec.ts';

/** An update of the watch, or events that a read of the range has given. */
export interface Batch extends WatchUpdate {
  readonly read?: {
    readonly isFirst: boolean;
    /** The number of keys in the range. It is set only in the last batch of a read. */
    readonly keys: number | undefined;
  };
  /** There is no event to print, but the command must run, and gets this event. */
  readonly standIn?: Event;
}

export type Batches = Iterable<Batch> | AsyncIterable<Batch>;

/** What is done with the events. */
export interface Handling {
  readonly printer: UpdatePrinter;
  /** Empty if there is no command. */
  readonly exec: readonly string[];
  readonly only?: string;
  readonly debounce?: number;
  readonly runs?: Runs;
}

export const canceledByServer = (): CliError => new CliError(ExitCode.Interrupted, 'watch is canceled by the server');

export const specFor = (spec: WatchSpec, { needsPrevious }: UpdatePrinter): WatchSpec =>
  needsPrevious ? { ...spec, prevKv: true } : spec;

/** Yields the updates of a watch until the server cancels it. */
export function watchedBatches(
  context: Context,
  watch: WatchApi,
  spec: WatchSpec,
  tracksProgress = true,
): AsyncIterable<Batch> {
  const warn = (revision: bigint): void =>
    context.report(
      warning`the history is compacted at revision ${revision}; this watch may miss the deletions of that revision`,
    );
  // A script that starts at the compacted revision gets no line that Go's etcdctl does not print.
  return watch.watch(spec, { onCompactedStart: showsRemarks(context) ? warn : undefined, tracksProgress });
}

/** The watches of an interactive session share their limits. */
const spaces = new WeakMap<Context, BacklogSpace>();

/** Keeps receiving while a command runs. Without a command, the printed events wait in the queue of stdout instead. */
export function withBacklog(context: Context, batches: Batches, exec: readonly string[]): Batches {
  if (exec.length === 0) return batches;
  const space = spaces.getOrInsertComputed(context, () => new BacklogSpace(temporarySpace(context.io)));
  return receiveAhead(batches, space, (message) => context.report(message));
}

/** Applies --only. The server could filter too, but --initial and --until need all events to know the keys. */
export function selected(events: readonly Event[], only = ''): readonly Event[] {
  if (only === '') return events;
  return events.filter(({ type }) => (type === Event_EventType.PUT) === (only === 'put'));
}

/**
 * Prints the batches, and runs the command for their events.
 * @throws {SilentExit} exit code 1 if the command fails
 */
export function follow(context: Context, batches: Batches, handling: Handling): Promise<void> {
  const { debounce = 0 } = handling;
  if (debounce === 0) return handle(context, batches, handling, (run) => run());
  return new Promise((resolve, reject) => {
    const debouncer = new Debouncer(debounce, reject);
    const handleAll = async (): Promise<void> => {
      try {
        await handle(context, batches, handling, (run) => debouncer.schedule(run));
      } finally {
        await debouncer.flush();
      }
    };
    handleAll().then(resolve, reject);
  });
}

async function handle(
  context: Context,
  batches: Batches,
  { printer, exec, only, debounce = 0, runs = new Runs() }: Handling,
  start: (run: () => Promise<void>) => void | Promise<void>,
): Promise<void> {
  const pending = context.io.stdout.pending?.();
  let hasWarned = false;
  for await (const batch of batches) {
    hasWarned &&= pending?.bytes !== 0;
    const { canceled, isProgressNotify, standIn } = batch;
    const revision = batch.header?.revision ?? 0n;
    const events = selected(batch.events, only);
    if (canceled) noteCancellation(context, batch);
    if (isProgressNotify) context.print.outcome(`progress notify: ${revision}\n`);
    if (events.length > 0 || canceled || isProgressNotify)
      await printer.print({ ...batch, events }, batch.read !== undefined);
    if (pending?.isFull) {
      if (!hasWarned) context.report(pending.warning);
      hasWarned = true;
      while (pending.isFull) await pending.progress();
    }
    if (exec.length === 0) continue;
    // The command writes to the same stdout. As in Go, its output has to come after its event.
    if (pending !== undefined) while (pending.bytes > 0) await pending.progress();
    const causes = standIn === undefined ? events : [standIn];
    for (const event of debounce > 0 ? causes.slice(-1) : causes)
      await start(runs.plan((stop) => runCommand(context, exec, revision, event, { stop, isBurst: debounce > 0 })));
  }
}

function noteCancellation(context: Context, { cancelReason, error }: WatchUpdate): void {
  context.report(explained(`watch was canceled (${cancelReason})`, error?.details ?? []));
}
