/** Provides what a command needs to read a large history: temporary snapshots, and the user's consent. */
import { once } from 'node:events';
import { type Advice, cause, explained, formatSize, hint, type Message, messageOf, warning } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { createInspector } from '../../operations/cluster/index.ts';
import { type CostlyWatch, type PastResources, TemporarySnapshots } from '../../operations/history/index.ts';
import { confirm } from '../io/confirm.ts';
import type { Io } from '../io/io.ts';
import { type LongWork, withLongWork } from '../io/long-work.ts';
import { temporarySpace } from '../io/spooled-output.ts';
import type { Context } from '../program/context.ts';
import { clusterAccess } from './cluster-access.ts';

export const temporarySnapshots = (io: Io, onProgress: (done: number, total: number) => void): TemporarySnapshots =>
  new TemporarySnapshots({ space: temporarySpace(io), onProgress });

interface Options {
  /** Is shown while the work lasts, for a command that has no progress bar of its own. */
  readonly activity?: string;
  /** A hint that says how this command can do without a large history. */
  readonly otherWay?: Advice;
  /** The signal of `io.interrupts()`, if the command has called it. It ends the wait for an answer. */
  readonly interrupts?: AbortSignal | undefined;
}

/** Runs `work`, and then removes the snapshots. A costly watch is announced once, and on a terminal needs a yes. */
export const withPast = <T>(
  context: Context,
  options: Options,
  work: (past: PastResources, progress: LongWork) => Promise<T>,
): Promise<T> =>
  withLongWork(context, options.activity, (progress) =>
    withResources(context, progress, options, (past) => work(past, progress)),
  );

async function withResources<T>(
  context: Context,
  progress: LongWork,
  { otherWay, interrupts }: Options,
  work: (past: PastResources) => Promise<T>,
): Promise<T> {
  const { io, settings } = context;
  const bar = progress.bar('snapshot', formatSize);
  using snapshots = temporarySnapshots(io, (done, total) => (done < total ? bar.update(done, total) : bar.clear()));
  const metrics = { access: clusterAccess(context), inspector: createInspector(settings.client) };
  let answer: Promise<void> | undefined;
  const ask = async (watch: CostlyWatch): Promise<void> => {
    const hints = [remedyText(watch), otherWay].flatMap((fix) => (fix === undefined ? [] : hint`${fix}`));
    context.report(costWarning(watch, hints));
    const asking = confirm(io, settings.yes, { text: 'Read the history anyway?' }).catch((cause: unknown) => {
      // As an OperationError, a no ends only the search if the history is needed just for a hint.
      throw new OperationError('not-confirmed', messageOf(cause), { cause });
    });
    await (interrupts === undefined ? asking : Promise.race([asking, once(interrupts, 'abort')]));
    interrupts?.throwIfAborted();
  };
  return await work({ snapshots, metrics, confirm: (watch) => (answer ??= progress.hiddenDuring(() => ask(watch))) });
}

export function costWarning(
  { revisions, scan, maxScans, obstacle }: CostlyWatch,
  hints: readonly Message[] = [],
): Message {
  const times = maxScans === 1 ? '' : `, up to ${maxScans.toLocaleString('en')} times`;
  const reason =
    obstacle.kind === 'denied'
      ? 'it needs the role root'
      : obstacle.kind === 'no-room'
        ? `${formatSize(obstacle.neededBytes)} cannot be written to ${obstacle.directory}`
        : `the server refuses it: ${obstacle.message}`;
  return explained(warning`reading this history may slow the cluster down`, [
    `etcd has to scan up to ${formatSize(Math.round(scan.bytes))} (${revisions.toLocaleString('en')} revisions)${times}`,
    'during each scan, writes wait and the member may need several times that much memory',
    cause`a snapshot would avoid the scans, but ${reason}`,
    ...hints,
  ]);
}

function remedyText({ obstacle }: CostlyWatch): string | undefined {
  if (obstacle.kind === 'denied') return 'run the command as a user with the role root';
  return obstacle.kind === 'no-room' ? 'set TMPDIR to a writable directory with room for the snapshot' : undefined;
}
