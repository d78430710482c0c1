import { prefixEnd } from '../../base/index.ts';
import { Event_EventType, type KeyValue, type RangeResponse, type ResponseHeader } from '../../protocol/wire/index.ts';
import type { WatchSpec } from '../api.ts';
import { cancellationError } from './errors.ts';
import { directoryOf, oldest } from './queue.ts';
import type { ConcurrencyClient } from './session.ts';
import { untilAnswered } from './until-answered.ts';

interface Leader {
  readonly header: ResponseHeader | undefined;
  readonly kv: KeyValue;
}

/**
 * Observes an election without taking part: yields the leader, then each new leader and each newly proclaimed value.
 * Each result has the form of a Range response for the leader's key (without a count). Ends when `signal` fires or the
 * client is closed.
 * @throws ClientError when a request fails, ConcurrencyError when the server cancels a watch for a reason other than
 * compaction
 */
export async function* observe(
  client: ConcurrencyClient,
  name: string,
  signal: AbortSignal,
): AsyncGenerator<RangeResponse, undefined, undefined> {
  const directory = directoryOf(name);
  let shown: bigint | undefined;
  while (!signal.aborted) {
    const { header, kvs } = await untilAnswered(() => client.kv.range(oldest(directory), { signal }), { signal });
    const revision = header?.revision ?? 0n;
    const leader = kvs[0] === undefined ? await firstPut(client, directory, revision, signal) : { header, kv: kvs[0] };
    if (leader === 'lost') return;
    // After a compaction, and after a leader has resigned, the next iteration reads the leader again.
    if (leader === 'compacted') continue;
    if (leader.kv.mod_revision !== shown) yield asRange(leader);
    const end = yield* follow(client, leader, signal);
    if (end === 'lost') return;
    shown = end;
  }
}

/** Waits for the first candidate if the election has none. */
async function firstPut(
  client: ConcurrencyClient,
  directory: Uint8Array,
  revision: bigint,
  signal: AbortSignal,
): Promise<Leader | 'compacted' | 'lost'> {
  const spec: WatchSpec = { key: directory, rangeEnd: prefixEnd(directory), startRevision: revision + 1n };
  for await (const update of client.watch.watch(spec, { signal })) {
    if (update.compactRevision > 0n || update.isRestored) return 'compacted';
    if (update.canceled) throw cancellationError(update);
    const kv = update.events.find((event) => event.type !== Event_EventType.DELETE)?.kv;
    // Use the event's own revision in the header. The response may contain later events too, so its header's revision
    // may be too high.
    if (kv !== undefined) return { header: update.header && { ...update.header, revision: kv.mod_revision }, kv };
  }
  return 'lost';
}

/**
 * Yields each value that the leader proclaims, until the leader's key is deleted or a compaction or restore ends the
 * watch. Then returns the revision of the leader's last value. Returns 'lost' if the client ended the watch.
 */
async function* follow(
  client: ConcurrencyClient,
  { header, kv }: Leader,
  signal: AbortSignal,
): AsyncGenerator<RangeResponse, bigint | 'lost', undefined> {
  const startRevision = (header?.revision ?? 0n) + 1n;
  let shown = kv.mod_revision;
  for await (const update of client.watch.watch({ key: kv.key, startRevision }, { signal, checksStart: true })) {
    for (const event of update.events) {
      if (event.type === Event_EventType.DELETE) return shown;
      if (event.kv === undefined) continue;
      shown = event.kv.mod_revision;
      yield asRange({ header: update.header, kv: event.kv });
    }
    if (update.compactRevision > 0n || update.isRestored) return shown;
    if (update.canceled) throw cancellationError(update);
  }
  return 'lost';
}

const asRange = ({ header, kv }: Leader): RangeResponse => ({ header, kvs: [kv], more: false, count: 0n });
