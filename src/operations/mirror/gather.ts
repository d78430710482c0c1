/** Lets consecutive revisions of the source share a transaction. A request costs much more than a further change in it. */
import { rawText } from '../../base/index.ts';
import type { WatchUpdate } from '../../client/index.ts';
import { MAX_TXN_OPS } from '../guarded-writer/index.ts';
import type { Change } from './types.ts';

/** This is far below etcd's limit for a request, so that a revision is not split because of its neighbours. */
const MAX_SHARED_BYTES = 256 * 1024;

const hasOnlyEvents = ({ events, created, canceled }: WatchUpdate): boolean =>
  events.length > 0 && !created && !canceled;

/** Joins the events that arrive during a short wait, or until they fill a transaction. */
export async function* gathered(
  updates: AsyncGenerator<WatchUpdate, undefined>,
  wait: () => Promise<void>,
): AsyncGenerator<WatchUpdate, undefined> {
  let next: ReturnType<typeof updates.next> | undefined;
  try {
    for (;;) {
      let { value: update } = await (next ?? updates.next());
      if (update === undefined) return;
      next = undefined;
      const waited = wait();
      while (hasOnlyEvents(update) && update.events.length < MAX_TXN_OPS) {
        next = updates.next();
        // A failure of the watch is thrown after the events that came before it.
        const later = (await Promise.race([next, waited]).catch(() => undefined))?.value;
        if (later === undefined || !hasOnlyEvents(later)) break;
        update = { ...later, events: [...update.events, ...later.events] };
        next = undefined;
      }
      yield update;
    }
  } finally {
    // This waits for the pending read, which only the caller's signal ends.
    updates.return(undefined).catch(() => undefined);
  }
}

/** Joins whole revisions under the number of the last one. A key that changes again starts a new transaction. */
export function* joined(revisions: Map<bigint, Change[]>, maxTxnOps: number): Generator<[bigint, Change[]], undefined> {
  let [last, bytes, batch] = [0n, 0, new Map<string, Change>()];
  for (const [revision, changes] of revisions) {
    const size = changes.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0);
    const fits = batch.size + changes.length <= (maxTxnOps || MAX_TXN_OPS) && bytes + size <= MAX_SHARED_BYTES;
    if (batch.size > 0 && (!fits || changes.some(({ key }) => batch.has(rawText(key))))) {
      yield [last, [...batch.values()]];
      [bytes, batch] = [0, new Map()];
    }
    for (const change of changes) batch.set(rawText(change.key), change);
    [last, bytes] = [revision, bytes + size];
  }
  if (batch.size > 0) yield [last, [...batch.values()]];
}
