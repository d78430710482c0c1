import { childController } from '../base/index.ts';
import { checkFields, type Rules } from './check.ts';
import { toEtcdError } from './errors.ts';
import { OneByOne } from './one-by-one.ts';
import type { CallOptions } from './options.ts';

/**
 * Returns an iterator over the items in the lists that `lists` yields. Nothing is requested before the first `next()`,
 * and `return()` cancels the pending request.
 * @param lists receives the options with a signal that also fires on `return()`
 * @param endsOnSignal `lists` ends without an error when the signal fires, so an item that it has yielded must not reject
 */
export function iterate<Options extends CallOptions, Raw extends object, Item>(
  options: Options,
  rules: Rules,
  lists: (options: Options & { readonly signal: AbortSignal }) => AsyncIterable<readonly Raw[]>,
  make: (raw: Raw) => Item,
  { endsOnSignal = false } = {},
): AsyncIterableIterator<Item> {
  let stop: AbortController | undefined;
  let isReturned = false;
  async function* run(): AsyncGenerator<readonly Raw[], undefined, undefined> {
    if (isReturned) return;
    checkFields('options', options, rules);
    using own = childController(options.signal);
    stop = own;
    try {
      yield* lists({ ...options, signal: stop.signal });
    } catch (error) {
      throw toEtcdError(error, options.signal);
    }
  }
  // The pages are read ahead, so no request may be left that would notice the signal.
  const makeUnlessAborted = (raw: Raw): Item => {
    if (!endsOnSignal) options.signal?.throwIfAborted();
    return make(raw);
  };
  return new OneByOne(run(), makeUnlessAborted, () => {
    isReturned = true;
    stop?.abort();
  });
}
