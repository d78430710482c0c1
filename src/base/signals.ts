import { setMaxListeners } from 'node:events';
import { onRelease, type Releasable } from './release.ts';

/**
 * Removes the signal's limit on listeners, and returns call options that contain the signal. Many calls may share one
 * signal, and Node would warn of a leak at the eleventh listener.
 */
export function sharedSignal(signal: AbortSignal | undefined): { readonly signal?: AbortSignal } {
  if (signal === undefined) return {};
  setMaxListeners(0, signal);
  return { signal };
}

/**
 * Returns a controller that is aborted when any parent signal is aborted. Aborting the controller removes its listeners
 * from the parents. Unlike the signal of `AbortSignal.any`, it can also be aborted by itself, which `using` does.
 */
export function childController(...parents: readonly (AbortSignal | undefined)[]): AbortController & Disposable {
  const child = new AbortController();
  sharedSignal(child.signal);
  for (const parent of parents) {
    if (parent?.aborted) child.abort(parent.reason);
    if (parent === undefined || child.signal.aborted) continue;
    const abort = (): void => child.abort(parent.reason);
    sharedSignal(parent);
    parent.addEventListener('abort', abort);
    child.signal.addEventListener('abort', () => parent.removeEventListener('abort', abort));
  }
  return Object.assign(child, { [Symbol.dispose]: () => child.abort() });
}

/** Calls `listener` at an abort of the signal, until the result is released. An earlier abort does not count. */
export function onAbort(signal: AbortSignal, listener: () => void): Releasable {
  signal.addEventListener('abort', listener);
  return onRelease(() => signal.removeEventListener('abort', listener));
}
