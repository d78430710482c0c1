import { rawText } from '../../base/index.ts';
import type { WatchApi, WatchUpdate } from '../../client/index.ts';
import { type Event, Event_EventType, type Init, type RequestOp } from '../../wire/index.ts';
import { OperationError } from '../errors.ts';
import { sendInBatches } from '../transfer/batches.ts';
import { applyChange, type Change } from './align.ts';
import type { Rename } from './rename.ts';
import { SideError, withSideLabel } from './side.ts';
import type { Mirror } from './types.ts';

export const watchSource = (
  { source }: Mirror,
  startRevision: bigint,
  options: Parameters<WatchApi['watch']>[1],
): AsyncIterable<WatchUpdate> =>
  source.client.watch.watch({ key: source.range.key, rangeEnd: source.range.range_end, startRevision }, options);

/**
 * Applies each revision in one transaction, so that its changes stay atomic; in several if it exceeds `maxTxnOps` or a
 * limit of the destination. Returns the last revision; undefined without events.
 */
export async function applyUpdate(mirror: Mirror, update: WatchUpdate): Promise<bigint | undefined> {
  const { source, destination, rename, maxTxnOps, progress } = mirror;
  if (update.error !== undefined) throw new SideError('source', update.error);
  if (update.canceled) throw new OperationError('watch-ended', update.cancelReason);
  const send = async (batch: readonly Change[]): Promise<void> => {
    try {
      await destination.kv((kv, bounds) => kv.txn({ success: batch.map(requestOf) }, bounds));
    } catch (error) {
      // `sendInBatches` recognises a limit by the server's own error.
      throw error instanceof SideError ? error.cause : error;
    }
  };
  let reached: bigint | undefined;
  for (const [revision, changes] of byRevision(update.events, rename)) {
    const sending = sendInBatches(changes, {
      sizeOf: ({ key, value }) => key.length + (value?.length ?? 0),
      send,
      sendAlone: (change) => applyChange(destination, change),
      maxItems: maxTxnOps || Number.POSITIVE_INFINITY,
      maxBytes: Number.POSITIVE_INFINITY,
    });
    await withSideLabel('destination', sending);
    progress.applied(changes.length);
    source.saw(revision);
    reached = revision;
  }
  if (reached !== undefined) progress.reached(reached, update.header?.revision ?? reached);
  return reached;
}

const requestOf = ({ key, value }: Change): Init<RequestOp> =>
  value === undefined ? { request_delete_range: { key } } : { request_put: { key, value } };

/**
 * Keeps the last change of each key. With `del --from-key`, one transaction can change a key twice, but etcd refuses
 * one that names it twice.
 */
function byRevision(events: readonly Event[], rename: Rename): Map<bigint, Change[]> {
  const revisions = new Map<bigint, Map<string, Change>>();
  for (const { type, kv } of events) {
    if (kv === undefined) continue;
    const changes = revisions.get(kv.mod_revision) ?? new Map<string, Change>();
    revisions.set(kv.mod_revision, changes);
    changes.set(rawText(kv.key), {
      key: rename(kv.key),
      value: type === Event_EventType.DELETE ? undefined : kv.value,
    });
  }
  return new Map([...revisions].map(([revision, changes]) => [revision, [...changes.values()]]));
}
