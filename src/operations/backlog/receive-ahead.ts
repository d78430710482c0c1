import { assert, builtins, type Message } from '../../base/index.ts';
import type { WatchUpdate } from '../../client/index.ts';
import { WatchResponse } from '../../protocol/wire/services/watch.ts';
import { Backlog, type BacklogSpace } from './backlog.ts';

/** A queue of updates. Their headers and events go into a backlog. */
class UpdateQueue<Update extends WatchUpdate> {
  readonly backlog: Backlog;
  /** The other fields of the updates. They rarely change, so consecutive updates share an entry. */
  readonly #shapes: { readonly shape: Update; count: number }[] = [];

  constructor(space: BacklogSpace) {
    this.backlog = new Backlog(space);
  }

  push(update: Update): void {
    const shape = { ...update, header: undefined, events: [] };
    const last = this.#shapes.at(-1);
    if (last !== undefined && builtins.util.isDeepStrictEqual(last.shape, shape)) last.count += 1;
    else this.#shapes.push({ shape, count: 1 });
    const { header, events } = update;
    this.backlog.push(WatchResponse.encode({ ...EMPTY_RESPONSE, header, events: [...events] }).finish());
  }

  shift(): Update | undefined {
    const record = this.backlog.shift();
    if (record === undefined) return undefined;
    const [first] = this.#shapes;
    assert(first !== undefined, 'each record has a shape');
    if (--first.count === 0) this.#shapes.shift();
    const { header, events } = WatchResponse.decode(record);
    return { ...first.shape, header, events };
  }
}

const EMPTY_RESPONSE = WatchResponse.decode(new Uint8Array());

/**
 * Keeps receiving a watch while its consumer is busy. etcd holds no events for a client that does not read, but looks
 * them up in the history later, which a compaction may have removed by then. If the watch fails, the backlog is yielded
 * first, and then the error is thrown.
 * @param onWarning called when the backlog is full, once until the consumer has caught up
 */
export async function* receiveAhead<Update extends WatchUpdate>(
  updates: Iterable<Update> | AsyncIterable<Update>,
  space: BacklogSpace,
  onWarning: (message: Message) => void,
): AsyncGenerator<Update, undefined> {
  const queue = new UpdateQueue<Update>(space);
  const state = { isDone: false, hasWarned: false };
  /** Set while the consumer waits. It gets the next update directly, or undefined at the end. */
  let handOver: ((update?: Update) => void) | undefined;
  let resume: (() => void) | undefined;

  async function receive(): Promise<void> {
    for await (const update of updates) {
      if (state.isDone) return;
      if (handOver === undefined) queue.push(update);
      else handOver(update);
      handOver = undefined;
      if (update.canceled) return;
      while (queue.backlog.isFull) {
        if (!state.hasWarned) onWarning(space.warning);
        state.hasWarned = true;
        await new Promise<void>((resolve) => (resume = resolve));
      }
    }
  }

  const receiving = receive();
  const end = (): void => {
    state.isDone = true;
    handOver?.();
  };
  receiving.then(end, end);
  try {
    for (;;) {
      let update = queue.shift();
      resume?.();
      state.hasWarned &&= update !== undefined;
      if (!state.isDone) update ??= await new Promise<Update | undefined>((resolve) => (handOver = resolve));
      if (update === undefined) break;
      yield update;
    }
    await receiving;
  } finally {
    state.isDone = true;
    queue.backlog.clear();
    resume?.();
  }
}
