import { Timer } from '../../base/index.ts';
import type { CallOptions } from './types.ts';

export interface BoundsListener {
  deadlinePassed(): void;
  aborted(reason: unknown): void;
}

/** Watches the deadline and the abort signal of a call. Returns a function that stops watching. */
export function watchBounds({ deadline, signal }: CallOptions, listener: BoundsListener): () => void {
  const timer = deadline?.isFinite === true ? new Timer(deadline, () => listener.deadlinePassed()) : undefined;
  const onAbort = (): void => listener.aborted(signal?.reason);
  signal?.addEventListener('abort', onAbort, { once: true });
  return () => {
    timer?.cancel();
    signal?.removeEventListener('abort', onAbort);
  };
}
