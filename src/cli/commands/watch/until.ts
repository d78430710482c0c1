import { assert, Deadline, formatMs, systemClock } from '../../../base/index.ts';
import { type CallBounds, ClientError, type WatchSpec } from '../../../client/index.ts';
import { putEvent } from '../../../client/watch/replica.ts';
import { type Event, Event_EventType, type ResponseHeader } from '../../../protocol/wire/index.ts';
import type { Context } from '../../program/context.ts';
import { commandError } from '../../errors/errors.ts';
import { Runs } from './exec.ts';
import {
  type Batch,
  type Batches,
  canceledByServer,
  follow,
  type Handling,
  selected,
  watchedBatches,
  withBacklog,
} from './follow.ts';
import { awaitsState, type OwnFlags } from './own-flags.ts';
import { absenceOf, batchOf, keyRangeOf, replicatedBatches } from './replicated.ts';

/** The last read comes after the timeout, so it must not take long. */
const LAST_READ_MS = 2000;

type Phase = 'connecting' | 'watching' | 'handling' | 'expired';

const UNMET: Readonly<Record<string, string>> = {
  exists: 'there is no such key',
  delete: 'the key is still there',
  change: 'no change was seen',
};

/**
 * Watches until the range has a key (`exists`), is empty (`delete`) or has changed (`change`). A state that holds at the
 * start prints nothing, but runs the command as the event would have that leads to that state.
 * @throws {CliError} exit code 1 after `--timeout`, which includes connecting and logging in
 */
export async function watchUntil(
  context: Context,
  spec: WatchSpec,
  flags: OwnFlags,
  handling: Handling,
): Promise<void> {
  const { until, timeout } = flags;
  let phase: Phase = 'connecting';
  let cancelTimer: (() => void) | undefined;

  async function* batches(): AsyncGenerator<Batch, undefined> {
    const source = withBacklog(context, await open(context, spec, flags), handling.exec);
    if (phase === 'connecting') phase = 'watching';
    const goal = new Goal(flags);
    for await (const batch of source) {
      if (phase === 'expired') return;
      const events = goal.reachedBy(batch);
      if (events === undefined) {
        phase = 'handling';
        yield batch;
        if (phase === 'handling') phase = 'watching';
        continue;
      }
      // The timeout limits the wait, and not the command that the wait was for.
      cancelTimer?.();
      const wasGone = until === 'delete' && events.length === 0;
      yield { ...batch, events, ...(wasGone && { standIn: absenceOf(spec, batch.header) }) };
      return;
    }
    throw canceledByServer();
  }

  const runs = new Runs();
  const expired = new Promise<Phase>((resolve) => {
    if (timeout > 0) cancelTimer = systemClock.after(timeout, () => resolve(phase));
  });
  const expiredWhile = await Promise.race([
    follow(context, batches(), { ...handling, runs }).finally(cancelTimer),
    expired,
  ]);
  if (expiredWhile === undefined) return;
  phase = 'expired';
  const isBehind = expiredWhile === 'handling' || runs.isBehind;
  await runs.stop();
  // A frozen or isolated member leaves the watch silent, so only a read can tell the state of the keys.
  const last = expiredWhile !== 'connecting' ? await lastRead(context, spec) : undefined;
  if (last && new Goal(flags).reachedBy(last)) {
    // With --initial, exit code 0 also says that the output has the state of all keys.
    if (flags.initial) throw commandError(`not all keys have arrived after ${formatMs(timeout)}`);
    // The read shows the event of one key. It cannot tell a command which keys of a range were deleted.
    const lacksEvents = until === 'delete' && Boolean(spec.rangeEnd?.length);
    if (isBehind || (lacksEvents && handling.exec.length > 0)) {
      const state = `--until=${until} is reached`;
      throw commandError(`${state}, but not all events were handled after ${formatMs(timeout)}`);
    }
    if (lacksEvents) return;
    return follow(context, [batchOf(last.header, [last.standIn ?? absenceOf(spec, last.header)])], handling);
  }
  throw commandError(`${last ? UNMET[until] : 'the cluster has not answered'} after ${formatMs(timeout)}`);
}

/** Reads one key of the range, which tells whether the range is empty. */
async function readState(
  context: Context,
  spec: WatchSpec,
  bounds: CallBounds,
): Promise<Batch & { header: ResponseHeader }> {
  const { header, kvs } = await (await context.client()).kv.range({ ...keyRangeOf(spec), limit: 1n }, bounds);
  assert(header !== undefined, 'a response has a header');
  const read = { isFirst: true, keys: kvs.length };
  return { ...batchOf(header, []), header, read, ...(kvs[0] && { standIn: putEvent(kvs[0]) }) };
}

const lastRead = (context: Context, spec: WatchSpec): Promise<Batch | undefined> =>
  readState(context, spec, { deadline: Deadline.after(LAST_READ_MS) }).catch((error: unknown) => {
    if (!(error instanceof ClientError)) throw error;
    return undefined;
  });

/** The first read proves that the cluster answers, and often makes a watch unnecessary. */
async function open(context: Context, spec: WatchSpec, flags: OwnFlags): Promise<Batches> {
  const { watch } = await context.client();
  const first = await readState(context, spec, context.explicitBounds);
  const { revision } = first.header;
  if (flags.initial) return replicatedBatches(context, spec, flags, revision);
  if (!awaitsState(flags))
    return watchedBatches(context, watch, { ...spec, startRevision: spec.startRevision || revision + 1n });
  return new Goal(flags).reachedBy(first) ? [first] : replicatedBatches(context, spec, flags, revision);
}

/** The condition of --until. */
class Goal {
  readonly #flags: OwnFlags;
  #keys = 0;
  #hasChanged = false;

  constructor(flags: OwnFlags) {
    this.#flags = flags;
  }

  /** If this batch reaches the goal, returns its events up to that point. */
  reachedBy({ events, read }: Batch): readonly Event[] | undefined {
    const { only } = this.#flags;
    if (read !== undefined) {
      this.#hasChanged ||= !read.isFirst && selected(events, only).length > 0;
      this.#keys = read.keys ?? this.#keys;
      return read.keys !== undefined && this.#isReached ? events : undefined;
    }
    for (const [index, event] of events.entries()) {
      this.#keys += changeOf(event);
      this.#hasChanged ||= selected([event], only).length > 0;
      // Check only after the last event of a transaction, because clients never see the state between its events.
      const endsRevision = events[index + 1]?.kv?.mod_revision !== event.kv?.mod_revision;
      if (endsRevision && this.#isReached) return events.slice(0, index + 1);
    }
    return undefined;
  }

  get #isReached(): boolean {
    const { until } = this.#flags;
    if (until === 'change') return this.#hasChanged;
    return until === 'exists' ? this.#keys > 0 : this.#keys === 0;
  }
}

/** By how much an event changes the number of keys. */
function changeOf({ type, kv }: Event): number {
  if (type === Event_EventType.DELETE) return -1;
  return kv?.version === 1n ? 1 : 0;
}
