import { inputLimits, sleep, systemClock, warning } from '../../../base/index.ts';
import { asUtf8 } from '../../../base/text/saved-stream.ts';
import type { WatchApi } from '../../../client/index.ts';
import { firstRelease } from '../../../protocol/wire/releases.ts';
import type { Context } from '../../program/context.ts';
import { badArgs, invalidInput } from '../../errors/errors.ts';
import { FlagError, parseFlags } from '../../flags/index.ts';
import { LineReader } from '../../io/input.ts';
import { versionWithout } from '../../command-parts/server-version.ts';
import { splitShellArgs } from '../../command-parts/split-shell-args.ts';
import type { UpdatePrinter } from '../../command-parts/values/print.ts';
import { follow, specFor, watchedBatches, withBacklog } from './follow.ts';
import { InvalidRange, watchFlags, type WatchOrder, watchOrder } from './request.ts';

const MAX_WATCHES = 10_000;
/** Each watch that tracks its progress costs the member one request per second. */
const MAX_TRACKED_WATCHES = 100;
const MS_PER_PROGRESS_REQUEST = 1;
/**
 * Progress requests may run ahead of their rate limit by this many milliseconds before reading stdin pauses. A short
 * burst of requests is therefore not delayed.
 */
const PROGRESS_BURST_MS = 100;

/**
 * Reads `watch …` and `progress` lines. Watches run in parallel while further lines are read. Like
 * etcdctl, it only ends with an error: exit code 3 at the end of input, 128 for an invalid line.
 */
export function watchInteractively(context: Context, watch: WatchApi, printer: UpdatePrinter): Promise<never> {
  const lines = new LineReader(asUtf8(context.io.stdin), inputLimits.watchLine);
  let watches = 0;
  const requestProgress = progressRequester(context, watch);
  let hasFailed = false;
  return new Promise((_, reject) => {
    const fail = (error: unknown): void => {
      hasFailed = true;
      reject(error);
    };
    const read = async (): Promise<void> => {
      for (;;) {
        const line = await lines.next();
        if (hasFailed) return;
        if (line === undefined) throw invalidInput('error reading watch request line: EOF');
        const order = readLine(context, line);
        if (order === 'progress') await requestProgress(watches);
        if (order === 'progress' || order === undefined) continue;
        if (++watches > MAX_WATCHES) throw invalidInput(`the input has more than ${MAX_WATCHES} watch requests`);
        const batches = watchedBatches(context, watch, specFor(order.spec, printer), watches <= MAX_TRACKED_WATCHES);
        // A watch that the server cancelled does not end the session.
        follow(context, withBacklog(context, batches, order.exec), { printer, exec: order.exec }).catch(fail);
      }
    };
    read().catch(fail);
  });
}

/**
 * Limits the rate of progress requests. Nothing waits for their responses, so endless input would otherwise queue
 * requests faster than they can be sent. Each watch sends its own request.
 */
function progressRequester(context: Context, watch: WatchApi): (watches: number) => Promise<void> {
  let nextMs: number | undefined;
  return async (watches) => {
    if (nextMs === undefined) void warnWithoutProgress(context);
    const nowMs = systemClock.nowMs();
    const dueMs = Math.max(nextMs ?? nowMs, nowMs);
    nextMs = dueMs + Math.max(1, watches) * MS_PER_PROGRESS_REQUEST;
    if (dueMs - nowMs > PROGRESS_BURST_MS) await sleep(dueMs - nowMs);
    watch.requestProgress();
  };
}

function readLine(context: Context, line: string): WatchOrder | 'progress' | undefined {
  const words = splitShellArgs(line);
  switch (words[0]) {
    case undefined:
      context.report(`Invalid command: ${line} (watch and progress supported)`);
      return undefined;
    case 'progress':
      return 'progress';
    case 'watch':
      return readWatch(context, line, words.slice(1));
    default:
      context.report(`Invalid command ${line} (only support watch)`);
      return undefined;
  }
}

/** Warns if the server is too old for progress requests, because such a server silently ignores them. */
async function warnWithoutProgress(context: Context): Promise<void> {
  const version = await versionWithout(context, 'progressRequest').catch(() => undefined);
  if (version !== undefined)
    context.report(warning`progress needs etcd ${firstRelease('progressRequest')} or later, not ${version}`);
}

function readWatch(context: Context, line: string, words: readonly string[]): WatchOrder | undefined {
  if (words.length === 0 && (context.io.env['ETCDCTL_WATCH_KEY'] ?? '') === '') {
    context.report(`Invalid command ${line} (command type or key is not provided)`);
    return undefined;
  }
  try {
    const parsed = parseFlags(watchFlags, words);
    if (parsed.kind === 'help') throw badArgs('pflag: help requested');
    return watchOrder(parsed.values, parsed, context.io.env, true);
  } catch (error) {
    if (error instanceof FlagError) throw badArgs(error.message);
    if (!(error instanceof InvalidRange)) throw error;
    context.report(`Invalid command ${line} (${error.message})`);
    return undefined;
  }
}
