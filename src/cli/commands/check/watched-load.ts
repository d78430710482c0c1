import { onAbort, onRelease, Timer } from '../../../base/index.ts';
import type { Context } from '../../program/context.ts';
import { progressBar } from '../../io/progress.ts';
import type { LoadResult } from './latencies.ts';
import type { LoadPlan } from './load.ts';
import { runSpread } from './threads.ts';

/** How long to wait for outstanding responses after the last put has been sent. */
const graceMs = 30_000;

/**
 * Runs a load and shows a progress bar, until the load is complete or the user interrupts it. Then
 * waits up to 30 seconds for outstanding responses.
 */
export async function runWatched(
  context: Context,
  label: string,
  plan: LoadPlan,
  threads: number,
  interrupted: AbortSignal,
): Promise<LoadResult> {
  const { supply } = plan;
  const total = supply.kind === 'count' ? supply.total : (supply.perSecond * supply.forMs) / 1000;
  using bar = progressBar(context, label);
  let puts = 0;
  const abandon = new AbortController();
  let timer: Timer | undefined;
  using _timer = onRelease(() => timer?.cancel());
  const abandonAfter = (ms: number): void => {
    timer?.cancel();
    timer = new Timer(ms, () => abandon.abort());
  };
  using _listener = onAbort(interrupted, () => abandonAfter(graceMs));
  if (supply.kind === 'rate') abandonAfter(supply.forMs + graceMs);
  bar.update(0, total);
  return await runSpread(context, plan, threads, {
    stop: interrupted,
    abandon: abandon.signal,
    answered: (count) => bar.update((puts += count), total),
  });
}
