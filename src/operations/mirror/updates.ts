import { rawText, warning } from '../../base/index.ts';
import type { WatchApi, WatchUpdate } from '../../client/index.ts';
import { type Event, Event_EventType } from '../../protocol/wire/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { isBehind, isUnfinished } from '../../client/watch/gaps.ts';
import { joined } from './gather.ts';
import type { Rename } from './rename.ts';
import { SideError } from './side.ts';
import type { Change, Mirror } from './types.ts';
import { writeChanges } from './write.ts';

/**
 * The maximum number of times that a watch is reopened because its member is behind. After that, the mirror waits for
 * the member to catch up.
 */
const MAX_REOPENINGS = 5;
const REOPEN_MS = 100;

/** Watches the source's prefix from a revision on. "Created" responses are yielded only when the watch was resumed. */
export async function* watchSource(
  { source, sleep, onWarning }: Mirror,
  startRevision: bigint,
  options: Parameters<WatchApi['watch']>[1],
): AsyncGenerator<WatchUpdate, undefined> {
  const { key, range_end: rangeEnd } = source.range;
  let last: WatchUpdate | undefined;
  let reopenings = 0;
  /** Runs one watch. Returns true if a new watch has to take over. */
  async function* watchOnce(): AsyncGenerator<WatchUpdate, boolean> {
    const lastRevision = last?.events.at(-1)?.kv?.mod_revision;
    const spec = { key, rangeEnd, startRevision: lastRevision === undefined ? startRevision : lastRevision + 1n };
    let isFirst = true;
    for await (const update of source.client.watch.watch(spec, {
      ...options,
      ...(last !== undefined && { onCompactedStart: undefined }),
      yieldCreated: true,
      readAt: last?.header,
    })) {
      const isConfirmation = isFirst && update.created && !update.canceled;
      isFirst = false;
      if (isConfirmation && isBehind(update, source.revision)) {
        if (reopenings++ < MAX_REOPENINGS) return sleep(reopenings * REOPEN_MS).then(() => true);
        const behind = `at revision ${update.header?.revision}, not ${source.revision}`;
        onWarning(warning`the mirror watches a source member that is ${behind}: nothing is copied until it catches up`);
      }
      if (isConfirmation) continue;
      yield update;
      if (!isUnfinished(update)) continue;
      last = update;
      reopenings = 0;
      return true;
    }
    return false;
  }
  while (yield* watchOnce());
}

/**
 * Applies each revision in one transaction, so that its changes stay atomic. Returns the last revision, or undefined if
 * there were no events.
 */
export async function applyUpdate(mirror: Mirror, update: WatchUpdate): Promise<bigint | undefined> {
  const { source, rename, ownWrites, progress } = mirror;
  if (update.error !== undefined) throw new SideError('source', update.error);
  if (update.canceled) throw new OperationError('watch-ended', update.cancelReason);
  let reached: bigint | undefined;
  const revisions = byRevision(update.events, rename);
  // Go's mirror makes one revision at the destination for each revision of the source.
  for (const [revision, changes] of mirror.isPlain ? revisions : joined(revisions, mirror.maxTxnOps)) {
    ownWrites?.refuse(revision);
    await writeChanges(mirror, changes);
    progress.applied(changes.length);
    source.saw(revision);
    reached = revision;
  }
  if (reached !== undefined) progress.reached(reached, update.header?.revision ?? reached);
  return reached;
}

/**
 * Groups events by revision, and keeps only the last change of each key. With `del --from-key`, one transaction can
 * change a key twice, but etcd refuses a transaction that names a key twice.
 */
function byRevision(events: readonly Event[], rename: Rename): Map<bigint, Change[]> {
  const revisions = new Map<bigint, Map<string, Change>>();
  for (const { type, kv } of events) {
    if (kv === undefined) continue;
    const changes = revisions.getOrInsertComputed(kv.mod_revision, () => new Map());
    changes.set(rawText(kv.key), {
      key: rename(kv.key),
      value: type === Event_EventType.DELETE ? undefined : kv.value,
    });
  }
  return new Map([...revisions].map(([revision, changes]) => [revision, [...changes.values()]]));
}
