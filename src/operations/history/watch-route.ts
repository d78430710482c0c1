/**
 * Reads past changes with a watch. If a watch asks for previous versions, etcd loads all of them at once, and one small
 * deletion can replace gigabytes. So they are usually read afterwards, a few at a time.
 */
import { rawText } from '../../base/index.ts';
import { isCompacted } from '../../client/pages/pages.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { copyOf, DELETE, PUT } from './collector.ts';
import { isCompactedAt, readCompacted, replay, type Visit } from './replay.ts';
import { type Question, type Route, watchedOf } from './route.ts';
import type { Store } from './store.ts';

/** So many reads at a time are gentle whatever their values are. */
const PARALLEL_READS = 16;

interface Options {
  readonly store: Store;
  readonly signal: AbortSignal | undefined;
  /** If false, the changes are kept in memory until their previous versions are read. */
  readonly serverSendsPrevious: boolean;
  readonly prefersAllKeys?: boolean;
  /** May return a route that is faster than reading the previous versions of so many keys. */
  readonly fasterRoute?: (keys: number) => Promise<Route | undefined>;
}

/** A put, or a deletion, which has the version 0. */
interface Change {
  readonly kv: KeyValue;
  /** The version that the change has replaced, or `unread` if that version is needed and older than the watch. */
  readonly previous: KeyValue | 'unread' | undefined;
}

/** From an old revision, this stalls the cluster, so let `PastReader` choose. */
export function watchRoute(options: Options, question: Question): Route {
  const { store, signal, serverSendsPrevious, prefersAllKeys = false, fasterRoute } = options;
  const { range, start, withPrevious, mayStartAtCompaction } = question;

  async function watch(asked: Question, visit: Visit): Promise<bigint | undefined> {
    const cutAt = await replay(store, { ...watchedOf(asked), prefersAllKeys }, start, signal, visit);
    if (cutAt !== undefined || mayStartAtCompaction || start <= 1n) return cutAt;
    // etcd accepts a watch at the compacted revision. Only a check after its scan cannot miss such a compaction.
    if (!(await isCompactedAt(store, range, start - 1n))) return undefined;
    return (await readCompacted(store, range, signal)) === start ? start : undefined;
  }

  async function watchThenRead(visit: Visit): Promise<bigint | undefined> {
    const changes: Change[] = [];
    const latest = new Map<string, KeyValue>();
    const cutAt = await watch({ ...question, withPrevious: undefined }, (_type, sent) => {
      const kv = copyOf(sent);
      const name = rawText(kv.key);
      const isNeeded = kv.version === 0n ? withPrevious === 'all' : kv.version > 1n;
      changes.push({ kv, previous: isNeeded ? (latest.get(name) ?? 'unread') : undefined });
      latest.set(name, kv);
    });
    if (cutAt !== undefined) return cutAt;
    const faster = await fasterRoute?.(changes.filter(({ previous }) => previous === 'unread').length);
    if (faster !== undefined) return faster.replay(visit);
    try {
      for (const batch of batchesOf(changes)) {
        const replaced = await Promise.all(batch.map(previousOf));
        batch.forEach(({ kv }, at) => visit(kv.version === 0n ? DELETE : PUT, kv, replaced[at]));
      }
      return undefined;
    } catch (error) {
      if (!isCompacted(error)) throw error;
      return readCompacted(store, range, signal);
    }
  }

  async function previousOf({ kv, previous }: Change): Promise<KeyValue | undefined> {
    if (previous !== 'unread') return previous;
    try {
      return (await store.range({ key: kv.key, revision: kv.mod_revision - 1n })).kvs.at(0);
    } catch (error) {
      if (isCompacted(error) && mayStartAtCompaction && kv.mod_revision === start) return undefined;
      throw error;
    }
  }

  return {
    isExact: false,
    replay: (visit) => (withPrevious && !serverSendsPrevious ? watchThenRead(visit) : watch(question, visit)),
  };
}

function* batchesOf(changes: readonly Change[]): Generator<readonly Change[], undefined> {
  let batch: Change[] = [];
  let reads = 0;
  for (const change of changes) {
    batch.push(change);
    if (change.previous !== 'unread' || ++reads % PARALLEL_READS !== 0) continue;
    yield batch;
    batch = [];
  }
  yield batch;
}
