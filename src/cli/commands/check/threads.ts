import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { type Detail, messageOf } from '../../../base/index.ts';
import type { Context } from '../../program/context.ts';
import { commandError } from '../../errors/errors.ts';
import { Latencies, type LoadResult, merge } from './latencies.ts';
import type { LoadPlan } from './load.ts';
import { divide, type LoadControl, runShare, type Share } from './share.ts';

/** Messages from a worker thread: puts completed since the last message, the final result, or a failure. */
export type FromThread =
  | { readonly kind: 'answered'; readonly puts: number }
  | { readonly kind: 'result'; readonly result: LoadResult }
  | { readonly kind: 'failed'; readonly message: string; readonly details: readonly Detail[] };

/** Messages to a worker thread. */
export type ToThread = 'stop' | 'abandon';

/**
 * Runs a load in this thread, or in several threads if the load needs more than one and the machine
 * has enough processors.
 * @throws {ClientError | CliError} if the cluster is unreachable at the start
 */
export async function runSpread(
  context: Context,
  plan: LoadPlan,
  threads: number,
  control: LoadControl,
): Promise<LoadResult> {
  const config = context.settings.client;
  const program = threadProgram();
  const count = Math.min(threads, availableParallelism());
  // A connection through kubectl (a tunnel) cannot be passed to a worker thread, so such a load runs in the main
  // thread.
  if (count === 1 || config.tunnel !== undefined || program === undefined) {
    return runShare({ plan, config }, { ...control, openClient: () => context.connect({}) });
  }
  return mergeThreads(divide(plan, count).map((part) => runThread(program, { plan: part, config }, control)));
}

/**
 * Waits for all threads. A thread that fails, for example while it connects, counts as an error of the load, because
 * the caller still has to delete the keys of the other threads.
 * @throws the error of the first thread if every thread fails
 */
export async function mergeThreads(threads: readonly Promise<LoadResult>[]): Promise<LoadResult> {
  const outcomes = await Promise.allSettled(threads);
  const results = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? [outcome.value] : []));
  const errors = outcomes.flatMap((outcome): unknown[] => (outcome.status === 'rejected' ? [outcome.reason] : []));
  if (results.length === 0) throw errors[0];
  const failures = new Latencies();
  for (const error of errors) failures.failed(messageOf(error));
  return merge([...results, failures.result(0)]);
}

/** The path of the thread's program in the standalone build, inserted by the build. */
declare const __CHECK_THREAD__: string | undefined;

/**
 * Returns the path of the thread's program, which is next to the bundle. Returns undefined when
 * running from source: the load then uses one thread.
 */
function threadProgram(): string | undefined {
  if (typeof __CHECK_THREAD__ === 'string') return __CHECK_THREAD__;
  const here = import.meta.filename;
  return here.endsWith('.ts') ? undefined : join(dirname(here), 'check-thread.cjs');
}

function runThread(program: string, share: Share, { stop, abandon, answered }: LoadControl): Promise<LoadResult> {
  return new Promise((resolve, reject) => {
    const thread = new Worker(program, { workerData: share });
    const post = (word: ToThread): void => thread.postMessage(word, []);
    const postStop = (): void => post('stop');
    const postAbandon = (): void => post('abandon');
    stop.addEventListener('abort', postStop);
    abandon.addEventListener('abort', postAbandon);
    if (stop.aborted) postStop();
    thread.on('message', (message: FromThread) => {
      if (message.kind === 'answered') answered(message.puts);
      else if (message.kind === 'result') resolve(message.result);
      else reject(commandError(message.message, message.details));
    });
    thread.on('error', reject);
    thread.on('exit', (code) => {
      stop.removeEventListener('abort', postStop);
      abandon.removeEventListener('abort', postAbandon);
      reject(new Error(`a load-generating thread exited with exit code ${code}`)); // no effect after a result
    });
  });
}
