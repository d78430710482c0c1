/** Reads the latest changes from the history, to see what is being written. */
import { allKeys, childController, Timer } from '../../base/index.ts';
import type { Event, KeyValue } from '../../protocol/wire/index.ts';
import type { AnsweringMember, MetricsDependencies } from '../cluster/index.ts';

export interface RecentWrites {
  readonly bytesPerRevision: number;
  /** How much history a revision adds on average. A new key adds none until it is changed or deleted. */
  readonly historyBytesPerRevision: number;
  /**
   * The key that received more than half of the written bytes. If no single key did, the longest prefix ending in a
   * slash that did.
   */
  readonly busiest: Uint8Array | undefined;
}

/** The bytes that the database stores beside each key and value: the revision, the version and bbolt's page entry. */
const RECORD_OVERHEAD_BYTES = 60;
/** Deeper levels of a key are ignored, so that a key with many slashes cannot cause quadratic work. */
const MAX_LEVELS = 16;

const keyOf = ({ kv }: Event): string => Buffer.from(kv?.key ?? []).toString('latin1');
export const recordSize = ({ key, value }: KeyValue): number => key.length + value.length + RECORD_OVERHEAD_BYTES;
const sizeOf = ({ kv }: Event): number => (kv === undefined ? 0 : recordSize(kv));
const totalSize = (events: readonly Event[]): number => events.reduce((sum, event) => sum + sizeOf(event), 0);

/**
 * @param revisions how many of the latest revisions to read; none of them may be compacted
 * @returns undefined if the user may not watch all keys, or a compaction came in between
 */
export async function readRecentWrites(
  { access }: MetricsDependencies,
  { client, status }: AnsweringMember,
  revisions: number,
): Promise<RecentWrites | undefined> {
  const last = status.header?.revision ?? 0n;
  const { key, range_end: rangeEnd } = allKeys();
  const spec = { key, rangeEnd, startRevision: last - BigInt(revisions) + 1n };
  using done = childController(access.freshBounds().signal);
  using _timer = new Timer(access.requestTimeoutMs, () => done.abort());
  const events: Event[] = [];
  for await (const update of client.watch.watch(spec, { signal: done.signal })) {
    for (const event of update.events) if ((event.kv?.mod_revision ?? 0n) <= last) events.push(event);
    if ((update.events.at(-1)?.kv?.mod_revision ?? 0n) < last) continue;
    return {
      bytesPerRevision: totalSize(events) / revisions,
      historyBytesPerRevision: totalSize(withoutNewKeys(events)) / revisions,
      busiest: busiestOf(events),
    };
  }
  return undefined;
}

function withoutNewKeys(events: readonly Event[]): Event[] {
  // A deletion has the version 0.
  const deleted = new Set(events.filter(({ kv }) => kv?.version === 0n).map(keyOf));
  return events.filter((event) => event.kv?.version !== 1n || deleted.has(keyOf(event)));
}

/** A few small writes since the last compaction do not show who has filled the database. */
const NEGLIGIBLE = { writes: 5, bytes: 10_000 };

function busiestOf(events: readonly Event[]): Uint8Array | undefined {
  if (events.length < NEGLIGIBLE.writes && totalSize(events) < NEGLIGIBLE.bytes) return undefined;
  const sizes = new Map<string, number>();
  for (const event of events) {
    const key = keyOf(event);
    const prefixes = [...key.matchAll(/(?<=.)\//gs)].slice(0, MAX_LEVELS).map(({ index }) => key.slice(0, index + 1));
    for (const name of new Set([...prefixes, key])) sizes.set(name, (sizes.get(name) ?? 0) + sizeOf(event));
  }
  const half = totalSize(events) / 2;
  const [longest] = [...sizes].filter(([, size]) => size > half).toSorted(([a], [b]) => b.length - a.length);
  return longest && Buffer.from(longest[0], 'latin1');
}
