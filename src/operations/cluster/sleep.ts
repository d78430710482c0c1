import { MAX_TIMER_MS } from '../../base/index.ts';

/** Waits for `durationMs`, of any length. Returns early, without an error, when `signal` is aborted. */
export async function sleep(durationMs: number, signal?: AbortSignal): Promise<void> {
  for (let leftMs = durationMs; leftMs > 0; leftMs -= MAX_TIMER_MS) {
    if (signal?.aborted) return;
    await new Promise<void>((resolve) => {
      const wake = (): void => {
        clearTimeout(timer);
        signal?.removeEventListener('abort', wake);
        resolve();
      };
      const timer = setTimeout(wake, Math.min(leftMs, MAX_TIMER_MS));
      signal?.addEventListener('abort', wake);
    });
  }
}
