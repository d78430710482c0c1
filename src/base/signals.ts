import { setMaxListeners } from 'node:events';

/**
 * The signal of a call. One signal may end any number of calls, each of which listens to it while it lasts: Node would
 * warn of a leak from the eleventh on.
 */
export function sharedSignal(signal: AbortSignal | undefined): { readonly signal?: AbortSignal } {
  if (signal === undefined) return {};
  // Node 20 takes 0, its word for no limit, for a missing one when it is asked for the limit later.
  setMaxListeners(Number.MAX_SAFE_INTEGER, signal);
  return { signal };
}

/**
 * Returns a controller that also aborts with any of the signals. Aborting it removes its listeners from them.
 * Node.js before 20.3 has no `AbortSignal.any`.
 */
export function childController(...parents: readonly (AbortSignal | undefined)[]): AbortController {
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
  return child;
}
