import { childController } from '../signals.ts';
import { Timer } from './timer.ts';

/** Runs `work`. After the timeout, aborts its signal and throws the result of `failure`, without waiting for the work. */
export async function withTimeLimit<T>(
  timeoutMs: number,
  failure: () => Error,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const stop = childController();
  const expired = Promise.withResolvers<never>();
  using _timer = new Timer(timeoutMs, () => {
    expired.reject(failure());
    stop.abort();
  });
  return await Promise.race([expired.promise, work(stop.signal)]);
}
