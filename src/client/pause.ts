import { Timer, withinLimits } from '../base/index.ts';
import { GrpcError, StatusCode } from '../protocol/grpc/index.ts';
import type { CallBounds } from './api.ts';

/** Returns the error if the deadline has passed or the signal has fired, else undefined. */
export function boundsError({ deadline, signal }: CallBounds): GrpcError | undefined {
  if (signal?.aborted) return new GrpcError(StatusCode.Canceled, 'context canceled', { unprocessed: true });
  if (deadline?.hasPassed) {
    return new GrpcError(StatusCode.DeadlineExceeded, 'context deadline exceeded', { unprocessed: true });
  }
  return undefined;
}

/**
 * Waits for a promise, but rejects with GrpcError if the deadline passes or the signal fires first. The promise itself
 * is not cancelled, because other callers may share it.
 */
export const within = <T>(promise: Promise<T>, bounds: CallBounds): Promise<T> =>
  withinLimits(promise, bounds, () => boundsError(bounds));

/** Sleeps. Rejects with GrpcError if the deadline passes or the signal fires first. */
export async function pause(ms: number, bounds: CallBounds = {}): Promise<void> {
  const slept = Promise.withResolvers<void>();
  using _timer = new Timer(ms, slept.resolve);
  await within(slept.promise, bounds);
}

/** Varies a duration by up to 10 % in either direction, so that many clients do not retry at the same moment. */
export const jittered = (ms: number): number => ms * (0.9 + 0.2 * Math.random());
